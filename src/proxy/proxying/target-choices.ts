import { MAX_SERVICE_TIMEOUT_MS } from '../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { CallLimits } from '../admission/call-limits.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { RequestClaims } from '../calls/request-claims.ts';
import type { RingingCopies, RingingCopy } from '../calls/ringing-copies.ts';
import { tracedBlockOf } from '../routes/blocked-targets.ts';
import type { RouteAnswer } from '../routes/route-answer.ts';
import type { Route } from '../routes/routes.ts';
import type { StopChoice, TargetChoice, TargetChooser } from '../routes/target-chooser.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { RequestMarks } from './request-marks.ts';
import type { Responder, Answer } from './responder.ts';

/** How long a choice may take, in ms: more than a hook and a redirect server together, and less than the transaction of the sender. */
export const CHOICE_LIMIT_MS: number = 2.5 * MAX_SERVICE_TIMEOUT_MS;

const ACCOUNT_FULL: Answer = { status: 503, rule: 'account_call_limit' };

export interface TargetChoiceParts {
  readonly callLimits: CallLimits;
  readonly chooser: TargetChooser;
  readonly claims: RequestClaims;
  readonly marks: RequestMarks;
  readonly responder: Responder;
  readonly ringing: RingingCopies;
}

/** A request whose targets are to be chosen. */
export interface ChoiceStart {
  readonly route: Route;
  readonly server: ServerHandle;
  /** Called if the request has to wait. Returns the copy by which it outlives this pod, if it needs one. */
  readonly waits: () => RingingCopy | undefined;
  /** Called once: with the route to the chosen targets, or with undefined if the request has ended here instead. */
  readonly use: (route: Route | undefined) => void;
}

/** Has the targets of new requests chosen, and looks after each request until then. */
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
    let choice: TargetChoice | undefined;
    let chosenLater: ((choice: TargetChoice) => void) | undefined;
    const stop = this.#ask(start, (first) => {
      if (choice) return;
      choice = first;
      chosenLater?.(choice);
    });
    if (choice) start.use(this.#follow(start, choice));
    else chosenLater = this.#wait(start, stop);
  }

  #ask({ route, server }: ChoiceStart, chosen: (choice: TargetChoice) => void): StopChoice | undefined {
    try {
      return this.#parts.chooser.choose(route, server.request, server.flow, chosen);
    } catch (error) {
      reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
      chosen(unavailable(route));
      return undefined;
    }
  }

  /** Returns what takes the choice. */
  #wait(start: ChoiceStart, stop: StopChoice | undefined): (choice: TargetChoice) => void {
    const { route, server, use } = start;
    const { claims, ringing } = this.#parts;
    const copy = start.waits();
    let isOver = false;
    const end = (choice: TargetChoice | undefined): void => {
      if (isOver) return;
      isOver = true;
      this.#waiting--;
      this.#runtime.wheel.clear(limit);
      stop?.();
      // Without a choice, another pod answers the caller.
      if (!choice) claims.giveWay(server);
      use(choice && this.#follow(start, choice));
    };
    const limit = this.#runtime.wheel.set(CHOICE_LIMIT_MS, end.bind(undefined, unavailable(route)));
    this.#waiting++;
    if (server.request.method === 'INVITE')
      server.cancel = end.bind(undefined, {
        kind: 'refusal',
        answer: { status: 487, chosenBy: route.chosenBy },
      });
    return (choice) => {
      const done = (winner: string | undefined): void => {
        end(winner === undefined ? choice : undefined);
      };
      if (copy && ringing.mayBeTakenOver(copy))
        claims.claim({ key: server.key, ringsIn: copy.shard, isNew: true, done });
      else end(choice);
    };
  }

  #follow({ route, server }: ChoiceStart, choice: TargetChoice): Route | undefined {
    if (choice.kind === 'refusal') {
      this.#parts.responder.refuse(server, choice.answer);
      return undefined;
    }
    const { callLimits, marks } = this.#parts;
    const { flow, request } = server;
    // Other calls may have begun while the request waited.
    const hasRoom = callLimits.accountHasRoom(request.method, flow) || marks.formerRecords.has(request);
    const outcome = hasRoom ? this.withRoom(request, route, choice.route) : ACCOUNT_FULL;
    if (!('status' in outcome)) return outcome;
    if (outcome.rule === 'route_reject')
      this.#runtime.metrics.routeAnswers.inc({ status: String(outcome.status) });
    this.#parts.responder.refuse(server, outcome);
    return undefined;
  }

  /** The route to the first chosen target that has room and may get the number. The route's own target has counted the request already. */
  withRoom(request: SipMessage, route: Route, chosen: Route): Route | RouteAnswer {
    const { decisions } = this.#runtime;
    let firstBlock: RouteAnswer | undefined;
    let isFull = false;
    for (let next: Route | undefined = chosen; next; next = next.next) {
      const block = next.origin.blocks && tracedBlockOf(next, request, decisions);
      firstBlock ??= block;
      if (block) continue;
      if (this.#enter(request, route, next)) {
        if (next !== route)
          decisions.aboutRequest(request, 'route', `${next.chosenBy} leads to target ${next.target}`);
        return next;
      }
      isFull = true;
    }
    return firstBlock && !isFull
      ? firstBlock
      : { status: 503, rule: 'target_call_limit', chosenBy: chosen.chosenBy };
  }

  #enter(request: SipMessage, own: Route, { meters, target }: Route): boolean {
    const { callLimits, marks } = this.#parts;
    if (!callLimits.stillHasRoom(request.method, meters) && !marks.formerRecords.has(request)) return false;
    return target === own.target || callLimits.enterFurther(request.method, meters);
  }
}

function unavailable({ chosenBy }: Route): TargetChoice {
  return { kind: 'refusal', answer: { status: 503, rule: 'target_choice', chosenBy } };
}
