import type { PodStatus } from '../../src/schema/reports/pod-report.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause, until } from '../../workbench/until.ts';

const FORGOTTEN_WITHIN_MS = 60_000;
/** A pod that has just started also has timers that run once. */
const IDLE_READINGS = 5;
const READING_INTERVAL_MS = 50;

/** Checks that pods keep nothing of calls that have ended. */
export class LeakCheck {
  /** Number of timers of an idle pod. */
  readonly #ownTimers: ReadonlyMap<StaticPod, number>;

  private constructor(ownTimers: ReadonlyMap<StaticPod, number>) {
    this.#ownTimers = ownTimers;
  }

  /** Reads the state of the pods before their first call. */
  static async begin(pods: readonly StaticPod[]): Promise<LeakCheck> {
    const idle = new Map<StaticPod, number>();
    for (let reading = 0; reading < IDLE_READINGS; reading++) {
      await pause(READING_INTERVAL_MS);
      for (const pod of pods) {
        const timers = (await pod.status())?.timers ?? 0;
        idle.set(pod, Math.min(timers, idle.get(pod) ?? timers));
      }
    }
    return new LeakCheck(idle);
  }

  /** Waits until the pods have no dialog, copy, transaction, held message, or more than `timers` timers left; throws with a list if some remain. */
  async passed(pods: readonly StaticPod[], { timers = 0 } = {}): Promise<void> {
    let left: string[] = [];
    const nothing = async (): Promise<boolean> => {
      const found = await Promise.all(
        pods.map(async (pod) => this.#leftOvers(pod, await pod.status(), timers)),
      );
      left = found.flat();
      return left.length === 0;
    };
    await until(nothing, FORGOTTEN_WITHIN_MS, 'the pods to forget their calls').catch((error: unknown) => {
      throw new Error(`left over: ${left.join(', ')}`, { cause: error });
    });
  }

  #leftOvers(pod: StaticPod, status: PodStatus | undefined, timers: number): string[] {
    if (status === undefined) return [`${pod.name} says nothing`];
    const copies = status.shards.filter((shard) => shard.copies > 0);
    const counts: [what: string, count: number][] = [
      ['early dialogs', status.dialogs.early],
      ['confirmed dialogs', status.dialogs.confirmed],
      ['transactions', status.transactions],
      ['timers', status.timers - (this.#ownTimers.get(pod) ?? 0) - timers],
      ['held messages', status.heldMessages],
      ...copies.map((shard): [string, number] => [
        `copies in ${shard.shard} (${shard.role}, ${shard.owner} owns it)`,
        shard.copies,
      ]),
    ];
    return counts
      .filter(([, count]) => count > 0)
      .map(([what, count]) => `${pod.name}: ${String(count)} ${what}`);
  }
}
