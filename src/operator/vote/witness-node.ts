import { highestEpochs } from '../../reconcile/views/roster-view.ts';
import type { AddressAndPort } from '../../schema/base/address.ts';
import type { ObjectMeta } from '../../schema/resources/object-type.ts';
import type { MeshInstruments } from '../../mesh/node/instruments.ts';
import { KeyRing } from '../../mesh/node/key-ring.ts';
import type { MeshConfig } from '../../mesh/node/mesh-config.ts';
import { MeshNode } from '../../mesh/node/mesh-node.ts';
import type { OperatorMetrics } from '../metrics.ts';
import type { OperatorRuntime } from '../runtime.ts';
import { ShardVotes } from './shard-votes.ts';
import type { WitnessNode, WitnessState } from './witness.ts';

/** What a witness needs to be a member of the mesh. */
export interface WitnessNodeParts extends OperatorRuntime {
  /** Metadata of the SipCluster. */
  readonly cluster: ObjectMeta;
  /** Member id, and the address to bind. */
  readonly member: string;
  readonly bind: AddressAndPort;
  /** Whether this operator is certainly the leader. */
  readonly leads: () => boolean;
  /** Highest epochs that pods and roster report. */
  readonly knownEpochs: () => Readonly<Record<string, number>>;
}

/** Reads the stored votes and joins the mesh with them. */
export async function openWitnessNode(
  parts: WitnessNodeParts,
  state: WitnessState,
  onConflict: () => void,
): Promise<WitnessNode> {
  const { api, cluster, leads, knownEpochs, clock, random, log, metrics } = parts;
  const store = new ShardVotes({
    api,
    namespace: cluster.namespace ?? '',
    cluster,
    mayVote: leads,
    knownEpochs,
    onConflict: ({ message }) => {
      log.warn(message, { code: 'VOTE_CONFLICT' });
      onConflict();
    },
  });
  const keys = KeyRing.of(state.keys);
  const node = await MeshNode.open({
    keys,
    config: configOf(parts, state),
    store,
    source: { read: () => undefined },
    onEffect: () => undefined,
    log,
    metrics: witnessInstruments(metrics),
    clock,
    random,
    mayAnswer: leads,
  });
  return asWitness(node, store, keys);
}

function asWitness(node: MeshNode, store: ShardVotes, ring: KeyRing): WitnessNode {
  return {
    start: () => node.start(),
    stop: () => node.stop(),
    adoptRoster: ({ floor, ...roster }) => {
      // The floor is raised to the stored votes.
      node.adoptRoster({ ...roster, floor: highestEpochs([store.found, floor]) });
    },
    setKeys: (keys) => {
      ring.replaceBy(KeyRing.of(keys));
    },
    setPeers: (peers) => {
      node.setPeers(peers);
    },
    setShards: (shards) => {
      node.setShards(shards);
    },
    vote: () => {
      const { roster, granted } = node.report();
      return { rosterNumber: roster.number, granted: Object.fromEntries(granted) };
    },
  };
}

/** The config of the witness's mesh node. Its roster is empty, and is set later by `adoptRoster`. */
function configOf({ cluster, member, bind }: WitnessNodeParts, state: WitnessState): MeshConfig {
  const { keys, failover, shards } = state;
  return {
    cluster: cluster.name,
    pod: member,
    role: 'witness',
    roster: { number: 0, resets: 0, members: [] },
    shards: shards.map(({ shard }) => shard),
    placement: {},
    mesh: { bind, keys },
    replication: { factor: 1, durability: 'acknowledged', protectTimeoutMs: 0 },
    failover,
  };
}

const ignored = { inc: (): void => undefined, set: (): void => undefined, observe: (): void => undefined };

/** Metrics of a witness: only drops and notes, for all clusters together. */
export function witnessInstruments({ notes, drops }: OperatorMetrics): MeshInstruments {
  return {
    drops,
    meshMembers: ignored,
    listedProxies: ignored,
    meshLinks: ignored,
    meshBytes: ignored,
    meshReceivedBytes: ignored,
    meshWaitingBytes: ignored,
    meshNotes: notes,
    shards: ignored,
    shardsActing: ignored,
    shardsUnowned: ignored,
    remoteCopies: { ...ignored, reset: () => undefined },
    unacknowledgedChanges: ignored,
    failoverSeconds: ignored,
    onScrape: () => undefined,
  };
}
