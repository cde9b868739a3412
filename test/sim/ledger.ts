import type { Owner } from '../../src/mesh/protocol/index.ts';
import type { SimNode } from './node.ts';

interface Entry {
  shard: string;
  key: string;
  epoch: number;
  version: number;
  sequence: number;
  end: boolean;
}

/** A record that a standby has acknowledged. It must survive as long as one of these processes does. */
export interface Protected {
  shard: string;
  key: string;
  epoch: number;
  version: number;
  holders: Map<string, number>;
}

/** Keeps track of what the protocol has guaranteed, independently of the meshes under test. */
export class Ledger {
  readonly #owners = new Map<string, Owner>();
  readonly #pending = new Map<string, Entry[]>();
  readonly protected: Map<string, Protected> = new Map<string, Protected>();
  /** Records whose end was requested: they may exist or not. */
  readonly #ended = new Set<string>();
  /** Ends that a standby has acknowledged. They must last as long as one of these processes does. */
  readonly #protectedEnds = new Map<string, Map<string, number>>();

  /** Records an owner; throws if the epoch already has another one. */
  owner(shard: string, owner: Owner): void {
    const key = `${shard} ${String(owner.epoch)}`;
    const known = this.#owners.get(key);
    if (known !== undefined && (known.pod !== owner.pod || known.boot !== owner.boot))
      throw new Error(
        `epoch ${String(owner.epoch)} of ${shard} has two owners: ${known.boot} and ${owner.boot}`,
      );
    this.#owners.set(key, owner);
  }

  /** The owner of a shard in an epoch. */
  ownerOf(shard: string, epoch: number): Owner | undefined {
    return this.#owners.get(`${shard} ${String(epoch)}`);
  }

  /** Records a change that is not acknowledged yet. */
  put(node: SimNode, entry: Entry): void {
    if (entry.end) this.#ended.add(`${entry.shard} ${entry.key}`);
    const list = this.#pending.get(node.boot) ?? [];
    list.push(entry);
    this.#pending.set(node.boot, list);
  }

  /** Protects the changes that a standby has acknowledged. */
  acknowledged(node: SimNode, effect: { shard: string; sequence: number }, by: SimNode): void {
    const { shard, sequence } = effect;
    const list = this.#pending.get(node.boot) ?? [];
    const done = list.filter((entry) => entry.shard === shard && entry.sequence <= sequence);
    this.#pending.set(
      node.boot,
      list.filter((entry) => !done.includes(entry)),
    );
    for (const { key, epoch, version, end } of done) {
      const holders = new Map([[node.name, node.process]]);
      if (!node.catchingUp && by.process !== 0) holders.set(by.name, by.process);
      if (end) this.#protectedEnds.set(`${shard} ${key}`, holders);
      else this.protected.set(`${shard} ${key}`, { shard, key, epoch, version, holders });
    }
  }

  /** A pod has dropped its copies, which the owner and its standbys must have now. */
  copiesDropped(shard: string, node: SimNode, successors: readonly SimNode[]): void {
    const replace = (holders: Map<string, number>): void => {
      if (holders.get(node.name) !== node.process) return;
      holders.delete(node.name);
      for (const successor of successors) holders.set(successor.name, successor.process);
    };
    for (const record of this.protected.values()) if (record.shard === shard) replace(record.holders);
    for (const [key, holders] of this.#protectedEnds) if (key.startsWith(`${shard} `)) replace(holders);
  }

  /** Protected records that the owner lacks although a process that has them is alive. */
  missing(shard: string, owner: SimNode, alive: (pod: string, process: number) => boolean): Protected[] {
    const table = owner.records.get(shard);
    return [...this.protected.values()].filter((record) => {
      if (record.shard !== shard || this.#ended.has(`${shard} ${record.key}`)) return false;
      if (![...record.holders].some(([pod, process]) => alive(pod, process))) return false;
      const held = table?.get(record.key);
      if (held === undefined) return true;
      return held.epoch < record.epoch || (held.epoch === record.epoch && held.version < record.version);
    });
  }

  /** Ended records that the owner has live again although a process that knows their end is alive. */
  revived(shard: string, owner: SimNode, alive: (pod: string, process: number) => boolean): string[] {
    return [...(owner.records.get(shard)?.keys() ?? [])].filter((key) =>
      [...(this.#protectedEnds.get(`${shard} ${key}`) ?? [])].some(([pod, process]) => alive(pod, process)),
    );
  }
}
