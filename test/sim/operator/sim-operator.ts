import type { ControlState } from '../../../src/schema/reports/control.ts';
import { stateDigest } from '../../../src/reconcile/digest.ts';
import type { Observed } from '../../../src/reconcile/views/observed.ts';
import { plan } from '../../../src/reconcile/plan.ts';
import type { Step } from '../../../src/reconcile/step.ts';
import { EPOCH_MS } from './wall-time.ts';
import type { SimCluster } from './sim-cluster.ts';
import { SimWitness, type WriteOutcome } from './sim-witness.ts';

const PLAN_EVERY_MS: [number, number] = [150, 300];
const RENEW_EVERY_MS = 500;
/** Both are shorter than Kubernetes' 10 s and 15 s, but in the same order. */
const RENEW_DEADLINE_MS = 2000;
const LEASE_MS = 3000;
const WITNESS = 'operator.cluster';

/** A simulated operator process. It leads while it holds the Lease, and can crash between any two steps. */
export class SimOperator {
  readonly name: string;
  /** Whether it does not reach the API. */
  cutOff = false;
  /** Probability that a request fails. */
  faults = 0;
  /** Probability of a crash before each step. */
  crashRate = 0;
  readonly #cluster: SimCluster;
  #alive = true;
  #leading = false;
  #term = 0;
  #renewedAtMs = -Infinity;
  #revision = 0;
  #seen: Observed | undefined;
  #lastRenewal = { renewedAtMs: -Infinity, sinceMs: 0 };
  readonly #sent = new Map<string, string>();
  #witness: SimWitness | undefined;

  constructor(cluster: SimCluster, name: string) {
    this.#cluster = cluster;
    this.name = name;
    this.#lastRenewal.sinceMs = cluster.world.nowMs;
    this.#elect();
    this.#reconcile();
  }

  get alive(): boolean {
    return this.#alive;
  }

  /** Whether it considers itself the leader. */
  get leading(): boolean {
    return this.#alive && this.#leading;
  }

  get witness(): SimWitness | undefined {
    return this.#witness;
  }

  kill(): void {
    this.#alive = false;
    this.#witness?.close();
  }

  get #nowMs(): number {
    return this.#cluster.world.nowMs;
  }

  /** Address of its voter, and source of its requests. */
  get address(): string {
    return `${this.name}:7946`;
  }

  /** A voter answers only while its operator renews the Lease in time (protocol §7). */
  #mayAnswer(): boolean {
    return this.#leading && this.#nowMs < this.#renewedAtMs + RENEW_DEADLINE_MS;
  }

  #elect(): void {
    if (!this.#alive) return;
    if (!this.cutOff) this.#renew();
    // An operator that cannot renew its Lease in time exits.
    if (this.#leading && this.#nowMs >= this.#renewedAtMs + RENEW_DEADLINE_MS) {
      this.kill();
      return;
    }
    this.#witness?.update();
    this.#cluster.world.network.after(RENEW_EVERY_MS, () => {
      this.#elect();
    });
  }

  #renew(): void {
    const { objects } = this.#cluster;
    const { holder, renewedAtMs, transitions } = objects.lease;
    if (holder === this.name) {
      objects.lease = { ...objects.lease, renewedAtMs: this.#nowMs };
      this.#renewedAtMs = this.#nowMs;
      return;
    }
    if (renewedAtMs !== this.#lastRenewal.renewedAtMs)
      this.#lastRenewal = { renewedAtMs, sinceMs: this.#nowMs };
    if (holder !== '' && this.#nowMs - this.#lastRenewal.sinceMs < LEASE_MS) return;
    objects.lease = { holder: this.name, renewedAtMs: this.#nowMs, transitions: transitions + 1 };
    this.#renewedAtMs = this.#nowMs;
    this.#lead(transitions + 1);
  }

  #lead(term: number): void {
    this.#leading = true;
    this.#term = term;
    this.#revision = 0;
    this.#sent.clear();
    this.#seen = undefined;
  }

  #reconcile(): void {
    if (!this.#alive) return;
    if (this.#leading) this.#work();
    this.#cluster.world.network.after(this.#cluster.world.network.between(PLAN_EVERY_MS), () => {
      this.#reconcile();
    });
  }

  #work(): void {
    if (this.#seen === undefined || !this.#isFaulty()) this.#observe();
    if (this.#seen === undefined) return;
    this.#updateWitness();
    for (const step of plan(this.#seen, EPOCH_MS + this.#nowMs).steps) {
      if (this.#cluster.world.random() < this.crashRate) {
        this.kill();
        return;
      }
      if (!this.#perform(step)) return;
    }
  }

  /** Reads objects and pods. Without the API, it continues with the last state. */
  #observe(): void {
    const operator = {
      namespace: 'rehome-system',
      controlKeys: [],
      member: WITNESS,
      mesh: this.address,
      term: this.#term,
      vote: this.#witness?.vote,
    };
    const pods = this.#cluster.observedPods((uid) => this.#sent.get(uid) ?? '');
    if (!this.cutOff) this.#seen = { ...this.#cluster.observedObjects(), pods, operator };
    else if (this.#seen !== undefined) this.#seen = { ...this.#seen, operator };
  }

  /** Runs a voter while the roster contains the operator. */
  #updateWitness(): void {
    const { status } = this.#seen?.cluster ?? {};
    const roster = status?.roster;
    const isMember = roster?.members.some(({ pod }) => pod === WITNESS) === true;
    if (!isMember) {
      this.#witness?.close();
      return;
    }
    this.#witness ??= new SimWitness(
      {
        world: this.#cluster.world,
        objects: this.#cluster.objects,
        outcome: () => this.#outcome(),
        mayAnswer: () => this.#mayAnswer(),
      },
      { address: this.address, pod: WITNESS },
    );
    if (!this.#witness.isOpen && this.#mayAnswer() && !this.cutOff) this.#witness.open();
    this.#witness.configure(this.#cluster.peers(), {
      number: roster.number,
      resets: roster.resets,
      members: roster.members.map(({ pod, role }) => ({ pod, role })),
      floor: new Map(Object.entries(roster.floor)),
    });
  }

  #isFaulty(): boolean {
    return this.#cluster.world.random() < this.faults;
  }

  #outcome(): WriteOutcome {
    if (this.cutOff) return 'failed';
    if (!this.#isFaulty()) return 'succeeded';
    return this.#cluster.world.random() < 0.5 ? 'failed' : 'unanswered';
  }

  /** Performs a step; false if the rest of the plan must wait. */
  #perform(step: Step): boolean {
    if (step.type === 'sendState') {
      this.#send(step);
      return true;
    }
    const outcome = this.#outcome();
    if (outcome === 'failed') return false;
    return this.#cluster.perform(step) && outcome === 'succeeded';
  }

  #send({ pod, uid, state }: Extract<Step, { type: 'sendState' }>): void {
    const to = this.#cluster.pod(pod, uid);
    if (to === undefined || this.#isFaulty() || !this.#cluster.world.network.reaches(this.address, to.member))
      return;
    const revised: ControlState = { ...state, term: this.#term, revision: ++this.#revision };
    if (to.receive(revised)) this.#sent.set(uid, stateDigest(state));
  }
}
