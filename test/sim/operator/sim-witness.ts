import { decodeVoterFile } from '../../../src/mesh/protocol/index.ts';
import type { PeerConfig, RosterConfig } from '../../../src/mesh/protocol/index.ts';
import type { SimNode } from '../node.ts';
import type { World } from '../world.ts';
import type { SimObjects } from '../../unit/reconcile/sim-objects.ts';

const ANSWER_MS: [number, number] = [2, 30];
const RETRY_MS = 300;

/** Outcome of a write: it succeeds, fails, or succeeds with its response lost. */
export type WriteOutcome = 'succeeded' | 'failed' | 'unanswered';

/** The operator's voter. It stores its state in an API object by compare-and-swap. */
export class SimWitness {
  readonly node: SimNode;
  readonly #world: World;
  readonly #objects: SimObjects;
  readonly #outcome: () => WriteOutcome;
  readonly #mayAnswer: () => boolean;
  /** Version of the object that this process has read or written last. */
  #version = 0;
  /** Whether a write is in progress. Only the newest state waits for it. */
  #writing = false;
  #waiting: { bytes: Uint8Array; saved: () => void } | undefined;
  #open = false;

  constructor(
    parts: { world: World; objects: SimObjects; outcome: () => WriteOutcome; mayAnswer: () => boolean },
    place: { address: string; pod: string },
  ) {
    this.#world = parts.world;
    this.#objects = parts.objects;
    this.#outcome = parts.outcome;
    this.#mayAnswer = parts.mayAnswer;
    this.node = parts.world.add(
      place.address,
      {
        roster: { number: 0, members: [] },
        shards: [],
        replicationFactor: 2,
        suspectAfterMs: 1000,
        protectTimeoutMs: 50,
      },
      {
        pod: place.pod,
        role: 'witness',
        store: (bytes, saved) => {
          this.#waiting = { bytes, saved };
          this.#next();
        },
      },
    );
  }

  /** Starts the voter with the stored state. */
  open(): void {
    const { bytes, version } = this.#objects.vote;
    this.#version = version;
    this.node.disk = bytes;
    this.#open = true;
    this.#writing = false;
    this.#waiting = undefined;
    this.node.start();
  }

  /** Stops the voter. */
  close(): void {
    this.#open = false;
    this.node.crash(true);
  }

  get isOpen(): boolean {
    return this.#open;
  }

  /** Pauses the voter while its operator has no right to vote, and restarts it afterwards. */
  update(): void {
    if (this.#open && !this.#mayAnswer()) this.node.pause();
    else if (this.#open && this.node.paused) {
      this.close();
      this.open();
    }
  }

  /** Sets peers and roster. */
  configure(peers: readonly PeerConfig[], roster: RosterConfig | undefined): void {
    if (this.node.running)
      this.node.call((mesh, nowMs) => {
        mesh.setPeers(peers, nowMs);
        if (roster !== undefined) mesh.adoptRoster(roster, nowMs);
      });
  }

  /** Its roster number and grants. */
  get vote(): { rosterNumber: number; granted: Record<string, number> } | undefined {
    const report = this.node.running ? this.node.mesh?.report(this.node.clockMs) : undefined;
    return report && { rosterNumber: report.roster.number, granted: Object.fromEntries(report.granted) };
  }

  #next(): void {
    if (this.#writing || this.#waiting === undefined) return;
    const { bytes, saved } = this.#waiting;
    this.#waiting = undefined;
    this.#writing = true;
    this.#write(bytes, this.node.process, () => {
      this.#writing = false;
      saved();
      this.#next();
    });
  }

  #write(bytes: Uint8Array, process: number, saved: () => void): void {
    this.#world.network.after(this.#world.network.between(ANSWER_MS), () => {
      if (this.node.process !== process || !this.#open) return;
      const outcome = this.#mayAnswer() ? this.#outcome() : 'failed';
      if (outcome !== 'failed' && !this.#swap(bytes)) {
        // Another operator has voted, so this one has to read the state again.
        this.close();
        this.open();
        return;
      }
      if (outcome === 'succeeded') saved();
      else this.#verify(bytes, process, saved);
    });
  }

  /** After a lost response, reads the object to find out whether the write succeeded. */
  #verify(bytes: Uint8Array, process: number, saved: () => void): void {
    this.#world.network.after(RETRY_MS, () => {
      if (this.node.process !== process) return;
      if (this.#objects.vote.bytes === bytes && this.#mayAnswer()) saved();
      else this.#write(bytes, process, saved);
    });
  }

  #swap(bytes: Uint8Array): boolean {
    const { vote } = this.#objects;
    if (vote.bytes === bytes) return true;
    if (vote.version !== this.#version) return false;
    checkGrants(vote.bytes, bytes);
    this.#version++;
    this.#objects.vote = { bytes, version: this.#version };
    return true;
  }
}

/** Grants must never decrease. */
function checkGrants(before: Uint8Array | undefined, after: Uint8Array): void {
  const next = new Map(decodeVoterFile(after)?.grants.map(({ shard, epoch }) => [shard, epoch]));
  for (const { shard, epoch } of (before && decodeVoterFile(before)?.grants) ?? [])
    if ((next.get(shard) ?? 0) < epoch)
      throw new Error(`the grant for ${shard} decreased from ${String(epoch)}`);
}
