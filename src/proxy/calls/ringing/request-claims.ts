// A claim keeps two pods from both acting on one request, which would ring a callee twice or give a caller
// two final responses. Claims decide which pod acts, not the order of requests.
//
// Invariants:
// 1. Only a pod that has a reason to doubt makes a claim, so an ordinary call sends none.
// 2. A pod that has the transaction without doubt, or has finished or refused the request, keeps it.
// 3. If two pods claim the same request, the pod whose callee is ringing wins, or else the first by name.
//    A pod that has rejected a claim does not yield to a retransmission of that claim.
// 4. A pod that agrees to a claim sends later retransmissions of the request to the claimant.
// 5. Claims are bounded in number and time. Beyond a bound, the claimant keeps the request: a rare duplicate
//    does less harm than a request that nobody answers.
//
// Example: pod A stalls with an INVITE unread in its socket. The caller retransmits it, the load balancer
// picks pod B, and B calls the callee. A wakes up, reads the late INVITE, and claims it. B answers that the
// request is taken, so A abandons its transaction without a response.

import { BoundedMap } from '../../../common/bounded-map.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { clientKey, flat, serverKey, type HeaderLine, type SipMessage } from '../../../sip/index.ts';
import { RecentIds } from '../../base/recent-ids.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import { Questions, type Question } from '../../cluster/questions.ts';
import { MAX_KEY_LENGTH, type RemoteTransactions } from '../../cluster/remote-transactions.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { SENDER_TIMEOUT_MS, type ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { LEASE_PROOF_MS } from '../lease-proof.ts';
import { RINGING_KEY_PREFIX } from './ringing-call.ts';

/** How often an open claim is reviewed, in ms. */
const ROUND_MS = 250;
/** How often a pod that has not answered is asked again on the same stream, in ms. */
const REPEAT_MS = 1_000;
const LIMIT_MS = 60_000;
/** How long a new call waits for other pods, in ms. Unlike other limits, it includes the stalls of this pod, since the caller waits through them. */
export const NEW_CALL_LIMIT_MS = 5_000;
/**
 * The time limit of a claim before a refusal, and on waiting for remote pods about a new call, in ms. A pod that has
 * gone on with a new call usually answers within this time, even over a WAN.
 */
const SHORT_LIMIT_MS = 1_000;
/** A refusal must stay cheap, so beyond this number of open claims, it is sent without asking. */
const MAX_CLAIMS_TO_REFUSE = 50;
/** How many refusals are remembered at most. Each is kept for as long as its INVITE may be retransmitted. */
const MAX_REFUSALS = 10_000;
/** Beyond this number of open claims, the pod keeps a request without asking the other pods. */
const MAX_CLAIMS = 2_000;
/** Searching all copies for each claim would slow a busy pod further. With more open claims, it searches only its own copies of ringing calls. */
const MAX_FULL_SEARCHES = 50;

/** The response with which a pod has refused an INVITE. */
interface KeptRefusal {
  readonly status: number;
  readonly phrase?: string | undefined;
  readonly headers?: readonly HeaderLine[];
}

interface NewCall {
  readonly callId: string;
  /** Whether this pod has taken over another pod's call for the same INVITE. */
  readonly isInherited: () => boolean;
}

/** A pod's claim to go on with a request that another pod may have, too. */
export interface RequestClaim {
  /** Key of the request's server transaction. */
  readonly key: string;
  /** The shard of the call, if the request is an INVITE that has been sent to a callee. */
  readonly ringsIn: string | undefined;
  /** Pods that counted as dead before this time cannot have got the request; by default, any can. */
  readonly sinceMs?: number;
  /** Whether only pods on this side of a WAN can have taken the ringing call over. By default, any pod can. */
  readonly isLocal?: () => boolean;
  /** The pod that has forwarded the request. */
  readonly via?: string | undefined;
  /** Whether this is an INVITE that no callee has got. Its caller waits only briefly for pods beyond a WAN. */
  readonly isNew?: boolean;
  /** After this time the request stays with the pod that has asked, in ms. */
  readonly limitMs?: number;
  /** Given for a call that is to begin here. Its claim ends after `NEW_CALL_LIMIT_MS`, unless another pod has begun it. */
  readonly newCall?: NewCall;
  /** Gets the pod that goes on with the request instead, or has finished it; undefined if there is none. */
  readonly done: (winner: string | undefined) => void;
}

interface OpenClaim extends Omit<RequestClaim, 'limitMs'>, Question {
  /** The pods that have said that they do not have the request. */
  readonly agreed: Set<string>;
  /** The stream on which each pod was last asked. */
  readonly streams: Map<string, number>;
  ageMs: number;
  /** Whether a pod that has agreed has a copy of a call with the same Call-ID. */
  hasCopyElsewhere?: boolean;
}

export interface RequestClaimsParts {
  readonly config: Pick<ProxyConfig, 'replication'>;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  readonly remote: RemoteTransactions;
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
}

/**
 * Settles which pod goes on with a request that two may have: its sender has repeated it to another pod, or the next owner has taken its
 * ringing call over. The pod that is not sure asks all others. One that has the request keeps it; the rest send its repeats to the asker.
 */
export class RequestClaims {
  readonly #runtime: Runtime;
  readonly #parts: RequestClaimsParts;
  readonly #open: Questions<string, OpenClaim>;
  /** INVITEs whose final response another pod was about to pass on when it claimed them. */
  readonly #finishing = new RecentIds(MAX_CLAIMS);
  /** The claims that this pod has rejected. It must not yield to a repeat of one, whose sender has given way by then. */
  readonly #rejected = new RecentIds(MAX_CLAIMS);
  /**
   * The INVITEs that this pod has refused. They are kept apart from the reserved requests, since anyone can cause any
   * number of refusals.
   */
  readonly #refusals: BoundedMap<string, KeptRefusal>;

  constructor(runtime: Runtime, parts: RequestClaimsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#refusals = new BoundedMap({
      count: MAX_REFUSALS,
      age: { ms: SENDER_TIMEOUT_MS, nowMs: runtime.monotonicMs },
    });
    this.#open = new Questions(runtime.wheel, {
      repeat: { everyMs: ROUND_MS, ask: this.#ask.bind(this) },
      expired: (claim) => {
        this.#settle(claim, undefined);
      },
    });
  }

  /** Remembers that an INVITE was refused, so that no retransmission begins a call, here or at a pod that claims it. */
  refused(invite: SipMessage, refusal: KeptRefusal): void {
    const key = serverKey(invite);
    if (key !== undefined && key.length <= MAX_KEY_LENGTH) this.#refusals.set(flat(key), refusal);
  }

  refusalOf(invite: SipMessage): KeptRefusal | undefined {
    return this.#refusals.size === 0 ? undefined : this.#refusals.get(serverKey(invite) ?? '');
  }

  /** Refuses a late INVITE, unless another pod has gone on with it. */
  beforeRefusing(server: ServerHandle, refuse: () => void): void {
    const { key } = server;
    const done = (winner: string | undefined): void => {
      if (winner === undefined) refuse();
      else this.giveWay(server);
    };
    if (this.#open.get(key) || this.#open.size >= MAX_CLAIMS_TO_REFUSE) refuse();
    else this.claim({ key, ringsIn: undefined, limitMs: SHORT_LIMIT_MS, done });
  }

  /**
   * Asks the other pods whether this pod may go on with a request. If a claim to that request is already open, as for a
   * retransmission, the new claim's `done` is never called.
   */
  claim(claim: RequestClaim): void {
    if (this.#open.get(claim.key)) return;
    const { mesh, remote } = this.#parts;
    if (claim.ringsIn === undefined && remote.podOf(claim.key) === mesh.pod) {
      claim.done(mesh.pod);
      return;
    }
    if (claim.key.length > MAX_KEY_LENGTH || this.#open.size >= MAX_CLAIMS) {
      claim.done(undefined);
      return;
    }
    const open = {
      ...claim,
      agreed: new Set<string>(),
      streams: new Map<string, number>(),
      ageMs: ROUND_MS,
      limitMs: claim.limitMs ?? LIMIT_MS,
    };
    this.#open.open(claim.key, open);
    this.#ask(open);
    if (claim.newCall) this.#limitNewCall(open, claim.newCall);
  }

  /**
   * Ends the claim to a new call in time, unless a pod that does not answer has begun that call. A pod copies a call
   * before it calls anybody, so its standbys would know.
   */
  #limitNewCall(claim: OpenClaim, { callId, isInherited }: NewCall): void {
    const { lag, wheel } = this.#runtime;
    const { config, mesh, messenger } = this.#parts;
    const { agreed, key } = claim;
    const isOpen = (): boolean => this.#open.get(key) === claim;
    const conclude = (): void => {
      if (!isOpen() || claim.hasCopyElsewhere || isInherited()) return;
      const keyPrefix = this.#open.size > MAX_FULL_SEARCHES ? RINGING_KEY_PREFIX : '';
      if (!mesh.hasCopyWith(callId, keyPrefix, mesh.pod)) this.#settle(claim, undefined);
    };
    wheel.set(NEW_CALL_LIMIT_MS - SHORT_LIMIT_MS, () => {
      if (!isOpen()) return;
      // In a small cluster this pod is a standby of all others, so they need not search the same copies again.
      const hasAllCopies = agreed.size + this.#awaited(claim).length <= config.replication.factor;
      if (!hasAllCopies && this.#open.size <= MAX_FULL_SEARCHES)
        for (const pod of agreed) messenger.send(pod, { kind: 'claim', key, isRinging: false, callId });
      // Answers and rival claims may wait in the sockets when the time is up.
      wheel.set(SHORT_LIMIT_MS, lag.afterInput.bind(lag, conclude));
    });
  }

  /**
   * Leaves a request to the pod that has won it. The pod that has forwarded the request is told not to start it again
   * when this pod leaves.
   */
  giveWay(server: ServerHandle): void {
    const { via } = server.flow;
    this.#runtime.metrics.drops.inc({ reason: 'taken_elsewhere' });
    if (via !== undefined)
      this.#parts.messenger.send(via, { kind: 'copied', key: clientKey(server.request) ?? '' });
    this.#parts.transactions.abandon(server);
  }

  /** The request stays with this pod for as long as it may be repeated, even while there is no transaction for it. */
  reserve(key: string): void {
    this.#parts.remote.add(key, this.#parts.mesh.pod);
  }

  /**
   * Notes that `pod` carries out a request for this pod. A reservation here passes to that pod, so that it cannot lose
   * a claim to this one.
   */
  passOn(key: string, pod: string): void {
    const { mesh, remote } = this.#parts;
    if (remote.podOf(key) === mesh.pod) remote.add(key, pod);
  }

  /** Notes that the copies of an INVITE go to `pod`. A reservation here stays, so that the claim of that pod fails. */
  noteForwarded(key: string, pod: string): void {
    const { mesh, remote } = this.#parts;
    if (remote.podOf(key) !== mesh.pod) remote.add(key, pod);
  }

  /** Whether the callee has sent its final response to an INVITE, which another pod may have passed on. */
  isFinishing(key: string): boolean {
    return this.#finishing.has(key);
  }

  /**
   * Answers another pod's claim to a request. If this pod claims it, too, the pod whose callee rings wins, or else the
   * first by name.
   */
  asked(from: string, { callId, isRinging, key }: PodMessage & { kind: 'claim' }): void {
    const { mesh, messenger, remote, transactions } = this.#parts;
    const own = this.#open.get(key);
    const ringsHere = own?.ringsIn !== undefined;
    const id = `${from} ${key}`;
    const isWeaker = own !== undefined && (isRinging === ringsHere ? from < mesh.pod : isRinging);
    const yields = isWeaker && !this.#rejected.has(id);
    const isFinished = remote.podOf(key) === mesh.pod || this.#refusals.has(key);
    const isTaken = isFinished || (transactions.hasServer(key) && !yields);
    messenger.send(from, { kind: 'claimed', key, isTaken, ...this.#copyOf(callId, from) });
    if (isTaken) {
      this.#rejected.add(id);
      return;
    }
    if (isRinging) this.#finishing.add(key);
    if (own) this.#settle(own, from);
    else remote.add(key, from);
  }

  /** What this pod adds to its answer if `asker` has asked for a copy of a call. */
  #copyOf(callId: string | undefined, asker: string): { hasCopy?: true } {
    return callId !== undefined && this.#parts.mesh.hasCopyWith(callId, '', asker) ? { hasCopy: true } : {};
  }

  answered(from: string, { hasCopy, isTaken, key }: PodMessage & { kind: 'claimed' }): void {
    const claim = this.#open.get(key);
    if (!claim) return;
    claim.agreed.add(from);
    if (hasCopy === true) claim.hasCopyElsewhere = true;
    if (isTaken) this.#settle(claim, from);
    else if (this.#isWon(claim)) this.#settle(claim, undefined);
  }

  #ask(claim: OpenClaim): void {
    if (this.#isWon(claim)) {
      this.#settle(claim, undefined);
      return;
    }
    const { ageMs, key, ringsIn, streams } = claim;
    const { mesh, messenger } = this.#parts;
    // A question is resent at once only on a new stream, since only a broken stream loses a question or its answer. A
    // pod that is merely slow would fall further behind with each repeat.
    const isRepeatDue = ageMs % REPEAT_MS < ROUND_MS;
    for (const pod of this.#awaited(claim)) {
      const stream = mesh.streamTo(pod);
      if (!isRepeatDue && streams.get(pod) === stream) continue;
      if (messenger.send(pod, { kind: 'claim', key, isRinging: ringsIn !== undefined }))
        streams.set(pod, stream);
    }
  }

  /**
   * Whether this pod has won a claim. For a ringing call, it needs the lease, or contact with at least half of the
   * other pods: if it is partitioned from most, it cannot know whether one of them has taken the call over.
   */
  #isWon(claim: OpenClaim): boolean {
    const { mesh } = this.#parts;
    const { ageMs, ringsIn } = claim;
    const hasLease = ringsIn !== undefined && mesh.mayAct(ringsIn);
    // A lease that was renewed after the claim began shows that nobody has taken the shard over.
    if (this.#awaited(claim).length > 0)
      return hasLease && ageMs > LEASE_PROOF_MS && mesh.isRenewed(ringsIn, ageMs - ROUND_MS);
    if (ringsIn === undefined || hasLease) return true;
    return (
      this.#concerned(claim, mesh.silentPods()).length <= this.#concerned(claim, mesh.alivePods()).length
    );
  }

  #awaited(claim: OpenClaim): string[] {
    const { agreed, sinceMs = -Infinity } = claim;
    const { mesh, stalled } = this.#parts;
    // Stalled pods are awaited, too, since the other pods may only seem dead to a pod that is far behind.
    return this.#concerned(claim, [...mesh.alivePods(), ...stalled.since(sinceMs)]).filter(
      (pod) => !agreed.has(pod),
    );
  }

  /**
   * The pods among `pods` whose answer a claim needs. For a new or local call, remote pods are left out, or awaited
   * only briefly, since setting up a call does not wait for a WAN that has failed (protocol §11).
   */
  #concerned({ ageMs, isLocal, isNew, via }: OpenClaim, pods: string[]): string[] {
    const { mesh, siteReach } = this.#parts;
    if (isNew !== true && isLocal?.() !== true) return pods;
    const asksAfar = isNew === true && ageMs <= SHORT_LIMIT_MS;
    return pods.filter((pod) => pod === via || siteReach.isNear(pod) || (asksAfar && mesh.isAlive(pod)));
  }

  #settle({ done, key }: OpenClaim, winner: string | undefined): void {
    this.#open.close(key);
    if (winner !== undefined) this.#parts.remote.add(key, winner);
    done(winner);
  }
}
