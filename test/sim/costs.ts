import { jest } from '@jest/globals';
import { MeshCore } from '../../src/mesh/protocol/core.ts';
import type { ShardState } from '../../src/mesh/protocol/shard-state.ts';
import type { World } from './world.ts';

/** What all pods of a simulated cluster have done together. */
export interface Costs {
  datagrams: number;
  frames: number;
  streamBytes: number;
  /** Shards that a loop over all of them has visited. */
  visits: number;
}

/** Counts the work of a cluster that has not started yet. `jest.restoreAllMocks` ends that. */
export class CostMeter {
  #costs: Costs = noCosts();

  constructor({ network }: World) {
    const sendDatagram = network.sendDatagram.bind(network);
    const sendBytes = network.sendBytes.bind(network);
    network.sendDatagram = (...datagram) => {
      this.#costs.datagrams++;
      sendDatagram(...datagram);
    };
    network.sendBytes = (from, to, part) => {
      this.#costs.frames++;
      this.#costs.streamBytes += part.bytes.length;
      sendBytes(from, to, part);
    };
    this.#countVisits();
  }

  /** The costs of what happens in `work`. */
  measure(work: () => void): Costs {
    const costs = noCosts();
    this.#costs = costs;
    work();
    this.#costs = noCosts();
    return costs;
  }

  /** A core is private to its mesh, which adds the peers to it while it is built. */
  #countVisits(): void {
    const count = (shards: Map<string, ShardState>): void => {
      shards.values = () => {
        this.#costs.visits += shards.size;
        return Map.prototype.values.call(shards) as MapIterator<ShardState>;
      };
    };
    jest.restoreAllMocks();
    const addPeer = Reflect.get(MeshCore.prototype, 'addPeer');
    jest.spyOn(MeshCore.prototype, 'addPeer').mockImplementation(function (this: MeshCore, pod, role) {
      count(this.shards);
      addPeer.call(this, pod, role);
    });
  }
}

function noCosts(): Costs {
  return { datagrams: 0, frames: 0, streamBytes: 0, visits: 0 };
}

/** Names with this prefix, numbered from 0. */
export function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${String(index)}`);
}
