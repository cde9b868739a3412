import { useCallFile } from './call-file.ts';
import { World, type WorldOptions } from './world.ts';

/** A cluster whose pods save their copies to simulated disks, in the real format. */
export class SavingWorld extends World {
  /** The call file of each pod, in pieces. */
  readonly files: Map<string, Uint8Array[]> = new Map<string, Uint8Array[]>();

  /** Starts all pods, and waits until A acts for shard T and its standbys are in sync. */
  static settled(options: WorldOptions, seed = 1): SavingWorld {
    const world = new SavingWorld(seed, { preferred: new Map([['T', 'A']]), ...options });
    world.start(...world.nodes.keys());
    world.actsWithin(10_000, 'A');
    world.run(1500);
    return world;
  }

  /** Starts pods, each with what its last process has saved. */
  start(...pods: string[]): void {
    for (const pod of pods) {
      const node = this.node(pod);
      node.start();
      this.files.set(pod, useCallFile(node, this.network, this.files.get(pod)).pieces);
    }
  }

  /** Kills pods at one moment; by default all. */
  crash(pods: Iterable<string> = this.nodes.keys()): void {
    for (const pod of pods) this.node(pod).crash();
  }

  /** The sorted keys that the acting owner has; undefined if there is none. */
  live(shard = 'T'): string[] | undefined {
    const actor = this.actor(shard);
    return actor === undefined ? undefined : [...(this.node(actor).records.get(shard)?.keys() ?? [])].sort();
  }

  /** Every key that the program of a pod was given since that time. */
  given(sinceMs: number): string[] {
    const keys = this.log.flatMap(({ atMs, effect }) => {
      if (atMs < sinceMs) return [];
      if (effect.kind === 'takenOver') return effect.records.map(({ key }) => key);
      return effect.kind === 'merged' && !effect.ended ? [effect.key] : [];
    });
    return [...new Set(keys)].sort();
  }
}
