import { setTimeout } from 'node:timers/promises';
import { BackOff } from '../../common/back-off.ts';
import type { VoterReport } from '../../reconcile/views/roster-view.ts';
import type { ControlPeer, ControlRoster, ControlShard } from '../../schema/reports/control.ts';
import type { MeshKey, ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { Logger } from '../../runtime/logger.ts';

/** Pause after a conflict with the votes of another operator. */
const REOPEN_PAUSE_MS = 500;
/** Maximum pause between two attempts to open. */
const LONGEST_PAUSE_MS = 10_000;

/** The part of a mesh node that a witness uses. */
export interface WitnessNode {
  start(): Promise<void>;
  stop(): Promise<void>;
  adoptRoster(roster: ControlRoster): void;
  /** Replaces the mesh keys. Existing connections are kept. */
  setKeys(keys: readonly MeshKey[]): void;
  setPeers(peers: readonly ControlPeer[]): void;
  setShards(shards: readonly ControlShard[]): void;
  /** Number of the roster in force, and per shard the highest epoch that the operator voted for or may not vote for. */
  vote(): VoterReport;
}

/** What the operator needs to know to vote in a cluster. */
export interface WitnessState {
  roster: ControlRoster;
  peers: ControlPeer[];
  shards: ControlShard[];
  keys: readonly MeshKey[];
  /** A change of these settings reopens the mesh node. */
  failover: ProxyConfig['failover'];
}

export interface WitnessParts {
  /** Opens a node with all stored votes. `onConflict` is called when they must be read again. */
  readonly open: (state: WitnessState, onConflict: () => void) => Promise<WitnessNode>;
  /** Called when the vote becomes available or unavailable. */
  readonly onChange: () => void;
  /** Returns numbers in [0, 1). */
  readonly random: () => number;
  readonly log: Logger;
}

/** The operator as the third voter of a cluster. It is opened again whenever its stored votes or its settings have changed. */
export class Witness {
  readonly #parts: WitnessParts;
  readonly #backOff: BackOff;
  #desired: WitnessState | undefined;
  #open: { node: WitnessNode; settings: string } | undefined;
  #isStale = false;
  #isSettling = false;
  #settled: Promise<void> = Promise.resolve();
  /** Aborted when the witness is not needed, which ends pauses. */
  #stopped = new AbortController();

  constructor(parts: WitnessParts) {
    this.#parts = parts;
    this.#backOff = new BackOff(parts.random);
  }

  get vote(): VoterReport | undefined {
    return this.#open?.node.vote();
  }

  /** Replaces the state; undefined ends the membership. */
  setState(desired: WitnessState | undefined): void {
    this.#desired = desired;
    if (desired === undefined) this.#stopped.abort();
    else if (this.#stopped.signal.aborted) this.#stopped = new AbortController();
    if (this.#open !== undefined && desired !== undefined && !this.#mustReopen(desired))
      applyState(this.#open.node, desired);
    else this.#settle();
  }

  /** Resolves when the witness has left the mesh. */
  async stop(): Promise<void> {
    this.setState(undefined);
    await this.#settled;
  }

  #settle(): void {
    if (this.#isSettling) return;
    this.#isSettling = true;
    this.#settled = this.#converge();
  }

  async #converge(): Promise<void> {
    while (this.#desired !== undefined || this.#open !== undefined) {
      const desired = this.#desired;
      if (this.#open !== undefined && (desired === undefined || this.#mustReopen(desired)))
        await this.#leave();
      else if (this.#open === undefined && desired !== undefined) await this.#join(desired);
      else break;
    }
    this.#isSettling = false;
  }

  async #join(desired: WitnessState): Promise<void> {
    const { onChange, log } = this.#parts;
    try {
      this.#isStale = false;
      const node = await this.#openNode(desired);
      this.#open = { node, settings: JSON.stringify(desired.failover) };
      this.#backOff.reset();
      applyState(node, this.#desired ?? desired);
      onChange();
    } catch (error) {
      log.warn('joining the mesh as a voter failed; retrying', { code: 'VOTE_OPEN', error: String(error) });
      await this.#pause(this.#backOff.next(LONGEST_PAUSE_MS));
    }
  }

  /** Opens and starts a node; if that fails, nothing stays open. */
  async #openNode(desired: WitnessState): Promise<WitnessNode> {
    const node = await this.#parts.open(desired, () => {
      this.#isStale = true;
      this.#settle();
    });
    try {
      await node.start();
      return node;
    } catch (error) {
      await node.stop();
      throw error;
    }
  }

  async #leave(): Promise<void> {
    const node = this.#open?.node;
    this.#open = undefined;
    this.#parts.onChange();
    await node?.stop();
    if (this.#isStale) await this.#pause(REOPEN_PAUSE_MS);
  }

  async #pause(ms: number): Promise<void> {
    const { signal } = this.#stopped;
    await setTimeout(ms, undefined, { ref: false, signal }).catch(() => undefined);
  }

  #mustReopen(desired: WitnessState): boolean {
    return this.#isStale || JSON.stringify(desired.failover) !== this.#open?.settings;
  }
}

function applyState(node: WitnessNode, { roster, peers, shards, keys }: WitnessState): void {
  node.setKeys(keys);
  node.setPeers(peers);
  node.setShards(shards);
  node.adoptRoster(roster);
}
