import { afterEach } from '@jest/globals';
import type { DialogShard } from '../../../src/schema/resources/dialog-shard.ts';
import type { RosterStatus, SipCluster } from '../../../src/schema/resources/sip-cluster.ts';
import type { JsonPatchOperation, KubeApi, ResourceKind } from '../../../src/kube/api.ts';
import { DIALOG_SHARDS, NODES, PODS, SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import type { Node, Pod } from '../../../src/kube/objects.ts';
import { OperatorMetrics } from '../../../src/operator/metrics.ts';
import { Operator } from '../../../src/operator/operator.ts';
import type { StepOf } from '../../../src/reconcile/step.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import type { MemoryKubernetes } from '../../../workbench/kubernetes/api/memory-api.ts';
import { NAMESPACE, newKubernetes, NO_POLICY, sipCluster } from '../../unit/operator/memory.ts';
import { silentLog } from '../../unit/operator/support.ts';
import { OWN_NETWORK } from '../../own-network.ts';
import { FakeFleet } from './fake-fleet.ts';

const NODE_NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];

let networks = 0;
const cleanUp: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const act of cleanUp.splice(0).reverse()) await act();
}, 30_000);

/** An operator with an in-memory Kubernetes and simulated pods. */
export class World {
  readonly api: MemoryKubernetes = newKubernetes();
  readonly fleet: FakeFleet;
  readonly events: StepOf<'event'>[] = [];
  readonly metrics: OperatorMetrics = new OperatorMetrics();
  operator: Operator | undefined;
  readonly #ended = new AbortController();

  constructor() {
    // Every test has its own loopback network, so that they cannot disturb each other.
    this.fleet = new FakeFleet(this.api, `${OWN_NETWORK}.${++networks}`);
    cleanUp.push(async () => {
      this.#ended.abort();
      await this.operator?.stop();
      await this.fleet.stop();
    });
  }

  /** Creates nodes, a cluster named edge, and an operator. */
  async start(
    spec: Record<string, unknown> = {},
    nodes: readonly string[] = NODE_NAMES,
    api: KubeApi = this.api,
  ): Promise<void> {
    await this.fleet.start(nodes);
    await this.api.create(SIP_CLUSTERS, sipCluster('edge', spec));
    await this.startOperator(api);
  }

  async startOperator(api: KubeApi = this.api): Promise<void> {
    this.operator = this.#newOperator(api, { leaseNamespace: 'rehome-system', host: 1 });
    await this.operator.start();
  }

  /** A second leader with a Lease of its own: a mistake in a real installation. */
  async startRival(metrics: OperatorMetrics = new OperatorMetrics()): Promise<Operator> {
    const rival = this.#newOperator(this.api, { leaseNamespace: 'rival-system', host: 250 }, metrics);
    cleanUp.push(() => rival.stop());
    await rival.start();
    return rival;
  }

  /** A second operator of the same installation, which waits for the Lease. */
  async startFollower(): Promise<void> {
    const place = { leaseNamespace: 'rehome-system', host: 251, identity: 'follower' };
    const follower = this.#newOperator(this.api, place, new OperatorMetrics());
    cleanUp.push(() => follower.stop());
    await follower.start();
  }

  /** `host`: the last byte of its address. */
  #newOperator(
    api: KubeApi,
    {
      leaseNamespace,
      host,
      identity = 'operator',
    }: { leaseNamespace: string; host: number; identity?: string },
    metrics: OperatorMetrics = this.metrics,
  ): Operator {
    return new Operator({
      // Each operator has the identity of its predecessor, so that it takes over the Lease at once.
      api,
      namespace: '',
      policy: NO_POLICY,
      leaseNamespace,
      identity,
      mesh: { address: `${OWN_NETWORK}.${networks}.${host}`, port: 7946 },
      event: (step) => this.events.push(step),
      clock: systemClock,
      wallMs: () => Date.now(),
      random: () => Math.random(),
      log: silentLog,
      metrics,
    });
  }

  cluster(): Promise<SipCluster> {
    return this.api.get(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' });
  }

  async shards(): Promise<DialogShard[]> {
    return (await this.api.list(DIALOG_SHARDS, {})).items;
  }

  async pods(): Promise<Pod[]> {
    return (await this.api.list(PODS, {})).items;
  }

  pod(name: string): Promise<Pod> {
    return this.api.get(PODS, { namespace: NAMESPACE, name });
  }

  node(name: string): Promise<Node> {
    return this.api.get(NODES, { namespace: '', name });
  }

  async patch(kind: ResourceKind, name: string, operations: JsonPatchOperation[]): Promise<void> {
    await this.api.patch(kind, { namespace: kind.namespaced ? NAMESPACE : '', name }, operations);
  }

  async setSpec(path: string, value: unknown): Promise<void> {
    await this.patch(SIP_CLUSTERS, 'edge', [{ op: 'add', path: `/spec/${path}`, value }]);
  }

  async annotate(kind: ResourceKind, name: string, key: string, value: string): Promise<void> {
    const ref = { namespace: NAMESPACE, name };
    const { metadata } = await this.api.get(kind, ref);
    const annotations = { ...metadata.annotations, [key]: value };
    await this.patch(kind, name, [{ op: 'add', path: '/metadata/annotations', value: annotations }]);
  }

  async unannotate(kind: ResourceKind, name: string, key: string): Promise<void> {
    const path = `/metadata/annotations/${key.replaceAll('/', '~1')}`;
    await this.patch(kind, name, [{ op: 'remove', path }]);
  }

  /** Number of shards per pod, according to the statuses. */
  async owners(): Promise<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (const { status } of await this.shards()) {
      const owner = status?.owner ?? '';
      counts[owner] = (counts[owner] ?? 0) + 1;
    }
    return counts;
  }

  /** Number of clusters in which the operator is a voter. */
  async votes(): Promise<number> {
    await this.metrics.text();
    return (await this.metrics.votes.get()).values[0]?.value ?? 0;
  }

  /** The current roster and all later ones. */
  watchRosters(): RosterStatus[] {
    const rosters: RosterStatus[] = [];
    const { signal } = this.#ended;
    void this.api.list(SIP_CLUSTERS, {}).then(({ items, resourceVersion }) => {
      const note = (roster: RosterStatus | undefined): void => {
        if (roster !== undefined && roster.number !== rosters.at(-1)?.number) rosters.push(roster);
      };
      note(items[0]?.status?.roster);
      return this.api.watch(SIP_CLUSTERS, { resourceVersion, signal }, (event) => {
        if (event.type !== 'BOOKMARK') note(event.object.status?.roster);
      });
    });
    return rosters;
  }

  /** Reasons of all Events so far. */
  get reasons(): string[] {
    return this.events.map(({ eventReason }) => eventReason);
  }

  /** Waits for an Event with each of these reasons. */
  async untilSaid(...reasons: string[]): Promise<void> {
    await this.until(
      () => reasons.every((reason) => this.reasons.includes(reason)),
      `it says ${reasons.join(', ')}`,
    );
  }

  /** Waits for a condition; the error describes the state of the cluster. */
  async until(condition: () => Promise<boolean> | boolean, what: string, limitMs = 240_000): Promise<void> {
    const limit = Date.now() + limitMs;
    while (!(await condition())) {
      if (Date.now() > limit) throw new Error(`it did not happen: ${what}\n${await this.describe()}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  /** Whether every pod is ready, every shard has an owner, and nothing is moving. */
  async settled(replicas: number): Promise<boolean> {
    const { status, metadata } = await this.cluster();
    if (status?.phase !== 'Ready' || status.readyReplicas !== replicas) return false;
    if (status.observedGeneration !== metadata.generation) return false;
    if (status.conditions.find(({ type }) => type === 'Protected')?.status !== 'True') return false;
    return (
      (await this.pods()).length === replicas &&
      (await this.shards()).every((shard) => shard.status?.phase === 'Active')
    );
  }

  async untilSettled(replicas: number): Promise<void> {
    await this.until(() => this.settled(replicas), `${replicas} pods are ready and nothing moves`);
  }

  /** Number of performed steps. */
  async stepsDone(): Promise<number> {
    const { values } = await this.metrics.steps.get();
    return values.reduce((sum, { value }) => sum + value, 0);
  }

  /** Waits until no step has been performed for a while. */
  async untilIdle(): Promise<void> {
    await this.until(async () => {
      const before = await this.stepsDone();
      await new Promise((resolve) => setTimeout(resolve, 500));
      return before === (await this.stepsDone());
    }, 'the steps end');
  }

  private async describe(): Promise<string> {
    const { status } = await this.cluster();
    const pods = (await this.pods()).map(
      ({ metadata, status: pod }) => `${metadata.name} ${pod?.phase ?? ''}`,
    );
    const shards = (await this.shards()).map(
      ({ metadata, status: shard }) =>
        `${metadata.name} ${shard?.phase ?? ''} ${shard?.owner ?? ''} ${shard?.epoch ?? ''} ${JSON.stringify(shard?.pendingMove ?? '')}`,
    );
    const events = this.events
      .slice(-20)
      .map(({ eventReason, about, note }) => `${eventReason} ${about.name}: ${note}`);
    return [JSON.stringify(status, undefined, 1), ...pods, ...shards, ...events].join('\n');
  }
}
