import { emptyLeg, emptyRecord } from '../../../dialog/record/empty-record.ts';
import type { DialogRecord, Leg } from '../../../dialog/record/record.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { ClientUser } from '../../transactions/handles.ts';
import type { Forks } from '../../calls/ringing/forks.ts';

/**
 * Takes the 2xx that still come to the INVITE of a call that has ended, or was acknowledged a while ago: a repeated one gets
 * its ACK, and the dialog of another branch is ended (RFC 3261 §13.2.2.4).
 */
export class LateAnswers implements ClientUser {
  // Only what an ACK and a BYE need, because this object stays in memory for up to 32 s.
  readonly #call: Partial<DialogRecord>;
  readonly #callee: Partial<Leg>;
  readonly #legService: LegService;
  readonly #forks: Forks;

  constructor(record: DialogRecord, legService: LegService, forks: Forks) {
    const { epoch, id, legs, rewrites, shard, target } = record;
    this.#call = { epoch, id, rewrites, shard, target };
    this.#callee = dialogState(legs[1]);
    this.#legService = legService;
    this.#forks = forks;
  }

  response(success: SipMessage): void {
    const { cseq, toTag } = success;
    const callee = Object.assign(emptyLeg(), this.#callee);
    const record = Object.assign(emptyRecord([emptyLeg(), callee]), this.#call);
    if (toTag === callee.remoteTag) this.#legService.acknowledge(record, 1, { cseq });
    else this.#forks.end(record, success);
  }

  unusable(success: SipMessage): void {
    this.response(success);
  }

  failed(): void {
    // An INVITE that has its 2xx cannot fail.
  }
}

/** The state of a leg's dialog (RFC 3261 §12), and how its endpoint is reached. */
function dialogState(leg: Leg): Partial<Leg> {
  return {
    callId: leg.callId,
    local: leg.local,
    localTag: leg.localTag,
    localCSeq: leg.localCSeq,
    localCSeqEpoch: leg.localCSeqEpoch,
    remote: leg.remote,
    remoteTag: leg.remoteTag,
    remoteTarget: leg.remoteTarget,
    routeSet: leg.routeSet,
    listener: leg.listener,
    transport: leg.transport,
    peer: leg.peer,
    site: leg.site,
    serverName: leg.serverName,
    isDirect: leg.isDirect,
    connectedTo: leg.connectedTo,
    balancedTo: leg.balancedTo,
    account: leg.account,
    login: leg.login,
    rehomeResult: leg.rehomeResult,
  };
}
