import type { DialogRecord } from '../../dialog/record.ts';
import type { ReplicatedRecord, Owner, TakenOver } from '../../mesh/protocol/index.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import { parseMessage, SipMessage, serverKey } from '../../sip/index.ts';
import type { Place } from '../../sites/view.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import { answeredLeg, sendInheritedCancel } from '../calls/inherited-cancel.ts';
import { peersOf, RETRY_MS, type Turn } from '../calls/pacer.ts';
import { decodeRingingCall, RINGING_KEY_PREFIX, type RingingCall } from '../calls/ringing-call.ts';
import type { RecordKind } from '../cluster/record-kinds.ts';
import { shiftedLimits } from '../routes/time-limits.ts';
import { flowTo, type Flow } from '../transport/flow.ts';
import type { Features } from './features.ts';

/** How long a callee may take to answer the CANCEL, and then the BYE, before it is called again, in ms. Each is sent three times by then. */
const RESPONSE_LIMIT_MS = 2_000;

/** How soon a call is looked at again that waits for a silent site, in ms. */
const SITE_RETRY_MS = 1_000;

type LossCause = 'lost' | 'site_lost';

/** The copy of a ringing call, and the process at which it rings. */
interface Inherited {
  readonly call: RingingCall;
  readonly key: string;
  readonly pod: string;
  readonly boot: string;
  /** The endpoint that was out of reach. */
  awaited?: Place | undefined;
}

/** Goes on with calls that rang when their pod died: ends the old INVITE to the callee, and calls again (design §7). */
export class RingingTakeover implements RecordKind {
  readonly keyPrefix: string = RINGING_KEY_PREFIX;
  readonly #runtime: Runtime;
  readonly #parts: Features;
  /** The copies whose calls may go on here, by key. */
  readonly #waiting = new Map<string, Inherited>();

  constructor(runtime: Runtime, parts: Features) {
    this.#runtime = runtime;
    this.#parts = parts;
    parts.records.register(this);
  }

  read(_shard: string, key: string): Uint8Array | undefined {
    return this.#parts.ringing.read(key);
  }

  /** The next owner ignores the copies that come with a handover. */
  paused(shard: string): void {
    this.#parts.ringing.withdraw(shard);
    for (const inherited of this.#waiting.values())
      if (inherited.call.record.shard === shard && inherited.awaited && !this.#hasGoneOn(inherited))
        this.#giveUp(inherited);
  }

  lost(shard: string): void {
    this.#parts.ringing.lost(shard);
  }

  /** Takes the copy of a ringing call. After the death of an owner, the call goes on here if its process is gone; otherwise that finishes it. */
  takeOver(shard: string, { key, bytes, doubtful }: ReplicatedRecord, deadOwner?: Owner): void {
    const { mesh, ringing } = this.#parts;
    if (ringing.read(key) || this.#waiting.has(key)) return;
    const call = deadOwner === undefined || doubtful ? undefined : decodeRingingCall(bytes);
    const pod = call?.record.legs[0].home.pod ?? '';
    const isDead = pod === deadOwner?.pod;
    if (call === undefined || (pod === mesh.pod && !isDead)) {
      mesh.end(shard, key);
      return;
    }
    const inherited = { call, key, pod, boot: isDead ? deadOwner.boot : mesh.bootOf(pod) };
    this.#waiting.set(key, inherited);
    this.#wait(inherited);
  }

  /**
   * Ends the calls that rang when all pods died (protocol §6). The disk may have missed their answer, so the callee is not called again.
   * A CANCEL and a 503 do nothing to a call that was answered.
   */
  endRestored({ records }: TakenOver): void {
    const keys = new Set(records.map(({ key }) => key));
    for (const { bytes, doubtful, key } of records) {
      const call = doubtful && key.startsWith(RINGING_KEY_PREFIX) ? decodeRingingCall(bytes) : undefined;
      if (call && !keys.has(call.record.id))
        this.#parts.pacer.add({
          priority: 'call',
          peers: peersOf(call.record, [1]),
          run: () => this.#end(call),
        });
    }
  }

  #end(call: RingingCall): Turn {
    const { media, mesh, transactions, ways } = this.#parts;
    const { pod } = call.record.legs[0].home;
    // A pod beyond a cut may never have died. If it has, its own file is newer.
    if (!ways.isNear(pod) && !mesh.isAlive(pod)) return 'needless';
    sendInheritedCancel(transactions, call.cancel, flowTo(call.record.legs[1]));
    media.end(call.record);
    this.#refuse(call);
    return 'sent';
  }

  /** The copy stays while this pod waits, so that the next owner finds it, too. */
  #wait(inherited: Inherited): void {
    const { pacer, stalled } = this.#parts;
    const peers = peersOf(inherited.call.record, [1]);
    const done = (isBack: boolean): void => {
      if (isBack) this.#forget(inherited);
      else pacer.add({ priority: 'call', peers, run: () => this.#takeTurn(inherited) });
    };
    stalled.wait(inherited.pod, done, inherited.boot);
  }

  #takeTurn(inherited: Inherited): Turn {
    const { mesh } = this.#parts;
    const { call, key } = inherited;
    const { shard } = call.record;
    if (this.#waiting.get(key) !== inherited) return 'needless';
    if (this.#hasGoneOn(inherited) || !mesh.owns(shard)) {
      this.#forget(inherited);
    } else if (!mesh.mayAct(shard)) {
      this.#runtime.wheel.set(RETRY_MS, this.#wait.bind(this, inherited));
    } else if (this.#awaitsSite(inherited)) {
      this.#runtime.wheel.set(SITE_RETRY_MS, this.#wait.bind(this, inherited));
    } else if (inherited.awaited) {
      this.#giveUp(inherited);
    } else {
      this.#forget(inherited);
      this.#goOn(call);
      return 'sent';
    }
    return 'needless';
  }

  /** The record of the answered call may have arrived just before the end of its ringing copy. */
  #hasGoneOn({ boot, call, pod }: Inherited): boolean {
    const { calls, mesh } = this.#parts;
    return (mesh.isAlive(pod) && mesh.bootOf(pod) === boot) || calls.get(call.record.id) !== undefined;
  }

  /** The caller gets 503 only once another process has answered for its pod. Until then, the call may still ring there. */
  #giveUp(inherited: Inherited): void {
    const { call, pod } = inherited;
    this.#forget(inherited);
    if (this.#parts.mesh.isAlive(pod)) this.#refuse(call, 'site_lost');
    else this.#lose(call.record, 'site_lost');
  }

  /** A site that is only cut off goes on with a call of which no other one reaches an endpoint (protocol §11). */
  #awaitsSite(inherited: Inherited): boolean {
    const { ways } = this.#parts;
    const { legs } = inherited.call.record;
    inherited.awaited ??= legs.find((leg) => ways.to(leg) === 'wait');
    return inherited.awaited !== undefined && ways.isAwaited(inherited.awaited);
  }

  #forget({ call, key }: Inherited): void {
    this.#waiting.delete(key);
    this.#parts.mesh.end(call.record.shard, key);
  }

  #goOn(ringing: RingingCall): void {
    const [cancel, invite] = [parseMessage(ringing.cancel), parseMessage(ringing.invite)];
    if (!(invite instanceof SipMessage)) return;
    const { claims, forwarded, mesh } = this.#parts;
    const { id, legs, shard } = ringing.record;
    const key = serverKey(invite) ?? '';
    // A pod that is only cut off may carry that call.
    if (claims.isFinishing(key) && mesh.silentPods().includes(legs[0].home.pod)) return;
    claims.reserve(key);
    // A pod that restarts at once never counts as dead, but its new process knows nothing of the INVITE.
    if (forwarded.podOf(invite) === legs[0].home.pod) forwarded.giveUp(invite);

    // A record of the first dialog must not come back with its pod.
    mesh.end(shard, id);
    const again =
      cancel instanceof SipMessage
        ? 'calls again: that pod died while it rang'
        : 'asks again: that pod died while it waited for a service';
    const text = `takes the ringing call over from ${podNameOf(legs[0].home.pod)}, and ${again}`;
    this.#runtime.clock.adopt(ringing.record);
    const ageMs = this.#runtime.wallMs() - ringing.record.createdMs;
    if (ringing.tried)
      this.#parts.challenges.resume(
        invite,
        ringing.tried.map((server) => shiftedLimits(server, -ageMs)),
      );
    const record = { ...ringing.record, formerPods: [legs[0].home.pod] };
    this.#runtime.decisions.aboutCall(record, 'takeover', text);
    if (!(cancel instanceof SipMessage)) {
      this.#callAgain(ringing);
      return;
    }
    const cancelled = this.#inTime((toTag = '') => {
      this.#hangUp(ringing.record, { cseq: cancel.cseq, toTag }, this.#callAgain.bind(this, ringing));
    });
    sendInheritedCancel(this.#parts.transactions, cancel.text, flowTo(legs[1]), cancelled);
  }

  /** A callee that has picked up waits for an ACK of the dead pod. The copy may lack its tag, and a proxy answers a CANCEL with its own. */
  #hangUp(record: DialogRecord, { cseq, toTag }: { cseq: number; toTag: string }, done: () => void): void {
    const { mesh, requests } = this.#parts;
    const [caller, callee] = record.legs;
    const tags = new Set([callee.remoteTag, toTag].filter((tag) => tag !== ''));
    const settled = this.#inTime(done);
    const epoch = mesh.ownerOf(record.shard)?.epoch ?? record.epoch;

    if (tags.size === 0) settled();
    for (const remoteTag of [...tags])
      requests.endFork({ ...record, epoch, legs: [caller, answeredLeg(callee, remoteTag)] }, cseq, () => {
        if (tags.delete(remoteTag) && tags.size === 0) settled();
      });
  }

  /** Returns a function that calls `done` once. That is also called if the callee does not respond in time. */
  #inTime(done: (toTag?: string) => void): typeof done {
    let isSettled = false;
    const settled = (toTag?: string): void => {
      if (isSettled) return;
      isSettled = true;
      done(toTag);
    };
    new SilenceTimer(this.#runtime, RESPONSE_LIMIT_MS, settled);
    return settled;
  }

  #callAgain(call: RingingCall): void {
    const { invite, record } = call;
    const { legs, shard } = record;
    const { log, metrics } = this.#runtime;
    const { callId } = legs[0];
    this.#parts.media.end(record);
    this.#parts.keyPlaces.remember(record);
    if (this.#parts.dispatcher.resumeInvite(invite, this.#callerOf(call))) {
      metrics.ringingResumed.inc();
      log.info('ringing call resumed', { callId, shard });
    } else {
      this.#refuse(call);
    }
  }

  /** The caller may try elsewhere. */
  #refuse(call: RingingCall, cause: LossCause = 'lost'): void {
    const invite = parseMessage(call.invite);
    if (invite instanceof SipMessage)
      this.#parts.responder.respondInTransaction(invite, this.#callerOf(call), 503);
    this.#lose(call.record, cause);
  }

  #callerOf({ caller, record }: RingingCall): Flow {
    const [{ site }] = record.legs;
    return site === '' ? caller : this.#parts.gateways.route({ ...caller, site });
  }

  #lose(record: DialogRecord, cause: LossCause): void {
    const { log, metrics } = this.#runtime;
    metrics.callsLost.inc({ reason: 'ringing' });
    log.warn('ringing call lost with its pod', { callId: record.legs[0].callId, shard: record.shard });
    this.#parts.cdrs.unanswered(record, { status: 503, cause, isGuess: true });
  }
}
