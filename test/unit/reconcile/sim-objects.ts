import { parseDialogShardSpec, type DialogShardStatus } from '../../../src/schema/resources/dialog-shard.ts';
import type { KubeObject, ObjectMeta } from '../../../src/schema/resources/object-type.ts';
import { parsedSpecInForce } from '../../../src/schema/resources/parsed-specs.ts';
import { lastValidSpec, type SipClusterStatus } from '../../../src/schema/resources/sip-cluster.ts';
import type { ObservedCluster, ObservedNode, ObservedShard } from '../../../src/reconcile/views/observed.ts';
import type { StepOf } from '../../../src/reconcile/step.ts';
import { EMPTY_STATUS } from './empty-status.ts';
import { readSpec } from './read-spec.ts';

/** A DialogShard as the API stores it. */
export interface StoredShard {
  metadata: ObjectMeta;
  written: unknown;
  status: DialogShardStatus | undefined;
}

/**
 * The API objects of a simulated cluster, other than its pods. The methods replace what they change, so an operator that is cut off keeps
 * the state that it has observed.
 */
export class SimObjects {
  written: Record<string, unknown>;
  generation = 1;
  annotations: Record<string, string> = {};
  status: SipClusterStatus | undefined;
  readonly shards: StoredShard[] = [];
  nodes: ObservedNode[];
  configMap: { data: Record<string, string> } | undefined;
  budget: { minAvailable: number } | undefined;
  keys: NonNullable<ObservedCluster['keys']> = {};
  /** Services and NetworkPolicy. */
  objects: KubeObject[] = [];
  /** The Lease of the leader election. */
  lease = { holder: '', renewedAtMs: -Infinity, transitions: 0 };
  /** The operator's state as a voter; each write increments the version. */
  vote: { bytes: Uint8Array | undefined; version: number } = { bytes: undefined, version: 0 };

  constructor(written: Record<string, unknown>, nodes: ObservedNode[] = []) {
    this.written = { replicas: 3, listeners: [{ name: 'public', port: 5060 }], ...written };
    this.nodes = nodes;
  }

  /** Adds a healthy node without a zone. */
  addNode(name: string): void {
    this.nodes = [...this.nodes, { metadata: { name }, unschedulable: false, taints: [], ready: true }];
  }

  removeNode(name: string): void {
    this.nodes = this.nodes.filter(({ metadata }) => metadata.name !== name);
  }

  setCordoned(name: string, unschedulable: boolean): void {
    this.nodes = this.nodes.map((node) => (node.metadata.name === name ? { ...node, unschedulable } : node));
  }

  /** Edits the spec of the SipCluster. */
  change(written: Record<string, unknown>): void {
    this.written = { ...this.written, ...written };
    this.generation++;
  }

  shard(name: string): StoredShard {
    const found = this.shards.find((shard) => shard.metadata.name === name);
    if (found === undefined) throw new Error(`no shard ${name}`);
    return found;
  }

  observedCluster(): ObservedCluster {
    const parsed = readSpec(this.written);
    const accepted = this.status?.specInForce;
    const checked = accepted && readSpec(lastValidSpec(this.status));
    const last = checked?.ok ? checked.value : parsedSpecInForce(this.status);
    return {
      metadata: {
        name: 'edge',
        namespace: 'default',
        uid: 'cluster-uid',
        generation: this.generation,
        annotations: { ...this.annotations },
      },
      spec: parsed.ok ? parsed.value : undefined,
      problems: parsed.ok ? [] : parsed.problems,
      written: this.written,
      accepted: last && { generation: accepted.generation, spec: last },
      status: this.status,
      configMap: this.configMap,
      keys: this.keys,
      objects: this.objects,
      disruptionBudget: this.budget,
    };
  }

  observedShards(): ObservedShard[] {
    return this.shards.map(({ metadata, written, status }) => {
      const parsed = parseDialogShardSpec(written);
      return {
        metadata,
        status,
        spec: parsed.ok ? parsed.value : undefined,
        problems: parsed.ok ? [] : parsed.problems,
      };
    });
  }

  /** Stores a roster by compare-and-swap, and returns false if someone else was faster. */
  storeRoster({ status, previousNumber }: StepOf<'storeRoster'>): boolean {
    if (previousNumber !== (this.status?.roster?.number ?? 0)) return false;
    this.status = { ...(this.status ?? EMPTY_STATUS), roster: status };
    return true;
  }

  storeClusterStatus({ status }: StepOf<'clusterStatus'>): void {
    const { roster } = this.status ?? {};
    this.status = { ...status, ...(roster && { roster }) };
  }

  storeShardStatus({ name, status }: StepOf<'shardStatus'>): void {
    this.shard(name).status = status;
  }

  storeKeys({ ring, to }: StepOf<'writeKeys'>): void {
    this.keys = { ...this.keys, [ring]: to };
  }

  /** Creates a DialogShard, and returns false if its name is taken. */
  createShard(metadata: ObjectMeta, written: unknown, creationTimestamp: string): boolean {
    if (this.shards.some((shard) => shard.metadata.name === metadata.name)) return false;
    this.shards.push({
      metadata: { creationTimestamp, uid: `uid-${metadata.name}`, ...metadata },
      written,
      status: undefined,
    });
    return true;
  }

  apply(object: KubeObject): void {
    if (object.kind === 'ConfigMap')
      this.configMap = { data: (object as unknown as { data: Record<string, string> }).data };
    else if (object.kind === 'PodDisruptionBudget')
      this.budget = (object as unknown as { spec: { minAvailable: number } }).spec;
    else this.#replace(object);
  }

  remove(uid: string): void {
    this.objects = this.objects.filter(({ metadata }) => metadata.uid !== uid);
  }

  #replace(object: KubeObject): void {
    const uid = `${object.kind}-${object.metadata.name}`;
    this.remove(uid);
    this.objects.push({ ...object, metadata: { ...object.metadata, uid } });
  }
}
