import { afterEach, describe, expect, test } from '@jest/globals';
import type { SipCluster } from '../../../src/schema/resources/sip-cluster.ts';
import { DIALOG_SHARDS, SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import { MeshNode } from '../../../src/mesh/node/mesh-node.ts';
import type { VoterStore } from '../../../src/mesh/node/voter-store.ts';
import { OperatorMetrics } from '../../../src/operator/metrics.ts';
import { openWitnessNode, witnessInstruments } from '../../../src/operator/vote/witness-node.ts';
import { Witness, type WitnessState } from '../../../src/operator/vote/witness.ts';
import type { MemoryKubernetes } from '../../../workbench/kubernetes/api/memory-api.ts';
import { OWN_NETWORK } from '../../own-network.ts';
import { dialogShard, NAMESPACE, newKubernetes, sipCluster } from '../../unit/operator/memory.ts';
import { silentLog, until } from '../../unit/operator/support.ts';
import { FAILOVER_DEFAULTS } from '../../failover-defaults.ts';
import { steadyClock } from '../mesh/steady-clock.ts';
import { TEST_KEY } from './fake-control-server.ts';

const LIMIT_MS = 300_000;
const SUSPECT_AFTER_MS = 500;
const FAILOVER = { ...FAILOVER_DEFAULTS, suspectAfterMs: SUSPECT_AFTER_MS };
const SHARDS = ['edge-00', 'edge-01'];
const OPERATOR = 'operator.1';

let networks = 0;
const cleanUp: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const act of cleanUp.splice(0).reverse()) await act();
});

/** Two pods with real meshes, and the operator as the third voter. */
class TwoPods {
  readonly api: MemoryKubernetes = newKubernetes();
  readonly pods = new Map<string, MeshNode>();
  readonly #network = `${OWN_NETWORK}.${++networks}`;
  readonly #stores = new Map<string, VoterStore>();
  cluster!: SipCluster;

  async start(): Promise<void> {
    this.cluster = await this.api.create(SIP_CLUSTERS, sipCluster('edge'));
    for (const shard of SHARDS) await this.api.create(DIALOG_SHARDS, dialogShard('edge', shard));
    await this.startPod('edge-0.aaaa');
    await this.startPod('edge-1.bbbb');
  }

  /** The voter file survives the process. */
  async startPod(pod: string): Promise<MeshNode> {
    const store = this.#stores.get(pod) ?? memoryStore();
    this.#stores.set(pod, store);
    const node = await MeshNode.open({
      config: {
        cluster: 'edge',
        pod,
        role: 'proxy',
        shards: SHARDS,
        placement: {},
        roster: { number: 0, resets: 0, members: [] },
        mesh: { bind: { address: this.#address(pod), port: 7946 }, keys: [TEST_KEY] },
        replication: { factor: 1, durability: 'acknowledged', protectTimeoutMs: 50 },
        failover: FAILOVER,
      },
      store,
      source: { read: () => undefined },
      onEffect: () => undefined,
      log: silentLog,
      metrics: witnessInstruments(new OperatorMetrics()),
      clock: steadyClock,
      random: () => Math.random(),
    });
    this.pods.set(pod, node);
    cleanUp.push(() => node.stop());
    await node.start();
    const { roster, peers, shards } = this.state();
    node.setPeers(peers);
    node.setShards(shards);
    node.adoptRoster({ ...roster, floor: new Map() });
    return node;
  }

  async stopPod(pod: string): Promise<void> {
    await this.pods.get(pod)?.stop();
    this.pods.delete(pod);
  }

  state(witnessPort = 7946): WitnessState {
    const members = [
      { pod: 'edge-0.aaaa', role: 'proxy', mesh: `${this.#address('edge-0.aaaa')}:7946` },
      { pod: 'edge-1.bbbb', role: 'proxy', mesh: `${this.#address('edge-1.bbbb')}:7946` },
      { pod: OPERATOR, role: 'witness', mesh: `${this.#network}.1:${witnessPort}` },
    ] as const;
    return {
      roster: { number: 1, resets: 0, members: [...members], floor: {} },
      peers: members.map((member) => ({ ...member, node: '', zone: '' })),
      shards: SHARDS.map((shard) => ({ shard, group: '', placement: ['edge-0.aaaa', 'edge-1.bbbb'] })),
      keys: [TEST_KEY],
      failover: FAILOVER,
    };
  }

  /** Starts an operator that votes from this port, and sends its address to the pods. */
  vote(port = 7946, leads: () => boolean = () => true): Witness {
    const state = this.state(port);
    const witness = new Witness({
      open: (desired, onConflict) =>
        openWitnessNode(
          {
            api: this.api,
            cluster: this.cluster.metadata,
            member: OPERATOR,
            leads,
            bind: { address: `${this.#network}.1`, port },
            knownEpochs: () => ({}),
            clock: steadyClock,
            random: () => Math.random(),
            log: silentLog,
            metrics: new OperatorMetrics(),
          },
          desired,
          onConflict,
        ),
      onChange: () => undefined,
      random: () => Math.random(),
      log: silentLog,
    });
    cleanUp.push(() => witness.stop());
    witness.setState(state);
    for (const pod of this.pods.values()) pod.setPeers(state.peers);
    return witness;
  }

  owns(pod: string): boolean {
    return SHARDS.every((shard) => this.pods.get(pod)?.mayAct(shard) === true);
  }

  async votes(): Promise<unknown[]> {
    const { items } = await this.api.list(DIALOG_SHARDS, { namespace: NAMESPACE });
    return items.map(({ status }) => status?.vote);
  }

  #address(pod: string): string {
    return `${this.#network}.${pod === 'edge-0.aaaa' ? 2 : 3}`;
  }
}

function memoryStore(): VoterStore {
  let stored: Uint8Array | undefined;
  return {
    read: () => Promise.resolve(stored),
    write: (bytes) => {
      stored = bytes;
      return Promise.resolve();
    },
  };
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

describe('with two pods and the operator as voters,', () => {
  test(
    'the surviving pod takes over with the vote of the operator, which is stored first',
    async () => {
      const two = new TwoPods();
      await two.start();
      two.vote();
      await until(() => two.owns('edge-0.aaaa'));
      await two.stopPod('edge-0.aaaa');
      await until(() => two.owns('edge-1.bbbb'));
      const epoch = two.pods.get('edge-1.bbbb')?.ownerOf('edge-00')?.epoch;
      expect(epoch).toBeGreaterThan(1);
      expect(await two.votes()).toMatchObject(SHARDS.map(() => ({ pod: 'edge-1.bbbb' })));
    },
    LIMIT_MS,
  );

  test(
    'the next operator knows the votes of the previous one, and is reached without a new roster',
    async () => {
      const two = new TwoPods();
      await two.start();
      const first = two.vote();
      await until(() => two.owns('edge-0.aaaa'));
      await first.stop();
      await two.stopPod('edge-0.aaaa');
      await pause(3 * SUSPECT_AFTER_MS);
      // Trace 13: it takes over nothing alone.
      expect(SHARDS.some((shard) => two.pods.get('edge-1.bbbb')?.mayAct(shard) === true)).toBe(false);
      const second = two.vote(7950);
      await until(() => second.vote !== undefined);
      await until(() => two.owns('edge-1.bbbb'));
      const granted = (await two.votes()) as { epoch: number }[];
      expect(granted).toHaveLength(SHARDS.length);
      expect(granted.every(({ epoch }) => epoch > 1)).toBe(true);
      expect(second.vote?.granted['edge-00']).toBe(granted[0]?.epoch);
    },
    LIMIT_MS,
  );

  test(
    'an operator that has lost its leadership renews no lease and does not vote',
    async () => {
      const two = new TwoPods();
      await two.start();
      let leads = true;
      two.vote(7946, () => leads);
      await until(() => two.owns('edge-0.aaaa'));
      leads = false;
      await two.stopPod('edge-1.bbbb');
      await until(() => !SHARDS.some((shard) => two.pods.get('edge-0.aaaa')?.mayAct(shard) === true));
      expect(two.owns('edge-0.aaaa')).toBe(false);
      leads = true;
      await until(() => two.owns('edge-0.aaaa'));
    },
    LIMIT_MS,
  );

  test(
    'both pods get their shards back after the loss of all three processes',
    async () => {
      const two = new TwoPods();
      await two.start();
      const first = two.vote();
      await until(() => two.owns('edge-0.aaaa'));
      await first.stop();
      for (const pod of ['edge-0.aaaa', 'edge-1.bbbb']) await two.stopPod(pod);
      for (const pod of ['edge-0.aaaa', 'edge-1.bbbb']) await two.startPod(pod);
      two.vote();
      await until(() => SHARDS.every((shard) => [...two.pods.values()].some((pod) => pod.mayAct(shard))));
      const epochs = SHARDS.map((shard) => [...two.pods.values()][0]?.ownerOf(shard)?.epoch);
      expect(epochs.every((epoch) => epoch !== undefined && epoch > 1)).toBe(true);
    },
    LIMIT_MS,
  );
});
