import type { Clock } from '../runtime/clock.ts';
import { OPERATOR_LABELS } from '../schema/resources/recommended-labels.ts';
import { ignoring, type KubeApi, type ObjectRef } from './api.ts';
import { apiVersionOf, LEASES } from './kinds.ts';
import { microTime, type KubeLease } from './objects.ts';

/** The defaults of client-go; leaseMs > renewDeadlineMs > retryMs. */
export const LEADER_TIMES = { leaseMs: 15_000, renewDeadlineMs: 10_000, retryMs: 2000 } as const;
/** Retries are delayed randomly by up to this fraction, so that candidates do not collide. */
const JITTER = 1.2;

export interface LeaderElectionOptions {
  api: KubeApi;
  lease: ObjectRef;
  /**
   * The identity in the lease, unique to this process. A successor may reuse it to take over the lease at once, if this
   * process has ended for certain.
   */
  identity: string;
  /** The clock by which the lease expires. Timestamps of other processes are never used for that. */
  clock: Clock;
  /** Returns milliseconds since 1970, for the timestamps in the lease. */
  wallMs: () => number;
  /** Returns a number in [0, 1). */
  random: () => number;
  /** Called when this process becomes the leader. `term` is higher than in every earlier leadership. */
  onStarted: (term: number) => void;
  onStopped: (reason: string) => void;
  /** Called with the lease whenever this process has renewed it, or has found that another one holds it. */
  onSeen?: (lease: KubeLease) => void;
  /** Called for each failed request. */
  onFailure?: (error: unknown) => void;
}

/** Content of the lease, and when this process first observed it. */
interface ObservedLease {
  spec: string;
  atMs: number;
}

/**
 * Elects one leader among several processes by a Lease, with the rules of client-go. Each leadership counts as a transition, so
 * `leaseTransitions` is the term. A deposed leader may still be active for a moment: its messages must carry the term.
 */
export class LeaderElection {
  private readonly options: LeaderElectionOptions;
  private observed: ObservedLease | undefined;
  private leadingTerm: number | undefined;
  private untilMs = -Infinity;
  private stopped = false;
  /** The process that gets the lease in the next round. */
  private successor: string | undefined;
  private running: Promise<void> | undefined;
  private wake: () => void = () => undefined;

  constructor(options: LeaderElectionOptions) {
    this.options = options;
  }

  /** Term of this leader; undefined if this process is not the leader. */
  get term(): number | undefined {
    return this.isLeading() ? this.leadingTerm : undefined;
  }

  /** Time until which this process remains the leader without renewing the lease; -Infinity if it is not the leader. */
  get leadingUntilMs(): number {
    return this.leadingTerm === undefined ? -Infinity : this.untilMs;
  }

  isLeading(): boolean {
    return this.options.clock.nowMs() < this.leadingUntilMs;
  }

  start(): void {
    this.running ??= this.run();
  }

  /** Releases the lease, so that another process can lead at once. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.wake();
    await this.running;
    if (this.leadingTerm === undefined) return;
    this.stopLeading('shutdown');
    await this.release().catch((error: unknown) => this.options.onFailure?.(error));
  }

  /** Stops leading now. The successor gets the lease one round later, when the work in progress has ended. */
  handOver(successor: string): void {
    if (this.leadingTerm === undefined) return;
    this.successor = successor;
    this.stopLeading(`yielding to ${successor}`);
  }

  private async run(): Promise<void> {
    while (!this.stopped) {
      try {
        await (this.successor === undefined ? this.acquireOrRenew() : this.release(this.successor));
      } catch (error) {
        this.options.onFailure?.(error);
      }
      await this.pause();
    }
  }

  private async acquireOrRenew(): Promise<void> {
    // The time counts from before the request, because the response may have been delayed.
    const requestedMs = this.options.clock.nowMs();
    const found = await this.findLease();
    if (found !== undefined) this.observe(found);
    if (found !== undefined && !this.isFree(found)) {
      this.stopLeading(`${found.spec.holderIdentity ?? 'another process'} holds the lease`);
      this.options.onSeen?.(found);
    } else await this.hold(found, requestedMs);
  }

  private async hold(found: KubeLease | undefined, requestedMs: number): Promise<void> {
    const before = this.leadingTerm;
    const term = before ?? (found?.spec.leaseTransitions ?? 0) + 1;
    const stored = await this.write(found, { ...this.heldSpec(term), acquireTime: this.acquiredAt(found) });
    // A leadership that ended during the request is not resumed: the next one needs a new term.
    const inTime = this.options.clock.nowMs() < requestedMs + LEADER_TIMES.renewDeadlineMs;
    if (inTime && this.leadingTerm === before) this.extend(term, requestedMs);
    if (this.isLeading()) this.options.onSeen?.(stored);
  }

  private async findLease(): Promise<KubeLease | undefined> {
    return this.options.api.get(LEASES, this.options.lease).catch(ignoring('NotFound'));
  }

  private observe({ spec }: KubeLease): void {
    const text = JSON.stringify(spec);
    if (this.observed?.spec !== text) this.observed = { spec: text, atMs: this.options.clock.nowMs() };
  }

  private isFree({ spec }: KubeLease): boolean {
    if (!spec.holderIdentity || spec.holderIdentity === this.options.identity) return true;
    const leaseMs = 1000 * (spec.leaseDurationSeconds ?? LEADER_TIMES.leaseMs / 1000);
    return this.options.clock.nowMs() >= (this.observed?.atMs ?? 0) + leaseMs;
  }

  private extend(term: number, requestedMs: number): void {
    this.untilMs = requestedMs + LEADER_TIMES.renewDeadlineMs;
    this.options.clock.after(this.untilMs - this.options.clock.nowMs(), () => {
      if (this.leadingTerm !== undefined && !this.isLeading())
        this.stopLeading('the lease was not renewed in time');
    });
    if (this.leadingTerm !== undefined) return;
    this.leadingTerm = term;
    this.options.onStarted(term);
  }

  private stopLeading(reason: string): void {
    if (this.leadingTerm === undefined) return;
    this.leadingTerm = undefined;
    this.options.onStopped(reason);
  }

  private heldSpec(leaseTransitions: number): KubeLease['spec'] {
    return {
      holderIdentity: this.options.identity,
      leaseDurationSeconds: Math.ceil(LEADER_TIMES.leaseMs / 1000),
      renewTime: microTime(this.options.wallMs()),
      leaseTransitions,
    };
  }

  private acquiredAt(found: KubeLease | undefined): string {
    const now = microTime(this.options.wallMs());
    return this.leadingTerm === undefined ? now : (found?.spec.acquireTime ?? now);
  }

  /** Gives the lease to `successor`. Without one, any process may take it at once. */
  private async release(successor = ''): Promise<void> {
    const found = await this.findLease();
    if (found?.spec.holderIdentity === this.options.identity) {
      const spec = { ...found.spec, holderIdentity: successor, renewTime: microTime(this.options.wallMs()) };
      await this.write(found, successor === '' ? { ...spec, leaseDurationSeconds: 1 } : spec);
    }
    this.successor = undefined;
  }

  /**
   * Creates or updates the lease. Rejects with KubeError if another process has written or created it since it was
   * read.
   */
  private async write(found: KubeLease | undefined, spec: KubeLease['spec']): Promise<KubeLease> {
    const { api, lease } = this.options;
    const stored =
      found === undefined
        ? await api.create(LEASES, {
            apiVersion: apiVersionOf(LEASES),
            kind: 'Lease',
            metadata: { ...lease, labels: OPERATOR_LABELS },
            spec,
          })
        : await api.patch(LEASES, lease, [
            { op: 'replace', path: '/metadata/resourceVersion', value: found.metadata.resourceVersion },
            { op: 'replace', path: '/spec', value: spec },
          ]);
    this.observe(stored);
    return stored;
  }

  private pause(): Promise<void> {
    const { clock, random } = this.options;
    const { retryMs } = LEADER_TIMES;
    if (this.stopped) return Promise.resolve();
    const factor = this.leadingTerm === undefined ? 1 + random() * JITTER : 1;
    return new Promise((resolve) => {
      this.wake = resolve;
      clock.after(retryMs * factor, resolve);
    });
  }
}
