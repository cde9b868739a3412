import type { HeaderLine, SipMessage } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';
import type { Route } from './routes.ts';

/** Where a request goes. */
export type TargetChoice =
  /** To the targets that its route names. */
  | { kind: 'configured' }
  /** To these targets, by name, in this order. */
  | { kind: 'targets'; targets: readonly string[] }
  /** Nowhere: its sender gets this redirection or failure, or 503 for a status outside 300 to 699. */
  | { kind: 'refusal'; status: number; headers?: readonly HeaderLine[] };

/**
 * Chooses the targets of each request outside dialogs that a route has taken, and that is within the limits of its source, its route and
 * the route's own targets. It may take seconds: the pod meanwhile answers retransmissions and CANCEL, and in the end 503. It logs and counts
 * its own failures.
 */
export interface TargetChooser {
  /** Calls `use` with the choice, at once or later. Only the first call counts. */
  choose(route: Route, request: SipMessage, flow: Flow, use: (choice: TargetChoice) => void): void;
}

const CONFIGURED: TargetChoice = { kind: 'configured' };

/** Follows the config. */
export const CONFIGURED_TARGETS: TargetChooser = {
  choose: (_route, _request, _flow, use) => {
    use(CONFIGURED);
  },
};
