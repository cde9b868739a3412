import { emptyLeg } from '../../dialog/empty-record.ts';
import type { Leg } from '../../dialog/record.ts';
import { doubtConsent } from '../../replacement/consent.ts';
import { obstacleTo } from '../../replacement/policy.ts';
import { forgetCalling } from '../../replacement/steps.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';
import { answeredLeg, sendInheritedCancel } from '../calls/inherited-cancel.ts';
import type { Intent } from '../calls/operation-rules.ts';
import { REPLACEMENT_LEVEL } from '../cluster/pod-message.ts';
import type { Loss, Rescuer } from '../calls/lost-calls.ts';
import { flowTo } from '../transport/flow.ts';
import {
  CallReplacement,
  type ReplacementParts,
  type ReplacementRequest,
  type ReplacementResult,
} from './call-replacement.ts';
import { policyOf, replacesServers } from './policy-of.ts';

/** How long a call stays as it is after no server has taken it, in ms. */
const PAUSE_MS = 30_000;

/** Begins to give calls another server (protocol §10). */
export class Replacements implements Rescuer {
  readonly #parts: ReplacementParts;

  constructor(parts: ReplacementParts) {
    this.#parts = parts;
  }

  /** Why no replacement begins; undefined if all pods that may take a call over understand them. */
  get whyOff(): string | undefined {
    const { mesh, peers } = this.#parts;
    const pods = [...mesh.alivePods(), ...mesh.silentPods()];
    const outdated = pods.find((pod) => peers.isOutdated(pod, REPLACEMENT_LEVEL));
    return outdated && `no server is replaced while ${podNameOf(outdated)} runs an earlier release`;
  }

  /** The targets whose settings have no effect for that reason. */
  get reports(): { target: string; why: string }[] {
    const why = this.whyOff;
    if (why === undefined) return [];
    return this.#parts.config.targets.filter(replacesServers).map(({ name }) => ({ target: name, why }));
  }

  /** Whether a server that is not known to be lost can be replaced now. */
  mayBegin(call: Call, intent: Intent = 'replacement'): boolean {
    return call.isFreeFor(intent) && this.#parts.mesh.mayAct(call.record.shard) && this.whyOff === undefined;
  }

  /** Begins to replace a server that is still there. */
  begin(call: Call, request: ReplacementRequest): void {
    new CallReplacement(this.#parts, call, intentOf(request), request).search();
  }

  /** The same if the call allows it, a server has room, and no earlier attempt has just failed; to be called repeatedly. */
  attempt(call: Call, request: ReplacementRequest): void {
    const { candidates, monotonicMs } = this.#parts;
    const { cause } = request;
    const intent = intentOf(request);
    if (call.slot.isPaused(intent, monotonicMs()) || !this.mayBegin(call, intent)) return;
    if (obstacleTo(call.record, policyOf(call), cause) || candidates.of(call, cause, undefined).length === 0)
      return;
    const settled = (result: ReplacementResult): void => {
      if (result === 'no_server') call.slot.pause(intent, monotonicMs(), PAUSE_MS);
      // A caller that has refused one server would refuse the next.
      if (result === 'caller_refused') call.slot.pause(intent, monotonicMs(), Infinity);
    };
    this.begin(call, { ...request, settled });
  }

  rescue(call: Call, loss: Loss): boolean {
    const { current } = call.slot;
    const known = current instanceof CallReplacement ? current : undefined;
    if (loss.leg !== 1 || call.record.hangUp) return false;
    if (!known && !(this.#isReplaced(loss.server) && call.isFreeFor('rescue'))) return false;
    // `Evacuations` looks after it.
    if (this.#parts.lostCalls.isInDoubt(call, loss)) return true;
    (known ?? new CallReplacement(this.#parts, call, 'rescue', { cause: 'lost' })).lose(loss);
    return true;
  }

  mayRescue(call: Call): boolean {
    if (call.slot.current?.kind === 'replacement') return true;
    return this.#isReplaced(call.servers[1]) && obstacleTo(call.record, policyOf(call), 'lost') === undefined;
  }

  #isReplaced(server: Loss['server'] | undefined): boolean {
    return server?.settings?.whenServerLost === 'Replace' && this.whyOff === undefined;
  }

  /** Goes on with what the former owner of a call has left. `isDoubtful`: its record may be outdated. */
  resume(call: Call, isDoubtful: boolean): void {
    const { record } = call;
    if (!record.replacement) return;
    if (isDoubtful) this.#parts.writer.change(call, doubtConsent, 'local');
    this.#cancelInherited(call);
    const { leaving, switched } = record.replacement;
    if (switched) new CallReplacement(this.#parts, call, 'rescue', switched).resume(switched);
    else if (leaving.length > 0) this.#parts.formerLegs.end(call);
  }

  /** Whatever has caused that attempt causes the next one. The media relay may have the answer of its server. */
  #cancelInherited(call: Call): void {
    const { media, mesh, requests, writer, transactions } = this.#parts;
    const { replacement } = call.record;
    if (!replacement?.calling) return;
    const { cancel: text, server } = replacement.calling;
    writer.change(call, forgetCalling);
    // A former owner that is only cut off may be using that server.
    const isOrphan = mesh.silentPods().length === 0;
    sendInheritedCancel(transactions, text, flowTo(server), (toTag, cancel) => {
      if (!isOrphan || toTag === '') return;
      // The former owner may have sent a BYE, too, with a CSeq of its own epoch.
      const callee = answeredLeg(
        { ...calleeOf(cancel), ...server, localCSeqEpoch: call.record.epoch - 1 },
        toTag,
      );
      requests.endFork({ ...call.record, legs: [call.record.legs[0], callee] }, cancel.cseq);
    });
    media.restore(call);
  }
}

/** The leg that the INVITE of a CANCEL has begun. Its From has the tag. */
function calleeOf({ callId, cseq, from, requestUri, to }: SipMessage): Leg {
  return {
    ...emptyLeg(),
    local: from,
    remote: to,
    callId,
    localCSeq: cseq,
    remoteTarget: requestUri,
  };
}

function intentOf({ isStranded }: ReplacementRequest): Intent {
  return isStranded === true ? 'stranded' : 'replacement';
}
