import type { SipMessage } from '../../../sip/index.ts';
import type { Registrar } from '../registrar/registrar.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Refreshes } from '../../routing/location/refreshes.ts';
import type { Responder, Answer } from '../requests/responder.ts';
import type { Flow } from '../../transport/flow.ts';
import type { HeldRequests } from './held-requests.ts';
import type { LocationNotes } from './location-notes.ts';
import type { RequestLocation } from './request-location.ts';

type FinalLocation = RequestLocation & {
  kind: 'challenge' | 'drop' | 'refuse' | 'register' | 'respond' | 'routeAnswer';
};

export interface FinalAnswersParts {
  readonly held: HeldRequests;
  readonly limitReports: LimitReports;
  readonly notes: LocationNotes;
  readonly refreshes: Refreshes;
  readonly registrar: Registrar;
  readonly responder: Responder;
}

/** Answers or drops the requests that go no further than this pod. */
export class FinalAnswers {
  readonly #runtime: Runtime;
  readonly #parts: FinalAnswersParts;

  constructor(runtime: Runtime, parts: FinalAnswersParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  finish(location: FinalLocation, request: SipMessage, flow: Flow): void {
    switch (location.kind) {
      case 'challenge':
        this.#parts.responder.challenge(request, flow, location.answer);
        return;
      case 'register':
        this.answer(request, flow, this.#parts.registrar.register({ ...location, request, flow }));
        return;
      case 'respond':
        if (location.limit) this.#parts.limitReports.add(location.limit, flow.address);
        this.#parts.refreshes.flowFailed(location.failed);
        this.answer(request, flow, location.answer);
        return;
      case 'routeAnswer':
        this.#runtime.metrics.routeAnswers.inc({ status: String(location.answer.status) });
        this.answer(request, flow, location.answer);
        return;
      case 'refuse':
        this.#refuse(location, request, flow);
        return;
      case 'drop':
        this.#runtime.metrics.drops.inc({ reason: location.reason });
        this.#parts.notes.dropped(request, location.reason);
    }
  }

  answer(request: SipMessage, flow: Flow, answer: Answer): void {
    this.#parts.responder.answer(request, flow, answer, this.#parts.held.wasHeld(request));
  }

  #refuse({ answer, reason }: RequestLocation & { kind: 'refuse' }, request: SipMessage, flow: Flow): void {
    if (reason === 'forbidden_source') this.#parts.limitReports.forbid(flow);
    else this.#runtime.metrics.drops.inc({ reason });
    this.#parts.responder.respondStateless(request, flow, answer);
  }
}
