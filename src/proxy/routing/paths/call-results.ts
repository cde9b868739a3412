// Judges the paths to servers by real calls (protocol §12). An INVITE that fails from this pod is tried again, or copied,
// through another pod of the site. If it gets through there, that pod is the "witness", and the path gets a verdict.

import { STREAK } from '../../../policy/reach/comparison.ts';
import { mayBeRefusal, REACHED, showsAdmission, SILENT, type Finding } from '../../../policy/reach/entry.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import { parseMessage, SipMessage } from '../../../sip/index.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { ReachRow, ReachTable, Verdict } from '../../cluster/reach/reach-table.ts';
import type { Servers } from '../targets/servers.ts';
import type { ClientHandle } from '../../transactions/handles.ts';
import type { RequestWatcher } from '../../transactions/silent-requests.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Wire } from '../../transport/wire.ts';
import type { PathComparisons } from './path-comparisons.ts';
import type { Surveys } from './surveys.ts';

/** One INVITE is tried through so many other pods at most. */
const MAX_WITNESSES = 4;
/**
 * How often at most an INVITE to a silent server is copied through other pods, or its gateway is asked to test it, in
 * ms.
 */
const PACE_MS = { copies: 1_000, question: 10_000 };
/** The time until a call tries a silent path again, and until a server that has refused this pod gets its next INVITE, in ms. */
const RETRY_MS = { silent: 60_000, refused: 300_000 };
/** A verdict ends when no call has confirmed it for this time, in ms. */
const VERDICT_MS = 300_000;
/** How long the OPTIONS may take that shows a silent server to be awake, in ms. */
const AWAKE_MS = 500;

/** How the latest new calls of this pod have fared at one server. */
interface Streak {
  /** INVITEs in a row that were refused, or could not be sent. */
  failed: number;
  /** INVITEs in a row of which only the copy through another pod has got a response. */
  rescued: number;
  /** The pod through which the calls went while the last verdict lasted. */
  witness?: string;
  /** Until then, no further INVITE is copied. */
  pausedUntilMs: number;
}

/** An INVITE that has failed from this pod, and is tried through another one. */
interface SecondTry {
  readonly failure: Finding;
  readonly furtherPods: readonly string[];
}

export interface CallResultsParts {
  readonly comparisons: PathComparisons;
  readonly gateways: GatewayPods;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly messenger: PodMessenger;
  readonly reach: ReachTable;
  readonly servers: Servers;
  readonly surveys: Surveys;
  readonly transactions: Transactions;
  readonly wheel: TimingWheel;
  readonly wire: Wire;
}

/**
 * Writes the results of real requests into the `ReachTable`. It also finds the faults that no OPTIONS shows: a path
 * that drops only large packets, and a server that treats the OPTIONS of all pods alike. Such a fault is proven if the
 * same INVITE fails from this pod and gets through from another one.
 */
export class CallResults implements RequestWatcher {
  readonly #parts: CallResultsParts;
  readonly #streaks = new WeakMap<ReachRow, Streak>();
  /** When each server may get its next second try. A good call does not end that pause. */
  readonly #nextTryMs = new WeakMap<ReachRow, number>();
  readonly #secondTries = new WeakMap<Flow, SecondTry>();
  readonly #copied = new WeakSet<ClientHandle>();

  constructor(parts: CallResultsParts) {
    this.#parts = parts;
  }

  responded(request: ClientHandle, response: SipMessage, from: Flow | undefined): void {
    const { reach } = this.#parts;
    const row = reach.listedAt(request.flow);
    if (!row) return;
    this.#parts.servers.probes.noteResponse(row);
    const witness = from?.via;
    // A call through a gateway counts, too, if all pods reach the target through the one that has registered there.
    if (!row.hasConnected && (witness === undefined || !reach.matters(row)))
      row.hasConnected = response.status === 200 && isNewCall(request);
    if (witness === undefined) this.#respondedHere(row, request, response);
    else this.#respondedThrough(witness, row, request, response);
  }

  #respondedHere(row: ReachRow, request: ClientHandle, response: SipMessage): void {
    row.responses++;
    if (row.last.status !== 200 || response.status > 400) this.#noteResponse(row, response);
    if (this.#streaks.has(row) && request.tx.kind === 'invite-client')
      this.#noteInvite(row, request, response);
  }

  /**
   * Has the path of an unanswered request examined. The survey goes to the address in the config, which no endpoint can
   * choose.
   */
  unanswered(request: ClientHandle, isRepeated: boolean): void {
    const { comparisons, gateways, mesh, reach, servers, surveys } = this.#parts;
    const { flow } = request;
    const row = gateways.isBeyondReach(flow) ? undefined : reach.rowFor(flow);
    if (!row) return;
    if (reach.listedAt(flow) === row && isNewCall(request)) servers.probes.noteMissedCall(row);
    const { via = mesh.pod } = flow;
    if (via !== mesh.pod) {
      // The gateway is asked to test its path. It may have no calls of its own at the server, and would not notice the
      // fault.
      if (this.#takeTurn(row, PACE_MS.question))
        surveys.ask({ dependency: row.dependency, purpose: 'proof' }, [via]);
      return;
    }
    comparisons.doubt(row);
    if (isRepeated && flow.transport === 'UDP' && reach.listedAt(flow) === row && reach.matters(row))
      this.#copyIfAwake(row, request);
  }

  /**
   * The flow through another pod on which the failed INVITE of a new call is tried again, if that is due. `status` is
   * what the INVITE has got along `flow`, or 0 if it could not be sent.
   */
  secondTry(flow: Flow, status: number): Flow | undefined {
    const row = status === 0 || status === 403 ? this.#parts.reach.listedAt(flow) : undefined;
    const former = this.#secondTries.get(flow);
    if (!row || (flow.via !== undefined && !former)) return undefined;
    const failure = former?.failure ?? failureOf(status);
    const [via, ...furtherPods] = former?.furtherPods ?? this.#podsForSecondTry(row, failure);
    if (via === undefined) return undefined;
    const next: Flow = { ...flow, via, way: failure.state === 'silent' ? 'detour' : 'transit' };
    this.#secondTries.set(next, { failure, furtherPods });
    return next;
  }

  /**
   * The pods to retry an INVITE through. None after a 403 from a server that has answered this pod's calls: it may just
   * be full.
   */
  #podsForSecondTry(row: ReachRow, { state }: Finding): string[] {
    const { monotonicMs, reach } = this.#parts;
    if (!reach.matters(row)) return [];
    if (reach.isBroken(row)) return reach.betterPods(row).slice(0, 1);
    if (state === 'silent' ? this.#answersChecks(row) : row.hasConnected) return [];
    const streak = this.#streakOf(row);
    if (++streak.failed < STREAK) return [];
    if (monotonicMs() < (this.#nextTryMs.get(row) ?? 0))
      return this.#witnesses(row).filter((pod) => pod === streak.witness);
    this.#nextTryMs.set(row, monotonicMs() + RETRY_MS.refused);
    return this.#witnesses(row);
  }

  /** A response that contradicts the last check leads to another check. */
  #noteResponse(row: ReachRow, { status }: SipMessage): void {
    const { reach, servers } = this.#parts;
    const { state, status: checked } = row.last;
    if (state !== 'reached') reach.note(row, REACHED);
    if (state === 'silent' || (showsAdmission(checked) && mayBeRefusal(status)))
      servers.probes.at(row)?.checkAgain();
  }

  #noteInvite(row: ReachRow, request: ClientHandle, { status }: SipMessage): void {
    const { verdict } = row;
    this.#copied.delete(request);
    this.#streakOf(row).rescued = 0;
    const isMended = request.flow.way === 'direct' && (verdict?.state === 'silent' || showsAdmission(status));
    if (isMended && verdict?.by === 'calls') this.#parts.reach.judge(row, undefined);
    if (showsAdmission(status) && !row.verdict) this.#streaks.delete(row);
  }

  #respondedThrough(witness: string, row: ReachRow, request: ClientHandle, { status }: SipMessage): void {
    const failure = this.#secondTries.get(request.flow)?.failure;
    if (failure && (failure.state === 'silent' || showsAdmission(status))) {
      this.#secondTries.delete(request.flow);
      this.#judge(row, failure, witness);
    } else if (this.#copied.delete(request)) {
      // If the server answers no checks, nothing else would get the ACK of this call through.
      const needed = this.#answersChecks(row) ? STREAK : 1;
      if (++this.#streakOf(row).rescued >= needed) this.#judge(row, SILENT, witness);
    } else if (status === 403 && restsOn(row.verdict, witness) && isNewCall(request)) {
      this.#parts.reach.judge(row, undefined);
    }
  }

  #judge(row: ReachRow, failure: Finding, witness: string): void {
    const { monotonicMs, reach } = this.#parts;
    if (row.verdict?.by === 'surveys') return;
    const retryAtMs = monotonicMs() + (failure.state === 'silent' ? RETRY_MS.silent : RETRY_MS.refused);
    const verdict: Verdict = { ...failure, by: 'calls', witness, retryAtMs };
    this.#nextTryMs.delete(row);
    this.#streakOf(row).witness = witness;
    reach.judge(row, verdict);
    this.#expireIn(VERDICT_MS, row, verdict);
  }

  /** Ends a verdict after a delay, but not while this pod has calls at the server: in-dialog requests get no second try. */
  #expireIn(delayMs: number, row: ReachRow, verdict: Verdict): void {
    const { reach, servers, wheel } = this.#parts;
    wheel.set(delayMs, () => {
      if (row.verdict !== verdict) return;
      if ((servers.probes.serverAt(row)?.ownCalls ?? 0) > 0) this.#expireIn(PACE_MS.question, row, verdict);
      else reach.judge(row, undefined);
    });
  }

  /**
   * Retransmits an unanswered INVITE, and copies it through other pods if the server answers a later OPTIONS but still
   * not the INVITE, or if it never answers OPTIONS. A server that is silent to both may only have stalled. A load
   * balancer would then lead the copies to further servers, which would all ring.
   */
  #copyIfAwake(row: ReachRow, request: ClientHandle): void {
    const { reach, servers, transactions, wheel, wire } = this.#parts;
    const isDetoured = reach.isBroken(row) && request.flow.way !== 'direct';
    if (isDetoured || !isNewCall(request) || this.#witnesses(row).length === 0) return;
    if (!this.#takeTurn(row, PACE_MS.copies)) return;
    wire.send(request.flow, request.tx.request);
    const outcome = this.#answersChecks(row) ? servers.probes.at(row)?.check() : undefined;
    if (!outcome) {
      this.#copy(row, request);
      return;
    }
    wheel.set(AWAKE_MS, () => {
      if (outcome().state === 'reached' && transactions.isRepeated(request)) this.#copy(row, request);
    });
  }

  /** Sends an INVITE through the witnesses. To the server, the copies are retransmissions, so it is not called twice. */
  #copy(row: ReachRow, request: ClientHandle): void {
    this.#copied.add(request);
    for (const pod of this.#witnesses(row)) this.#parts.messenger.emit(pod, request.flow, request.tx.request);
  }

  /**
   * The other pods of the site that may reach a server. If the server answers checks, pods that find it silent are left
   * out.
   */
  #witnesses(row: ReachRow): string[] {
    const { reach } = this.#parts;
    const mayReach = (pod: string): boolean => {
      const entry = reach.entryOf(pod, row.key);
      return entry?.isBroken !== true && (entry?.state !== 'silent' || !this.#answersChecks(row));
    };
    return reach.sitePods.filter(mayReach).slice(0, MAX_WITNESSES);
  }

  #answersChecks(row: ReachRow): boolean {
    const { reach, servers } = this.#parts;
    if (servers.probes.at(row)?.hasAnswered) return true;
    return reach.sitePods.some((pod) => (reach.entryOf(pod, row.key)?.status ?? 0) > 0);
  }

  #takeTurn(row: ReachRow, pauseMs: number): boolean {
    const streak = this.#streakOf(row);
    const nowMs = this.#parts.monotonicMs();
    if (nowMs < streak.pausedUntilMs) return false;
    streak.pausedUntilMs = nowMs + pauseMs;
    return true;
  }

  #streakOf(row: ReachRow): Streak {
    const streak = this.#streaks.get(row) ?? { failed: 0, rescued: 0, pausedUntilMs: -Infinity };
    this.#streaks.set(row, streak);
    return streak;
  }
}

/** Whether a verdict says that a server refuses this pod because it has admitted the `witness`. */
function restsOn(verdict: Verdict | undefined, witness: string): boolean {
  return verdict?.by === 'calls' && verdict.state === 'refused' && verdict.witness === witness;
}

function failureOf(status: number): Finding {
  return status === 0 ? SILENT : { state: 'refused', status };
}

/**
 * Whether a request is an initial INVITE. In-dialog paths have a `kind`, so most re-INVITEs are ruled out without
 * parsing.
 */
function isNewCall({ flow, tx }: ClientHandle): boolean {
  const invite =
    tx.kind === 'invite-client' && flow.kind === undefined ? parseMessage(tx.request) : undefined;
  return invite instanceof SipMessage && invite.toTag === '';
}
