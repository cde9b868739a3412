import type { PodStatus } from '../../src/schema/reports/pod-report.ts';
import type { DemoScreen } from './demo-screen.ts';
import type { StaticPod } from '../static/static-pod.ts';
import { pause } from '../until.ts';
import { wallClockMs } from '../wall-clock.ts';

const POLL_MS = 20;

/** Polls the survivors of a failure and shows when they detect it and take over shards. */
export class FailoverWatch {
  readonly #screen: DemoScreen;
  readonly #victim: StaticPod;
  readonly #survivors: readonly StaticPod[];
  /** Shards of the victim that have no new owner yet. */
  readonly #orphans: Set<string>;
  readonly #detected = new Set<string>();

  private constructor(
    screen: DemoScreen,
    victim: StaticPod,
    roles: { survivors: readonly StaticPod[]; shards: string[] },
  ) {
    this.#screen = screen;
    this.#victim = victim;
    this.#survivors = roles.survivors;
    this.#orphans = new Set(roles.shards);
  }

  /** Shows the owner of each shard before the failure. */
  static async begin(
    screen: DemoScreen,
    victim: StaticPod,
    survivors: readonly StaticPod[],
  ): Promise<FailoverWatch> {
    const pods = [victim, ...survivors];
    const owned = await Promise.all(pods.map(async (pod) => shardsOf(await pod.status(), pod.name)));
    pods.forEach((pod, index) => {
      screen.event(wallClockMs(), `${pod.name} owns ${(owned[index] ?? []).join(' ')}`, 'dim');
    });
    return new FailoverWatch(screen, victim, { survivors, shards: owned[0] ?? [] });
  }

  /** Polls while `running` returns true. */
  async follow(running: () => boolean): Promise<void> {
    while (running()) {
      const reports = await Promise.all(this.#survivors.map((pod) => pod.status()));
      const atMs = wallClockMs();
      this.#survivors.forEach((pod, index) => {
        const status = reports[index];
        if (status !== undefined) this.#compare(pod, status, atMs);
      });
      await pause(POLL_MS);
    }
  }

  #compare(pod: StaticPod, status: PodStatus, atMs: number): void {
    const dead = status.members.some((member) => member.pod === this.#victim.name && !member.alive);
    if (dead && !this.#detected.has(pod.name)) {
      this.#detected.add(pod.name);
      this.#screen.event(atMs, `${pod.name} detected that ${this.#victim.name} is dead`);
    }
    const taken = shardsOf(status, pod.name).filter((shard) => this.#orphans.delete(shard));
    if (taken.length > 0) this.#screen.event(atMs, `${pod.name} now owns ${taken.join(' ')}`, 'good');
  }
}

/** Shards that a pod reports as its own. */
function shardsOf(status: PodStatus | undefined, pod: string): string[] {
  return (status?.shards ?? []).filter((shard) => shard.owner === pod).map((shard) => shard.shard);
}
