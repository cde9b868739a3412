import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import { lacksFirstAck } from '../../../dialog/record/open-request.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { formatReason } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { CallCloser, Ending } from '../ending/call-closer.ts';
import type { Calls } from '../call-table.ts';
import type { Liveness } from '../liveness/liveness.ts';
import type { OwedResponses } from '../delivery/owed-responses.ts';
import type { LegService } from '../leg-service.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import { SENDER_TIMEOUT_MS } from '../../transactions/handles.ts';

const ROUND_MS = 100;
/** How many re-homes may begin in one round. */
const MAX_PER_ROUND = 1_000;
/** An ACK that takes longer counts as missing, in ms. */
const LATE_ACK_MS = 1_000;
/**
 * The time after which a balancer has ended the connections of a lost node, and their endpoints have new ones, in ms.
 */
const BALANCER_MS = 12_000;

const NO_ACK: Ending = {
  cause: 'lost',
  reason: formatReason({ protocol: 'SIP', cause: 408, text: 'Caller gone' }),
};

export interface LostConnectionsParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly config: ProxyConfig;
  readonly liveness: Liveness;
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly owedResponses: OwedResponses;
  readonly siteReach: SiteReach;
  readonly rehoming: Rehoming;
  readonly legService: LegService;
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
}

interface LostLeg {
  readonly call: Call;
  readonly leg: LegIndex;
  /** When the connection was lost, by the wall clock. A re-home since then makes another one needless. */
  readonly lostMs: number;
}

/**
 * Re-homes the legs whose connection has died with a pod that did not own their call (protocol §5). The re-home resends
 * a lost 2xx or ACK. If it gets a 481, a BYE was lost, or the caller has given up.
 */
export class LostConnections {
  readonly #parts: LostConnectionsParts;
  readonly #lost = new Set<LostLeg>();
  readonly #rounds: RepeatedTask;

  constructor(parts: LostConnectionsParts) {
    const { leaving, mesh, runtime, stalled } = parts;
    this.#parts = parts;
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, this.#round.bind(this));
    mesh.onDeath((pod) => {
      // After a drain, nothing is lost, since the pod has passed on all that it has read.
      if (leaving.has(pod) && mesh.bootOf(pod) === '') return;
      if (mesh.bootOf(pod) !== '') runtime.wheel.set(BALANCER_MS, this.#askBalanced.bind(this, pod));
      const lostMs = runtime.wallMs();
      const done = (isBack: boolean): void => {
        if (!isBack) this.#podDied(pod, lostMs);
      };
      // Deferred until the pod has been marked as stalled, which it is if it may come back.
      runtime.wheel.set(0, () => {
        stalled.wait(pod, done);
      });
    });
  }

  /** When the first ACK counts as late in a call from another pod: if it rang there, its caller may have been lost with the connection. */
  answerDueMs({ record }: Call): number {
    return record.formerPods.length > 0 && lacksFirstAck(record) ? record.answeredMs + LATE_ACK_MS : Infinity;
  }

  /** Resends the answer, or re-homes the caller, if the first ACK is late. */
  checkAnswer(call: Call, nowMs: number): void {
    const { record } = call;
    if (this.answerDueMs(call) >= nowMs) return;
    if (record.legs[0].transport !== 'UDP') this.#rehome(call, 0, nowMs);
    else if (nowMs - record.answeredMs < SENDER_TIMEOUT_MS) this.#repeatAnswer(call);
  }

  /**
   * Sends the ACK of a recent INVITE again after a phone has replaced its connection, perhaps because a balancer has
   * closed it. Some stacks retransmit no 2xx after that, and still hang up if the ACK is missing.
   */
  repeatAck(call: Call, leg: LegIndex): void {
    const { legService, runtime } = this.#parts;
    const { lastInvite, transport } = call.record.legs[leg];
    if (transport === 'UDP' || !lastInvite || runtime.wallMs() - lastInvite.atMs > SENDER_TIMEOUT_MS) return;
    legService.acknowledgeInstead(call, leg, lastInvite);
  }

  #repeatAnswer(call: Call): void {
    const [first] = call.record.open;
    if (first && !call.outbox.isWaiting && call.may('act'))
      this.#parts.owedResponses.copyToOtherPaths(call, 0, first.answer);
  }

  /**
   * Checks the legs that are connected through a balancer, after a pod's node was lost. Until the balancer noticed that
   * loss, it may have led the BYE of any call there, even after a re-home.
   */
  #askBalanced(pod: string): void {
    const { calls, config, liveness, mesh } = this.#parts;
    if (mesh.isAlive(pod) || config.rehoming.checkCalls === false) return;
    for (const call of calls.values())
      for (const leg of BOTH_LEGS) {
        const side = call.record.legs[leg];
        if (side.transport !== 'UDP' && hasStableContact(side)) liveness.ask(call, leg, 'lostNode');
      }
  }

  #podDied(pod: string, lostMs: number): void {
    for (const call of this.#parts.calls.values())
      for (const leg of BOTH_LEGS) {
        const { connectedTo, transport } = call.record.legs[leg];
        if (connectedTo === pod && transport !== 'UDP') this.#lost.add({ call, leg, lostMs });
      }
    this.#rounds.wake();
  }

  #round(): boolean {
    let begun = 0;
    for (const lost of this.#lost) {
      if (!this.#isNeeded(lost)) {
        this.#lost.delete(lost);
      } else if (this.#rehome(lost.call, lost.leg, lost.lostMs)) {
        this.#lost.delete(lost);
        if (++begun === MAX_PER_ROUND) break;
      }
    }
    return this.#lost.size > 0;
  }

  /**
   * Whether a leg still needs this re-home. It does not if its call has left this pod, since the next owner re-homes
   * both legs anyway.
   */
  #isNeeded({ call: { phase, record, slot }, leg, lostMs }: LostLeg): boolean {
    if (record.subscription || (phase.name !== 'up' && phase.name !== 'ringing')) return false;
    return slot.offers?.isDue(leg) !== true && record.legs[leg].rehomeResult.sinceMs < lostMs;
  }

  /** Begins to re-home a leg that has lost its connection. Returns false if that has to wait. */
  #rehome(call: Call, leg: LegIndex, lostMs: number): boolean {
    const { rehoming, runtime } = this.#parts;
    const { outbox, record } = call;
    if (!call.isFreeFor('newConnection', runtime.wallMs() - lostMs) || outbox.isWaiting || !call.may('act'))
      return false;
    const side = leg === 0 ? 'caller' : 'callee';
    runtime.decisions.aboutCall(
      record,
      'takeover',
      `re-homes the ${side}: its connection has died with a pod`,
    );
    if (leg === 0 && lacksFirstAck(record))
      runtime.wheel.set(SENDER_TIMEOUT_MS, this.#endIfUnreached.bind(this, record.id));
    rehoming.reconnect(call, leg);
    return true;
  }

  /**
   * Ends a call whose caller has never acknowledged the answer, and is still unreached. The re-home has acknowledged
   * the callee's 2xx, so the pod has to give up in the callee's place (RFC 3261 §13.3.1.4).
   */
  #endIfUnreached(id: string): void {
    const { calls, closer, siteReach } = this.#parts;
    const call = calls.get(id);
    if (call?.phase.name !== 'up' || call.record.legs[0].rehomeResult.state !== 'unreached') return;
    if (siteReach.silenceCounts(call.record) && closer.mayHangUp(call, NO_ACK)) closer.hangUp(call, NO_ACK);
  }
}
