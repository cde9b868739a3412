import type { MeshCore } from './core.ts';
import type { Owner } from './owner.ts';
import type { ShardState } from './shard-state.ts';
import { encodeVoterFile, type StoredRoster, type VoterState } from './voter-file.ts';

/** A voter id has five groups of five random digits in base 36. */
const VOTER_ID_GROUPS = 5;

/** What this voter must not forget (protocol §1). It is on disk before any message that relies on it is sent. */
export class VoterMemory {
  readonly voterId: string;
  /** Whether there was no voter file at the start, so that this is a new voter. */
  readonly fresh: boolean;
  readonly #core: MeshCore;
  readonly #grants = new Map<string, Owner>();
  readonly #floor = new Map<string, number>();
  #dirty: boolean;
  /** Token of the latest `save` effect. */
  #token = 0;
  #savedToken = 0;
  #savedAtMs = -Infinity;
  /** Callbacks that wait for the next save. */
  #waiting: (() => void)[] = [];
  /** Callbacks that wait for a save in progress. */
  #writing: { token: number; callbacks: (() => void)[] }[] = [];

  constructor(core: MeshCore, stored: VoterState | undefined) {
    this.#core = core;
    this.fresh = stored === undefined;
    this.#dirty = stored === undefined;
    this.voterId = stored?.voterId ?? newVoterId(core.random);
    for (const { shard, ...owner } of stored?.grants ?? []) this.#grants.set(shard, owner);
    for (const { shard, epoch } of stored?.floor ?? []) this.#floor.set(shard, epoch);
  }

  /** Since when everything is on disk; Infinity while something is not. */
  get savedAtMs(): number {
    return this.#dirty || this.#savedToken < this.#token ? Infinity : this.#savedAtMs;
  }

  /** The highest grant for a shard. */
  granted(shard: string): Owner | undefined {
    return this.#grants.get(shard);
  }

  /** Whether this voter's highest grant for a shard is that epoch, to its own process. */
  isOwnGrant(shard: string, epoch: number): boolean {
    const granted = this.#grants.get(shard);
    return granted?.epoch === epoch && granted.pod === this.#core.pod && granted.boot === this.#core.boot;
  }

  /** The epoch up to which nothing may be granted for a shard. */
  floor(shard: string): number {
    return this.#floor.get(shard) ?? 0;
  }

  /** For each shard, or only for this one, the highest epoch that was granted or is ruled out by the floor. */
  highest(only?: string): Map<string, number> {
    const highest = new Map<string, number>();
    for (const shard of only === undefined ? [...this.#floor.keys(), ...this.#grants.keys()] : [only])
      highest.set(shard, Math.max(this.granted(shard)?.epoch ?? 0, this.floor(shard)));
    return highest;
  }

  /** Rules out grants up to these epochs. */
  raiseFloor(floor: Iterable<readonly [string, number]>): void {
    for (const [shard, epoch] of floor) {
      if (epoch <= this.floor(shard)) continue;
      this.#floor.set(shard, epoch);
      this.#dirty = true;
    }
  }

  /** Records a grant that the caller has found valid. */
  grant(state: ShardState, owner: Owner): void {
    state.grantedAtMs = this.#core.nowMs;
    const held = this.#grants.get(state.shard);
    if (held?.epoch === owner.epoch) return;
    this.#grants.set(state.shard, owner);
    this.#dirty = true;
  }

  /** Marks the roster in the file as changed. */
  touch(): void {
    this.#dirty = true;
  }

  /** Calls back once everything so far is on disk, which may be at once. */
  whenSaved(callback: () => void): void {
    if (this.#dirty) this.#waiting.push(callback);
    else if (this.#savedToken < this.#token)
      this.#writing.push({ token: this.#token, callbacks: [callback] });
    else callback();
  }

  /** Emits a `save` effect if something has changed. The file has all shards, so it is not encoded while an older one is being written. */
  flush(roster: StoredRoster): void {
    if (!this.#dirty || this.#savedToken < this.#token) return;
    this.#dirty = false;
    this.#token++;
    this.#writing.push({ token: this.#token, callbacks: this.#waiting });
    this.#waiting = [];
    const bytes = encodeVoterFile({
      voterId: this.voterId,
      roster,
      grants: [...this.#grants].map(([shard, owner]) => ({ shard, ...owner })),
      floor: [...this.#floor].map(([shard, epoch]) => ({ shard, epoch })),
    });
    this.#core.emit({ kind: 'save', token: this.#token, bytes });
  }

  /** The file with that token, or a later one, is on disk. */
  saved(token: number): void {
    this.#savedToken = Math.max(this.#savedToken, Math.min(token, this.#token));
    this.#savedAtMs = this.#core.nowMs;
    const done = this.#writing.filter((entry) => entry.token <= this.#savedToken);
    this.#writing = this.#writing.filter((entry) => entry.token > this.#savedToken);
    for (const { callbacks } of done) for (const callback of callbacks) callback();
  }
}

function newVoterId(random: () => number): string {
  let id = '';
  for (let group = 0; group < VOTER_ID_GROUPS; group++)
    id += Math.floor(random() * 36 ** 5)
      .toString(36)
      .padStart(5, '0');
  return id;
}
