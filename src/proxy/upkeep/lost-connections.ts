import { hasStableContact } from '../../dialog/hop.ts';
import { lacksFirstAck } from '../../dialog/open-request.ts';
import type { LegIndex } from '../../dialog/record.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { formatReason } from '../../sip/index.ts';
import { editableOf } from '../base/edit-key.ts';
import type { Runtime } from '../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../calls/call.ts';
import type { CallCloser, Ending } from '../calls/call-closer.ts';
import type { Calls } from '../calls/call-table.ts';
import type { LeavingPods } from '../cluster/leaving-pods.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Reachability } from '../cluster/reachability.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { NextHops } from '../routes/next-hop.ts';
import { SENDER_TIMEOUT_MS } from '../transactions/handles.ts';
import { flowTo, type Send } from '../transport/flow.ts';
import { pathKey } from '../transport/path.ts';

const ROUND_MS = 100;
/** So many re-homes begin in one round. */
const MAX_PER_ROUND = 1_000;
/** An ACK that takes longer counts as missing, in ms. */
const LATE_ACK_MS = 1_000;

const NO_ACK: Ending = {
  cause: 'lost',
  reason: formatReason({ protocol: 'SIP', cause: 408, text: 'Caller gone' }),
};

export interface LostConnectionsParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly reachability: Reachability;
  readonly rehoming: Rehoming;
  readonly runtime: Runtime;
  readonly send: Send;
  readonly stalled: StalledPods;
}

interface LostLeg {
  readonly call: Call;
  readonly leg: LegIndex;
  /** By the wall clock. A re-home since then makes another one needless. */
  readonly lostMs: number;
}

/**
 * Re-homes the legs whose connection has died with a pod that did not own their call (protocol §5). That repeats a lost 2xx or ACK, and
 * a 481 shows a lost BYE, or a caller that has given up.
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
      // A pod that has drained has passed on all that it has read.
      if (leaving.has(pod) && mesh.bootOf(pod) === '') return;
      const lostMs = runtime.wallMs();
      const done = (isBack: boolean): void => {
        if (!isBack) this.#podDied(pod, lostMs);
      };
      // By then, the pod counts as stalled if it may come back.
      runtime.wheel.set(0, () => {
        stalled.wait(pod, done);
      });
    });
  }

  /** To be called at intervals for a call that has come from another pod. If it rang there, its caller may have left with the connection. */
  checkAnswer(call: Call, nowMs: number): void {
    const { record } = call;
    const ageMs = nowMs - record.answeredMs;
    if (!lacksFirstAck(record) || ageMs <= LATE_ACK_MS) return;
    if (record.legs[0].transport !== 'UDP') this.#rehome(call, 0);
    else if (hasStableContact(record.legs[0]) && ageMs < SENDER_TIMEOUT_MS) this.#repeatAnswer(call);
  }

  /** A balancer or firewall may admit only the dead pod to the source of the INVITE. */
  #repeatAnswer(call: Call): void {
    const { mesh, nextHops, send } = this.#parts;
    const {
      legs,
      open: [first],
      shard,
    } = call.record;
    if (!first || call.phase.name !== 'up' || call.outbox.isWaiting || !mesh.mayAct(shard)) return;
    const { answer } = first;
    const usual = pathKey(flowTo(legs[0]), mesh.pod);
    nextHops.allOf(editableOf(call), 0, (paths) => {
      for (const path of paths)
        if (path.transport === 'UDP' && pathKey(path, mesh.pod) !== usual) send(path, answer);
    });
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
      } else if (this.#rehome(lost.call, lost.leg)) {
        this.#lost.delete(lost);
        if (++begun === MAX_PER_ROUND) break;
      }
    }
    return this.#lost.size > 0;
  }

  /** The next owner of a call re-homes both legs anyway. */
  #isNeeded({ call: { phase, record, slot }, leg, lostMs }: LostLeg): boolean {
    if (record.subscription || (phase.name !== 'up' && phase.name !== 'ringing')) return false;
    return slot.offers?.isDue(leg) !== true && record.legs[leg].rehomeResult.sinceMs < lostMs;
  }

  /** False if that has to wait. */
  #rehome(call: Call, leg: LegIndex): boolean {
    const { mesh, rehoming, runtime } = this.#parts;
    const { outbox, record } = call;
    if (!call.isFreeFor('newConnection') || outbox.isWaiting || !mesh.mayAct(record.shard)) return false;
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

  /** The re-home has acknowledged the callee's answer, so the pod has to give up in its place (RFC 3261 §13.3.1.4). */
  #endIfUnreached(id: string): void {
    const { calls, closer, reachability } = this.#parts;
    const call = calls.get(id);
    if (call?.phase.name !== 'up' || call.record.legs[0].rehomeResult.state !== 'unreached') return;
    if (reachability.silenceCounts(call.record) && closer.mayHangUp(call, NO_ACK))
      closer.hangUp(call, NO_ACK);
  }
}
