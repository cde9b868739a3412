import type { MeshEffect } from './effects.ts';
import { Mesh } from './mesh.ts';

const PODS: readonly string[] = ['a', 'b', 'c'];
/** The pod that owns the records, and dies. */
const VICTIM = 'a';
/** One for each survivor. */
const SHARDS: readonly string[] = ['x', 'y'];
/** Records and tombstones that each shard gets in a step. A real shard also has far more tombstones than records. */
const RECORDS_PER_STEP = 5;
const ENDS_PER_STEP = 200;
const RECORD = new Uint8Array(600);
/** Virtual time of a tick, in ms. It has a fraction, as real times do, because V8 compiles other code for integers. */
const TICK_MS = 60.1;
/** Steps until the shards have an owner and a standby, and the ticks in each of them. Most of these ticks do little. */
const START_STEPS = 4;
const TICKS_PER_START_STEP = 10;
/** Number of steps in which records are added; as many follow the death of the owner. */
const PHASE_STEPS = 8;
/** Messages take no time, so a tick is limited to this many exchanges. */
const MAX_ROUNDS = 20;

/**
 * A failover among three meshes in memory, with virtual time and made-up records. Its only effect is that V8 compiles this code, and knows
 * the cases that occur in it. Otherwise, V8 would discard much of the mesh's compiled code when a real pod dies.
 */
export class Rehearsal {
  readonly #random: () => number;
  readonly #meshes = new Map<string, Mesh>();
  #nowMs = TICK_MS;
  #keys = 0;
  /** Records that the survivors have taken over. */
  #takenOver = 0;

  /** `random` returns numbers in [0, 1). */
  constructor(random: () => number) {
    this.#random = random;
  }

  /** Runs the failover in short steps; returns the number of records that were taken over. */
  *run(): Generator<undefined, number> {
    for (const pod of PODS) this.#meshes.set(pod, this.#newMesh(pod));
    for (const [pod, mesh] of this.#meshes)
      for (const peer of PODS) if (peer !== pod) mesh.streamOpened(peer, this.#nowMs);
    yield* this.#wait(START_STEPS, TICKS_PER_START_STEP);
    for (let step = 0; step < PHASE_STEPS; step++) {
      this.#fillShards();
      yield* this.#wait(1);
    }
    this.#meshes.delete(VICTIM);
    for (const mesh of this.#meshes.values()) {
      mesh.streamClosed(VICTIM, 'remote', this.#nowMs);
      mesh.connectRefused(VICTIM, this.#nowMs);
    }
    yield* this.#wait(PHASE_STEPS);
    return this.#takenOver;
  }

  #newMesh(pod: string): Mesh {
    const options = {
      self: { pod, bootId: pod },
      roster: {
        number: 1,
        resets: 0,
        members: PODS.map((pod) => ({ pod, role: 'proxy' as const, mesh: pod })),
      },
      shards: SHARDS,
      preferred: new Map(SHARDS.map((shard) => [shard, VICTIM])),
      source: { read: () => RECORD },
      replicationFactor: 1,
      protectTimeoutMs: 50,
    };
    return new Mesh(options, undefined, this.#nowMs, this.#random);
  }

  #fillShards(): void {
    const mesh = this.#meshes.get(VICTIM);
    const newKey = (): string => String(this.#keys++);
    for (const shard of SHARDS) {
      for (let left = RECORDS_PER_STEP; left > 0; left--)
        mesh?.put({ shard, key: newKey(), version: 1, prompt: true }, this.#nowMs);
      for (let left = ENDS_PER_STEP; left > 0; left--) mesh?.end(shard, newKey(), this.#nowMs);
    }
  }

  *#wait(steps: number, ticksPerStep = 1): Generator<undefined> {
    for (let tick = 1; tick <= steps * ticksPerStep; tick++) {
      this.#nowMs += TICK_MS;
      for (const mesh of this.#meshes.values()) mesh.tick(this.#nowMs);
      for (let round = 0; round < MAX_ROUNDS; round++) if (this.#performAll() === 0) break;
      if (tick % ticksPerStep === 0) yield undefined;
    }
  }

  /** Returns the number of effects. */
  #performAll(): number {
    let count = 0;
    for (const [pod, mesh] of this.#meshes)
      for (const effect of mesh.takeEffects()) {
        this.#perform(pod, mesh, effect);
        count++;
      }
    return count;
  }

  /** Bytes arrive as a Buffer, as they do from a socket. */
  #perform(pod: string, mesh: Mesh, effect: MeshEffect): void {
    const nowMs = this.#nowMs;
    switch (effect.kind) {
      case 'probe':
        this.#meshes.get(effect.to)?.receiveProbe(pod, Buffer.from(effect.bytes), nowMs);
        return;
      case 'frame':
        this.#meshes.get(effect.to)?.receiveFrames(pod, Buffer.from(effect.bytes), nowMs);
        return;
      case 'save':
        mesh.saved(effect.token, nowMs);
        return;
      case 'takenOver':
        // Half of the records reach the new standby unchanged, like calls that wait for their turn.
        for (const { key, version } of effect.records.slice(effect.records.length / 2))
          if (mesh.mayAct(effect.shard, nowMs))
            mesh.put({ shard: effect.shard, key, version: version + 1, prompt: false }, nowMs);
        this.#takenOver += effect.records.length;
        return;
      default:
    }
  }
}
