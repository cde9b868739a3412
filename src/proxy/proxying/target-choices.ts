import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { CallLimits } from '../admission/call-limits.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { RouteTable, Route } from '../routes/routes.ts';
import type { TargetChoice, TargetChooser } from '../routes/target-chooser.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { Responder, Answer } from './responder.ts';

/** How long a choice may take, in ms. The sender can then still try elsewhere before its transaction ends. */
export const CHOICE_LIMIT_MS = 10_000;

const UNAVAILABLE: TargetChoice & Answer = { kind: 'refusal', status: 503 };
const CANCELLED: TargetChoice = { kind: 'refusal', status: 487 };

/** Dependencies of `TargetChoices`. */
export interface TargetChoiceParts {
  readonly callLimits: CallLimits;
  readonly chooser: TargetChooser;
  readonly responder: Responder;
  readonly routes: RouteTable;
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

  /** Calls `use` once: with the route to the chosen targets, or with undefined if the request has been answered instead. */
  choose(route: Route, server: ServerHandle, use: (route: Route | undefined) => void): void {
    let choice: TargetChoice | undefined;
    let limit: TimerEntry | undefined;
    const chosen = (first: TargetChoice): void => {
      if (choice) return;
      choice = first;
      if (!limit) return;
      this.#runtime.wheel.clear(limit);
      this.#waiting--;
      use(this.#follow(route, server, choice));
    };
    this.#ask(route, server, chosen);
    if (choice) use(this.#follow(route, server, choice));
    else limit = this.#wait(server, chosen);
  }

  /** Answers a request that goes to no target. */
  refuse(server: ServerHandle, answer: Answer): void {
    this.#parts.responder.noteRefusal(server.request, server.flow, answer);
    this.#parts.responder.respond(server, answer.status, answer.headers);
  }

  #ask(route: Route, { flow, request }: ServerHandle, chosen: (choice: TargetChoice) => void): void {
    try {
      this.#parts.chooser.choose(route, request, flow, chosen);
    } catch (error) {
      reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
      chosen(UNAVAILABLE);
    }
  }

  /** Returns the timer that ends the wait. */
  #wait(server: ServerHandle, chosen: (choice: TargetChoice) => void): TimerEntry {
    this.#waiting++;
    if (server.request.method === 'INVITE') {
      this.#parts.responder.respond(server, 100);
      server.cancel = chosen.bind(undefined, CANCELLED);
    }
    return this.#runtime.wheel.set(CHOICE_LIMIT_MS, chosen.bind(undefined, UNAVAILABLE));
  }

  /** The route to the first chosen target that has room. The route's own target has counted the request already. */
  #follow(route: Route, server: ServerHandle, choice: TargetChoice): Route | undefined {
    if (choice.kind === 'refusal') {
      const isFinal = choice.status >= 300 && choice.status <= 699;
      const answer = isFinal ? choice : UNAVAILABLE;
      this.refuse(server, choice === CANCELLED ? answer : { ...answer, rule: 'target_choice' });
      return undefined;
    }
    const { callLimits, routes } = this.#parts;
    const { method } = server.request;
    let next = choice.kind === 'targets' ? routes.withTargets(route, choice.targets) : route;
    for (; next; next = next.next) {
      if (!callLimits.stillHasRoom(method, next.meters)) continue;
      if (next.target === route.target || callLimits.enterFurther(method, next.meters)) return next;
    }
    this.refuse(server, {
      status: 503,
      rule: choice.kind === 'targets' ? 'target_choice' : 'target_call_limit',
    });
    return undefined;
  }
}
