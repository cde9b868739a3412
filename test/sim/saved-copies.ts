import { BlockReader, encodeBlock, HEADER, markerOf } from '../../src/mesh/node/call-file-format.ts';
import type { Mesh, SavedPart } from '../../src/mesh/protocol/index.ts';
import { World, type WorldOptions } from './world.ts';

const SAVE_MS = 500;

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
      if (node.mesh === undefined) continue;
      this.#restore(pod, node.mesh);
      this.#save(pod, node.mesh);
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

  #restore(pod: string, mesh: Mesh): void {
    const restore = mesh.restore();
    let savedAtMs = 0;
    const reader = new BlockReader(markerOf(mesh.voterId), ({ parts, wallMs }) => {
      savedAtMs = wallMs;
      for (const part of parts) restore.add(part);
    });
    for (const piece of this.files.get(pod) ?? []) reader.feed(piece);
    restore.finish(this.nowMs - savedAtMs);
  }

  #save(pod: string, mesh: Mesh): void {
    const { journal } = mesh;
    const file: Uint8Array[] = [HEADER];
    const append = (parts: SavedPart[]): void => {
      file.push(encodeBlock({ wallMs: Math.floor(this.nowMs), parts }, markerOf(mesh.voterId)));
    };
    journal.start(() => {
      this.network.events.put(this.nowMs + SAVE_MS, () => {
        while (this.node(pod).mesh === mesh && journal.hasChanges) append(journal.takeChanges());
      });
    });
    for (const parts of journal.snapshot()) append(parts);
    this.files.set(pod, file);
  }
}
