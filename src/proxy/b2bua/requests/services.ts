import { beginsSubscription } from '../../../dialog/record/subscription.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { Admission } from '../admission/admission.ts';
import type { AdmissionServices } from '../admission/services.ts';
import { buildFirstOnly } from '../first-only/services.ts';
import type { HookServices } from '../hooks/services.ts';
import type { ServerLoadServices } from '../server-load/services.ts';
import type { Core } from '../../calls/core.ts';
import type { FormerLegs } from '../../calls/leg-swap/former-legs.ts';
import { CalleeSearch, type SearchStart } from './callee-search.ts';
import { ExclusiveInvite, type ExclusiveStart } from './exclusive-invite.ts';
import { InDialogRequests } from './in-dialog.ts';
import { InDialogExchange } from './in-dialog-exchange.ts';
import { InitialInvite } from './initial-invite.ts';
import { InitialSubscribe } from './initial-subscribe.ts';
import { ListenerMoves } from './listener-moves.ts';
import { newRecord, type NewRecord } from './new-call.ts';
import { NewRequests } from './new-requests.ts';
import { ReconnectedCallers } from './reconnected-callers.ts';
import { RegisterTranslation } from './register-translation.ts';
import { RequestMarks } from './request-marks.ts';
import type { ConsentTaker, ReferTaker } from './request-takers.ts';
import { RequestTargets, type TargetsStart } from './request-targets.ts';
import { Responder } from './responder.ts';
import { TargetChoices } from './target-choices.ts';

/** What answers requests and calls their targets, for endpoints as for transfers. */
export interface DiallingServices {
  readonly admission: Admission;
  readonly choices: TargetChoices;
  readonly marks: RequestMarks;
  readonly newRecord: NewRecord;
  readonly newSearch: (start: SearchStart) => CalleeSearch;
  readonly newTargets: (request: SipMessage, start: TargetsStart) => RequestTargets;
  readonly responder: Responder;
}

/** Passes requests and responses between endpoints. */
export interface RequestServices {
  readonly inDialog: InDialogRequests;
  readonly newRequests: NewRequests;
}

/** The features that take some requests for themselves. */
export interface RequestTakers {
  readonly consents: ConsentTaker;
  readonly formerLegs: FormerLegs;
  readonly referrals: ReferTaker;
}

type Given = Core & AdmissionServices & HookServices & ServerLoadServices;

export function buildDialling(given: Given): DiallingServices {
  const { runtime } = given;
  const marks = new RequestMarks(given);
  const responder = new Responder({ ...given, marks });
  const admission = new Admission(given);
  return {
    admission,
    choices: new TargetChoices(runtime, { ...given, admission, responder }),
    marks,
    newRecord: (source, start) => newRecord(runtime, given, source, start),
    newSearch: (start) => new CalleeSearch(runtime, given, start),
    newTargets: (request, start) => new RequestTargets(given, request, start, runtime.monotonicMs),
    responder,
  };
}

export function buildRequests(given: Given & DiallingServices & RequestTakers): RequestServices {
  const { runtime } = given;
  const parts = {
    ...given,
    ...buildFirstOnly(given),
    newExclusive: (start: ExclusiveStart) => new ExclusiveInvite(runtime, given, start),
    reconnected: new ReconnectedCallers(given),
  };
  return {
    inDialog: new InDialogRequests(runtime, {
      ...parts,

      listenerMoves: new ListenerMoves(given),
      newExchange: (start) => new InDialogExchange(runtime, given, start),
    }),
    newRequests: new NewRequests(runtime, {
      ...parts,
      newDialog: (server, call) =>
        beginsSubscription(server.request)
          ? new InitialSubscribe(runtime, parts, server, call)
          : new InitialInvite(runtime, parts, server, call),
      newRegister: (server, start) => new RegisterTranslation(runtime, given, server, start),
    }),
  };
}
