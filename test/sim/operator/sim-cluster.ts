import type { MeshEffect, PeerConfig } from '../../../src/mesh/protocol/index.ts';
import type { Observed, ObservedPod } from '../../../src/reconcile/views/observed.ts';
import type { Step, StepOf } from '../../../src/reconcile/step.ts';
import { SimObjects, type StoredShard } from '../../unit/reconcile/sim-objects.ts';
import { World } from '../world.ts';
import type { Conditions } from '../network.ts';
import { SimOperator } from './sim-operator.ts';
import { BAD_IMAGES, SimPod } from './sim-pod.ts';
import { rfc3339 } from './wall-time.ts';

/** A simulated Kubernetes cluster with pods, API objects and operators. */
export class SimCluster {
  readonly world: World;
  readonly objects: SimObjects;
  readonly pods: SimPod[] = [];
  readonly operators: SimOperator[] = [];
  /** The only nodes whose pods a carrier in use admits; undefined if it admits all. */
  admittedNodes: readonly string[] | undefined;
  /** How long the readiness probe of a pod has to fail before its kubelet reports that. */
  probeFailsForMs = 0;
  /** The time from the scheduling of a pod to the start of its process. */
  startMs: [number, number] = [200, 1200];
  /** Whether pods have a host port, so that a pod waits for a free node. */
  hasOnePodPerNode = false;
  /** The pods that were created since the last change of the spec; undefined in a scenario that does not note its changes. */
  #fresh: Set<SimPod> | undefined;
  #uids = 0;

  constructor(
    seed: number,
    options: { written?: Record<string, unknown>; nodes?: readonly string[]; conditions?: Conditions } = {},
  ) {
    this.world = new World(seed, {
      pods: [],
      shards: [],
      ...(options.conditions && { conditions: options.conditions }),
    });
    this.objects = new SimObjects({ shards: 5, ...options.written });
    for (const name of options.nodes ?? ['n1', 'n2', 'n3']) this.objects.addNode(name);
    this.world.listener = (pod, effect) => {
      this.#receive(pod, effect);
    };
  }

  /** Starts another operator process; the Lease decides which one leads. */
  addOperator(): SimOperator {
    const operator = new SimOperator(this, `operator-${String(this.operators.length + 1)}`);
    this.operators.push(operator);
    return operator;
  }

  /** Notes a change of the spec. From the first one on, the operator must not delete a sound pod that it has created for that spec. */
  noteChange(): void {
    this.#fresh = new Set();
  }

  /** The leader that reaches the API. */
  get leader(): SimOperator | undefined {
    return this.operators.find(({ leading, cutOff }) => leading && !cutOff);
  }

  /** The pod with that name, and that uid if given. */
  pod(name: string, uid?: string): SimPod | undefined {
    return this.pods.find(({ metadata }) => metadata.name === name && (uid ?? metadata.uid) === metadata.uid);
  }

  peers(): PeerConfig[] {
    return this.pods.map(({ member, nodeName }) => ({
      pod: member,
      role: 'proxy',
      node: nodeName,
      zone: '',
    }));
  }

  observedObjects(): Omit<Observed, 'pods' | 'operator'> {
    const cluster = this.objects.observedCluster();
    if (cluster.spec === undefined) throw new Error(JSON.stringify(cluster.problems));
    return {
      cluster,
      shards: this.objects.observedShards(),
      nodes: [...this.objects.nodes],
    };
  }

  observedPods(sentState: (uid: string) => string): ObservedPod[] {
    this.#schedule();
    return this.pods.map((pod) => pod.observed(sentState(pod.metadata.uid)));
  }

  /** Performs a step of a plan; false if the API rejects it. */
  perform(step: Step): boolean {
    switch (step.type) {
      case 'createPod':
        return this.#create(step);
      case 'deletePod':
        this.#delete(step);
        return true;
      case 'setPodReady':
        this.pod(step.name, step.uid)?.setReady(step.ready);
        return true;
      case 'applyObject':
        this.objects.apply(step.object);
        return true;
      case 'writeKeys':
        this.objects.storeKeys(step);
        return true;
      case 'createShard':
        this.#createShard(step);
        return true;
      case 'storeRoster':
        return this.objects.storeRoster(step);
      case 'clusterStatus':
        this.objects.storeClusterStatus(step);
        return true;
      case 'shardStatus':
        this.#checkShardStatus(step);
        this.objects.storeShardStatus(step);
        return true;
      default:
        return true;
    }
  }

  /** Lists the differences between the specified, the reported and the actual state. */
  unsettled(): string[] {
    const { world, objects } = this;
    const { status } = objects;
    const problems = [...world.unsettled(), ...this.#rosterProblems()];
    if (status?.phase !== 'Ready') problems.push(`the cluster is ${status?.phase ?? 'new'}`);
    const { replicas } = objects.written;
    if (this.pods.length !== replicas) problems.push(`${String(this.pods.length)} pods`);
    for (const shard of objects.shards) problems.push(...this.#shardProblems(shard));
    return problems;
  }

  #shardProblems({ metadata, status }: StoredShard): string[] {
    const actor = this.world.actor(metadata.name);
    const owner = status && this.pod(status.owner, status.ownerUid)?.member;
    if (status?.phase !== 'Active') return [`${metadata.name} is ${status?.phase ?? 'new'}`];
    if (actor === undefined || owner !== actor || status.epoch !== this.world.epoch(metadata.name))
      return [`${metadata.name}: status says ${owner ?? ''}, ${String(status.epoch)}, it is ${actor ?? ''}`];
    return [];
  }

  /** The roster must consist of all pods, plus the operator if there are two, and all of them must have adopted it. */
  #rosterProblems(): string[] {
    const { number = 0, members = [] } = this.objects.status?.roster ?? {};
    const voters = members.filter(({ role }) => role === 'proxy').map(({ pod }) => pod);
    const pods = this.pods.map(({ member }) => member);
    const problems = pods.filter((pod) => !this.#votes(pod, number)).map((pod) => `${pod} has no vote`);
    if (voters.sort().join() !== pods.sort().join()) problems.push(`the roster has ${voters.join()}`);
    if (members.length - voters.length !== Number(pods.length === 2))
      problems.push(`${String(members.length)} voters for ${String(pods.length)} pods`);
    return problems;
  }

  #votes(member: string, rosterNumber: number): boolean {
    const { mesh, clockMs } = this.world.node(member);
    const report = mesh?.report(clockMs);
    return report?.roster.number === rosterNumber && report.voter;
  }

  /** The status of a shard must not name an owner that was never elected. */
  #checkShardStatus({ name, status }: StepOf<'shardStatus'>): void {
    if (status.owner === '') return;
    const elected = this.world.ledger.ownerOf(name, status.epoch);
    if (elected?.pod.startsWith(`${status.owner}.`) !== true)
      throw new Error(
        `${name}: status says ${status.owner} in ${String(status.epoch)}, but ${elected?.pod ?? 'nobody'} was elected`,
      );
  }

  #create({ name, object }: StepOf<'createPod'>): boolean {
    if (this.pod(name) !== undefined) return false;
    const uid = `${(0x10000000 + ++this.#uids).toString(16)}-0000`;
    const creationTimestamp = rfc3339(this.world.nowMs);
    const metadata = { ...object.metadata, name, uid, creationTimestamp };
    const pod = new SimPod(this, metadata, object.spec.containers[0].image);
    this.pods.push(pod);
    this.#fresh?.add(pod);
    this.#schedule();
    return true;
  }

  #schedule(): void {
    const load = (node: string): number => this.pods.filter(({ nodeName }) => nodeName === node).length;
    for (const pod of this.pods.filter(({ nodeName }) => nodeName === '')) {
      const [node] = this.objects.nodes
        .filter(
          ({ metadata, unschedulable }) =>
            !unschedulable && !(this.hasOnePodPerNode && load(metadata.name) > 0),
        )
        .map(({ metadata }) => metadata.name)
        .sort((a, b) => load(a) - load(b) || (a < b ? -1 : 1));
      if (node !== undefined) pod.bind(node, this.world.network.between(this.startMs));
    }
  }

  #delete({ name, reason, uid }: StepOf<'deletePod'>): void {
    const pod = this.pod(name, uid);
    if (pod === undefined) return;
    if (this.#fresh?.has(pod) === true && !BAD_IMAGES.includes(pod.image))
      throw new Error(`${name} is deleted, although it was created for this spec and is sound: ${reason}`);
    pod.delete();
  }

  #createShard({ object }: StepOf<'createShard'>): void {
    this.objects.createShard(object.metadata, object.spec, rfc3339(this.world.nowMs));
    const { name } = object.metadata;
    if (!this.world.shards.includes(name)) this.world.shards.push(name);
  }

  #receive(name: string, effect: MeshEffect): void {
    if (effect.kind === 'takenOver') this.pods.find(({ member }) => member === name)?.tookOver(effect);
  }
}
