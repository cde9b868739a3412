import { MAX_SERVICE_TIMEOUT_MS } from '../../../schema/config/proxy-config.ts';
import type { Admission, Admitted, Counted, Verdict } from '../admission/admission.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import type { RequestClaims } from '../../calls/ringing/request-claims.ts';
import type { RingingCopies, RingingCopy } from '../../calls/ringing/ringing-copies.ts';
import type { StopChoice } from '../../routing/routes/target-chooser.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Responder, Answer } from './responder.ts';

/** How long a choice may take, in ms: more than a hook and a redirect server together, and less than the transaction of the sender. */
export const CHOICE_LIMIT_MS: number = 2.5 * MAX_SERVICE_TIMEOUT_MS;

const NO_CHOICE: Answer = { status: 503, rule: 'target_choice' };

export interface TargetChoiceParts {
  readonly admission: Admission;
  readonly claims: RequestClaims;
  readonly responder: Responder;
  readonly ringing: RingingCopies;
}

/** A request whose targets are to be chosen. */
export interface ChoiceStart {
  readonly counted: Counted;
  readonly server: ServerHandle;
  /** Called if the request has to wait. Returns the copy by which it outlives this pod, if it needs one. */
  readonly waits: () => RingingCopy | undefined;
  /** Called once: with the chosen targets, or with undefined if the request has ended here instead. */
  readonly use: (admitted: Admitted | undefined) => void;
}

/**
 * Runs the choice of targets for each new request. While a service is asked, it handles the request's CANCEL and time
 * limit.
 */
export class TargetChoices {
  readonly #runtime: Runtime;
  readonly #parts: TargetChoiceParts;
  #waiting = 0;

  constructor(runtime: Runtime, parts: TargetChoiceParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** The number of requests that wait for their choice. */
  get waiting(): number {
    return this.#waiting;
  }

  choose(start: ChoiceStart): void {
    let verdict: Verdict | undefined;
    let chosenLater: ((verdict: Verdict) => void) | undefined;
    const stop = this.#ask(start, (first) => {
      verdict ??= first;
      chosenLater?.(verdict);
    });
    if (verdict) start.use(this.#follow(start, verdict));
    else chosenLater = this.#wait(start, stop);
  }

  #ask({ counted }: ChoiceStart, chosen: (verdict: Verdict) => void): StopChoice | undefined {
    try {
      return this.#parts.admission.ask(counted, chosen);
    } catch (error) {
      reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
      chosen(refusal(counted, NO_CHOICE));
      return undefined;
    }
  }

  /** Lets a request wait for its choice. Returns the callback that takes the choice. */
  #wait(start: ChoiceStart, stop: StopChoice | undefined): (choice: Verdict) => void {
    const { counted, server, use } = start;
    const { claims, ringing } = this.#parts;
    const copy = start.waits();
    let isOver = false;
    const end = (choice: Verdict | undefined): void => {
      if (isOver) return;
      isOver = true;
      this.#waiting--;
      this.#runtime.wheel.clear(limit);
      stop?.();
      // Without a choice, another pod answers the caller.
      if (!choice) claims.giveWay(server);
      use(choice && this.#follow(start, choice));
    };
    const limit = this.#runtime.wheel.set(CHOICE_LIMIT_MS, end.bind(undefined, refusal(counted, NO_CHOICE)));
    this.#waiting++;
    if (server.request.method === 'INVITE')
      server.cancel = end.bind(undefined, refusal(counted, { status: 487 }));
    return (choice) => {
      const done = (winner: string | undefined): void => {
        end(winner === undefined ? choice : undefined);
      };
      if (copy && ringing.mayBeTakenOver(copy))
        claims.claim({ key: server.key, ringsIn: copy.shard, isNew: true, done });
      else end(choice);
    };
  }

  #follow({ server }: ChoiceStart, verdict: Verdict): Admitted | undefined {
    const outcome = verdict();
    if (!('status' in outcome)) return outcome;
    if (outcome.rule === 'route_reject')
      this.#runtime.metrics.routeAnswers.inc({ status: String(outcome.status) });
    this.#parts.responder.refuse(server, outcome);
    return undefined;
  }
}

function refusal({ addressee }: Counted, answer: Answer): Verdict {
  return () => ({ ...answer, chosenBy: addressee.route?.chosenBy ?? '' });
}
