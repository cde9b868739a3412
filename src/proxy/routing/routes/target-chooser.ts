import type { SipMessage } from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';
import type { RouteAnswer } from './route-answer.ts';
import type { Route } from './routes.ts';

/** Where a request goes. */
export type TargetChoice =
  /** The request goes to the targets of this route, which is the matched route or a changed copy of it. */
  | { readonly kind: 'route'; readonly route: Route }
  /** The request is refused with this response. */
  | { readonly kind: 'refusal'; readonly answer: RouteAnswer };

/** Says that nobody waits for a choice any more. */
export type StopChoice = () => void;

/**
 * Chooses the targets of each request outside dialogs that a route has taken, and that is within the limits of its source, its route and
 * the route's own targets. It may take seconds: the pod meanwhile answers retransmissions and CANCEL, and in the end 503. It logs and counts
 * its own failures.
 */
export interface TargetChooser {
  readonly failing: readonly FailingService[];
  /** Calls `use` with the choice, at once or later. Only the first call counts. */
  choose(
    route: Route,
    request: SipMessage,
    flow: Flow,
    use: (choice: TargetChoice) => void,
  ): StopChoice | undefined;
}

/** A hook or redirect server whose last question has failed. */
export interface FailingService {
  readonly kind: 'hook' | 'ask';
  readonly name: string;
  readonly why: string;
}
