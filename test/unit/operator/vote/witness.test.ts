import { describe, expect, test } from '@jest/globals';
import { Witness, type WitnessNode, type WitnessState } from '../../../../src/operator/vote/witness.ts';
import { silentLog, until } from '../support.ts';
import { FAILOVER_DEFAULTS } from '../../../failover-defaults.ts';

class FakeNode implements WitnessNode {
  readonly calls: string[] = [];
  readonly #isTaken: boolean;
  number = 0;
  /** `isTaken`: the address is in use. */
  constructor(isTaken = false) {
    this.#isTaken = isTaken;
  }
  start(): Promise<void> {
    this.calls.push('start');
    return this.#isTaken ? Promise.reject(new Error('the address is taken')) : Promise.resolve();
  }
  stop(): Promise<void> {
    this.calls.push('stop');
    return Promise.resolve();
  }
  adoptRoster({ number }: { number: number }): void {
    this.calls.push(`roster ${number}`);
    this.number = number;
  }
  setKeys(keys: readonly { id: string }[]): void {
    this.calls.push(`keys ${keys.map(({ id }) => id).join()}`);
  }
  setPeers(): void {
    this.calls.push('peers');
  }
  setShards(): void {
    this.calls.push('shards');
  }
  vote(): { rosterNumber: number; granted: Record<string, number> } {
    return { rosterNumber: this.number, granted: {} };
  }
}

const state = (number: number, change: Partial<WitnessState> = {}): WitnessState => ({
  roster: { number, resets: 0, members: [], floor: {} },
  peers: [],
  shards: [],
  failover: FAILOVER_DEFAULTS,
  keys: [{ id: 'k1', secret: 'secret' }],
  ...change,
});

function newWitness(): {
  witness: Witness;
  nodes: FakeNode[];
  conflicts: (() => void)[];
  refuse: (times: number) => void;
  take: (times: number) => void;
} {
  const nodes: FakeNode[] = [];
  const conflicts: (() => void)[] = [];
  let refusals = 0;
  let taken = 0;
  const witness = new Witness({
    open: (_state, onConflict) => {
      if (refusals-- > 0) return Promise.reject(new Error('the API is away'));
      const node = new FakeNode(taken-- > 0);
      nodes.push(node);
      conflicts.push(onConflict);
      return Promise.resolve(node);
    },
    onChange: () => undefined,
    random: () => 0.5,
    log: silentLog,
  });
  return {
    witness,
    nodes,
    conflicts,
    refuse: (times) => {
      refusals = times;
    },
    take: (times) => {
      taken = times;
    },
  };
}

describe('the operator as the third voter', () => {
  test('joins the mesh once and gets each new roster', async () => {
    const { witness, nodes } = newWitness();
    witness.setState(state(3));
    witness.setState(state(4));
    await until(() => nodes[0]?.number === 4);
    witness.setState(state(5));
    expect(nodes).toHaveLength(1);
    expect(witness.vote).toEqual({ rosterNumber: 5, granted: {} });
    await witness.stop();
    expect(nodes[0]?.calls.at(-1)).toBe('stop');
    expect(witness.vote).toBeUndefined();
  });

  test('leaves the mesh after a conflict, and reads its votes again', async () => {
    const { witness, nodes, conflicts } = newWitness();
    witness.setState(state(3));
    await until(() => nodes[0]?.number === 3);
    conflicts[0]?.();
    await until(() => nodes[1]?.number === 3);
    expect(nodes[0]?.calls).toContain('stop');
    await witness.stop();
  });

  test('joins whenever it is needed', async () => {
    const { witness, nodes } = newWitness();
    witness.setState(undefined);
    witness.setState(state(3));
    await until(() => nodes[0]?.number === 3);
    witness.setState(undefined);
    await until(() => nodes[0]?.calls.at(-1) === 'stop');
    witness.setState(state(4));
    await until(() => nodes[1]?.number === 4);
    expect(nodes).toHaveLength(2);
    await witness.stop();
  });

  test('uses new keys without leaving the mesh', async () => {
    const { witness, nodes } = newWitness();
    witness.setState(state(3));
    await until(() => nodes[0]?.number === 3);
    witness.setState(state(3, { keys: [{ id: 'k2', secret: 'another' }] }));
    expect(nodes[0]?.calls).toContain('keys k2');
    expect(nodes).toHaveLength(1);
    await witness.stop();
  });

  test('retries while it cannot read its votes, until it is not needed any more', async () => {
    const { witness, nodes, refuse } = newWitness();
    refuse(1);
    witness.setState(state(3));
    await until(() => nodes[0]?.number === 3);
    await witness.stop();
    refuse(1000);
    witness.setState(state(4));
    await witness.stop();
    expect(nodes).toHaveLength(1);
  });

  test('leaves the mesh if it was stopped while it was joining', async () => {
    const { witness, nodes } = newWitness();
    witness.setState(state(3));
    await witness.stop();
    expect(nodes[0]?.calls.at(-1)).toBe('stop');
  });

  test('closes a node whose address is in use, and joins when the address is free', async () => {
    const { witness, nodes, take } = newWitness();
    take(2);
    witness.setState(state(3));
    await until(() => nodes[2]?.number === 3);
    expect(nodes.map(({ calls }) => calls.slice(0, 2))).toEqual([
      ['start', 'stop'],
      ['start', 'stop'],
      ['start', 'keys k1'],
    ]);
    await witness.stop();
  });
});
