import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { clientKey } from '../../sip/index.ts';
import { RecentIds } from '../base/recent-ids.ts';
import type { Runtime } from '../base/runtime.ts';
import { MAX_KEY_LENGTH } from '../cluster/remote-transactions.ts';
import type { MediaLayer } from '../media/layer.ts';
import type { ServerHandle } from '../transactions/handles.ts';

/** An INVITE that has waited this long at a pod may have been repeated, in ms: half of T1, since not all of the wait shows. */
export const LATE_INVITE_MS = 250;
/** How often pods that have not answered are asked again, in ms. */
const ROUND_MS = 250;
/** A lease that holds for this long was renewed after the claim began, so nobody has taken the shard over, in ms. */
const LEASE_PROOF_MS = 1_000;
/** After this time a request stays with the pod that has asked, in ms. */
const LIMIT_MS = 60_000;
/** Beyond this number of open claims, a request stays without asking. */
const MAX_CLAIMS = 2_000;

/** What a pod wants to go on with. */
export interface RequestClaim {
  /** Key of the request's server transaction. */
  readonly key: string;
  /** For an INVITE that its callee has got, the shard of the call. */
  readonly ringsIn: string | undefined;
  /** Pods that counted as dead before this time cannot have got the request; by default, any can. */
  readonly sinceMs?: number;
  /** Whether no pod of another site can have the request, except `via`, which has forwarded it. By default, any can. */
  readonly isLocal?: () => boolean;
  readonly via?: string | undefined;
  /** Gets the pod that goes on with the request instead, or has finished it; undefined if there is none. */
  readonly done: (winner: string | undefined) => void;
}

interface OpenClaim extends RequestClaim {
  /** The pods that have said that they do not have the request. */
  readonly agreed: Set<string>;
  leftMs: number;
}

/**
 * Settles which pod goes on with a request that two may have: its sender has repeated it to another pod, or the next owner has taken its
 * ringing call over. The pod in doubt asks all others. One that has the request keeps it; the rest send its repeats to the asker.
 */
export class RequestClaims {
  readonly #runtime: Runtime;
  readonly #parts: MediaLayer;
  readonly #open = new Map<string, OpenClaim>();
  /** INVITEs whose final response another pod was about to pass on when it claimed them. */
  readonly #finishing = new RecentIds(MAX_CLAIMS);
  readonly #rounds: RepeatedTask;

  constructor(runtime: Runtime, parts: MediaLayer) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => {
      for (const claim of [...this.#open.values()]) this.#ask(claim);
      return this.#open.size > 0;
    });
  }

  /** Whether the caller of an INVITE that was read at `readMs` may have repeated it by now. */
  isLate(readMs: number): boolean {
    const { lag, monotonicMs } = this.#runtime;
    return lag.behindMs + monotonicMs() - readMs >= LATE_INVITE_MS || this.#parts.mesh.hasJustWoken();
  }

  /** A second claim to the same request, for a retransmission, is never answered. */
  claim(claim: RequestClaim): void {
    if (this.#open.has(claim.key)) return;
    const { mesh, remote } = this.#parts;
    if (claim.ringsIn === undefined && remote.podOf(claim.key) === mesh.pod) {
      claim.done(mesh.pod);
      return;
    }
    if (claim.key.length > MAX_KEY_LENGTH || this.#open.size >= MAX_CLAIMS) {
      claim.done(undefined);
      return;
    }
    const open = { ...claim, agreed: new Set<string>(), leftMs: LIMIT_MS };
    this.#open.set(claim.key, open);
    this.#rounds.wake();
    this.#ask(open);
  }

  /** Leaves a request to the pod that has won it. One that has forwarded it must not start it again when this pod leaves. */
  giveWay(server: ServerHandle): void {
    const { via } = server.flow;
    this.#runtime.metrics.drops.inc({ reason: 'taken_elsewhere' });
    if (via !== undefined)
      this.#parts.peers.send(via, { kind: 'copied', key: clientKey(server.request) ?? '' });
    this.#parts.transactions.abandon(server);
  }

  /** The request stays with this pod for as long as it may be repeated, even while there is no transaction for it. */
  reserve(key: string): void {
    this.#parts.remote.add(key, this.#parts.mesh.pod);
  }

  /** Another pod carries out a request for this one. If it was reserved here, that pod must not lose a claim to it. */
  passOn(key: string, pod: string): void {
    const { mesh, remote } = this.#parts;
    if (remote.podOf(key) === mesh.pod) remote.add(key, pod);
  }

  /** Whether the callee has had the last word on an INVITE, which another pod may have passed on. */
  isFinishing(key: string): boolean {
    return this.#finishing.has(key);
  }

  /** Another pod claims a request. If both do, the one whose callee rings wins, or else the first by name. */
  asked(from: string, key: string, isRinging: boolean): void {
    const { mesh, peers, remote, transactions } = this.#parts;
    const own = this.#open.get(key);
    const ringsHere = own?.ringsIn !== undefined;
    const yields = own !== undefined && (isRinging === ringsHere ? from < mesh.pod : isRinging);
    const isTaken = remote.podOf(key) === mesh.pod || (transactions.hasServer(key) && !yields);
    peers.send(from, { kind: 'claimed', key, isTaken });
    if (isTaken) return;
    if (isRinging) this.#finishing.add(key);
    if (own) this.#settle(own, from);
    else remote.add(key, from);
  }

  answered(from: string, key: string, isTaken: boolean): void {
    const claim = this.#open.get(key);
    if (!claim) return;
    claim.agreed.add(from);
    if (isTaken) this.#settle(claim, from);
    else if (this.#isWon(claim)) this.#settle(claim, undefined);
  }

  #ask(claim: OpenClaim): void {
    claim.leftMs -= ROUND_MS;
    if (claim.leftMs <= 0 || this.#isWon(claim)) {
      this.#settle(claim, undefined);
      return;
    }
    const { key, ringsIn } = claim;
    for (const pod of this.#awaited(claim))
      this.#parts.peers.send(pod, { kind: 'claim', key, isRinging: ringsIn !== undefined });
  }

  /** A pod that is cut off from most others cannot know whether one of them has taken its ringing call over. */
  #isWon(claim: OpenClaim): boolean {
    const { mesh } = this.#parts;
    const { leftMs, ringsIn } = claim;
    const hasLease = ringsIn !== undefined && mesh.mayAct(ringsIn);
    if (this.#awaited(claim).length > 0) return hasLease && LIMIT_MS - leftMs > LEASE_PROOF_MS;
    if (ringsIn === undefined || hasLease) return true;
    return (
      this.#concerned(claim, mesh.silentPods()).length <= this.#concerned(claim, mesh.alivePods()).length
    );
  }

  #awaited(claim: OpenClaim): string[] {
    const { agreed, sinceMs = -Infinity } = claim;
    const { mesh, peers, stalled } = this.#parts;
    // To a pod that is far behind, the others may seem dead.
    return this.#concerned(claim, [...mesh.alivePods(), ...stalled.since(sinceMs)]).filter(
      (pod) => !agreed.has(pod) && !peers.isOutdated(pod),
    );
  }

  /** Setting up a call does not wait for another site (protocol §11). */
  #concerned({ isLocal, via }: OpenClaim, pods: string[]): string[] {
    const { sites } = this.#parts;
    return sites.exist && isLocal?.() === true
      ? pods.filter((pod) => pod === via || sites.isLocal(pod))
      : pods;
  }

  #settle({ done, key }: OpenClaim, winner: string | undefined): void {
    this.#open.delete(key);
    if (winner !== undefined) this.#parts.remote.add(key, winner);
    done(winner);
  }
}
