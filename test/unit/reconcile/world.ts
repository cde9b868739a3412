import type { ControlReport } from '../../../src/schema/reports/control.ts';
import { parseDialogShardSpec } from '../../../src/schema/resources/dialog-shard.ts';
import type { KubeObject, ObjectMeta } from '../../../src/schema/resources/object-type.ts';
import type { SipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';
import { stateDigest } from '../../../src/reconcile/digest.ts';
import type { Observed, ObservedNode, ObservedPod } from '../../../src/reconcile/views/observed.ts';
import { plan } from '../../../src/reconcile/plan.ts';
import type { Plan, Step, StepOf } from '../../../src/reconcile/step.ts';
import { SimMesh } from './sim-mesh.ts';
import { SimObjects } from './sim-objects.ts';
import { readSpec } from './read-spec.ts';
import { addressOfNode, EARLIER_IMAGE, memberOf, newNode, reportOf, type SimPod } from './sim-pod.ts';
import { demandsOf, SimScheduler } from './sim-scheduler.ts';

export const TICK_MS = 1000;

/** A minimal simulation: pods reach their desired state within a few ticks, and the mesh fails over at once. */
export class SimulatedCluster extends SimObjects {
  nowMs = 1_800_000_000_000;
  nodesHidden: string | undefined;
  operatorVersion: string | undefined;
  readonly pods: SimPod[] = [];
  readonly #mesh = new SimMesh(this);
  readonly ownership = this.#mesh.ownership;
  readonly events: StepOf<'event'>[] = [];
  /** Completed handovers. */
  readonly moves = this.#mesh.moves;
  readonly scheduler: SimScheduler = new SimScheduler();
  /** Fault of every new pod. */
  breaks: SimPod['broken'];
  /** Is called with every new pod, and may give it a fault. */
  onCreate: ((pod: SimPod) => void) | undefined;
  /** Time from a takeover until the new owner reports it. */
  reportsAfterMs = 0;
  /** Ticks from the deletion of a pod until it is gone. */
  shutdownTicks = 3;
  /** With sites, whose voters are not simulated: whether the shards of an owner cannot move. */
  isFrozen: ((owner: string) => boolean) | undefined;
  #uids = 0;

  constructor(written: Record<string, unknown> = {}, nodes: readonly string[] = ['n1', 'n2', 'n3']) {
    super({ shards: 12, ...written }, nodes.map(newNode));
  }

  get spec(): SipClusterSpec {
    const parsed = readSpec(this.written);
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    return parsed.value;
  }

  plan(): Plan {
    return plan(this.observed(), this.nowMs);
  }

  /** Plans, performs the plan and lets one second pass, several times. */
  run(rounds: number, watch: (cluster: SimulatedCluster, planned: Plan) => void = () => undefined): void {
    for (let round = 0; round < rounds; round++) {
      const planned = this.plan();
      watch(this, planned);
      this.perform(planned);
      this.tick();
    }
  }

  /** Runs until five plans in a row have no steps, and no new pod is on trial; throws if that does not happen. */
  settle(limit = 300, watch: (cluster: SimulatedCluster, planned: Plan) => void = () => undefined): number {
    let quiet = 0;
    for (let round = 0; round < limit; round++) {
      const planned = this.plan();
      watch(this, planned);
      const isOnTrial = this.status?.conditions.some(({ message }) => message.includes('is watched for'));
      quiet = planned.steps.length === 0 && isOnTrial !== true ? quiet + 1 : 0;
      if (quiet === 5) return round;
      this.perform(planned);
      this.tick();
    }
    throw new Error(
      `not settled: ${JSON.stringify(this.plan().steps.map((step) => [step.type, step.reason]))}`,
    );
  }

  pod(name: string): SimPod {
    const found = this.pods.find((pod) => pod.metadata.name === name);
    if (found === undefined) throw new Error(`no pod ${name}`);
    return found;
  }

  get podNames(): string[] {
    return this.pods.map((pod) => pod.metadata.name).sort();
  }

  /** Names of the shards by owner. */
  owned(): Record<string, string[]> {
    const owned: Record<string, string[]> = Object.fromEntries(this.podNames.map((name) => [name, []]));
    for (const [shard, { owner }] of this.ownership) owned[this.#mesh.nameOf(owner)]?.push(shard);
    return owned;
  }

  counts(): number[] {
    return Object.values(this.owned()).map((shards) => shards.length);
  }

  /** Removes the processes and the object of a pod at once. */
  kill(name: string): void {
    const pod = this.pod(name);
    this.pods.splice(this.pods.indexOf(pod), 1);
  }

  /** Cuts the node of a pod off; the node controller marks node and pod. */
  cutOff(name: string): void {
    const pod = this.pod(name);
    pod.cutOff = reportOf(pod, this.ownership, this.pods);
    this.node(pod.node).ready = false;
  }

  /** Reconnects the node of a pod. A pending deletion takes place. */
  heal(name: string): void {
    const pod = this.pod(name);
    delete pod.cutOff;
    this.node(pod.node).ready = true;
  }

  node(name: string): ObservedNode {
    const found = this.nodes.find(({ metadata }) => metadata.name === name);
    if (found === undefined) throw new Error(`no node ${name}`);
    return found;
  }

  /** Deletes a pod as `kubectl delete pod` does. */
  delete(name: string): void {
    const pod = this.pod(name);
    if (pod.metadata.deletionTimestamp !== undefined) return;
    pod.metadata.deletionTimestamp = new Date(this.nowMs).toISOString();
    pod.goneIn = this.shutdownTicks;
  }

  perform(planned: Plan): void {
    for (const step of planned.steps) this.#performStep(step);
  }

  tick(): void {
    this.nowMs += TICK_MS;
    this.#movePods();
    this.#mesh.tick();
    for (const pod of this.pods) this.#setReady(pod);
  }

  observed(): Observed {
    return {
      cluster: this.observedCluster(),
      shards: this.observedShards(),
      pods: this.pods.map((pod) => this.#observedPod(pod)),
      ...this.#observedNodes(),
      operator: {
        version: this.operatorVersion,
        namespace: 'rehome-system',
        controlKeys: [],
        member: 'operator.cluster-uid',
        mesh: '10.0.9.9:7946',
        term: 1,
        vote: { rosterNumber: this.status?.roster?.number ?? 0, granted: {} },
      },
    };
  }

  #observedNodes(): Pick<Observed, 'nodes' | 'nodesHidden'> {
    if (this.nodesHidden === undefined) return { nodes: this.nodes };
    return { nodes: [], nodesHidden: this.nodesHidden };
  }

  #observedPod(pod: SimPod): ObservedPod {
    return {
      metadata: pod.metadata,
      spec: pod.manifest.spec,
      nodeName: pod.node,
      podIP: pod.ip,
      ...(pod.node !== '' && { hostIP: addressOfNode(pod.node) }),
      ended: false,
      phase: pod.broken?.failed === true ? 'Failed' : 'Running',
      ...(pod.broken && { trouble: pod.broken.trouble }),
      ...(pod.unschedulable && { unschedulable: pod.unschedulable, trouble: 'it has no node' }),
      ...(pod.scheduledAtMs !== undefined && { scheduledAtMs: pod.scheduledAtMs }),
      ready: pod.ready,
      readySinceMs: pod.readySinceMs,
      sentState: pod.sentState,
      report: pod.startsIn > 0 ? undefined : this.#reportOf(pod),
      reportedAtMs: this.nowMs,
      unreachableSinceMs: pod.startsIn > 0 || pod.cutOff !== undefined ? this.nowMs : undefined,
    };
  }

  #reportOf(pod: SimPod): ControlReport {
    const report = pod.cutOff ?? reportOf(pod, this.ownership, this.pods);
    const visible = report.takeovers.filter((each) => each.startedAtMs + this.reportsAfterMs <= this.nowMs);
    return { ...report, takeovers: visible };
  }

  #performStep(step: Step): void {
    switch (step.type) {
      case 'createPod':
        this.#create(step);
        break;
      case 'deletePod':
        this.delete(step.name);
        break;
      case 'setPodReady':
        this.pod(step.name).ready = step.ready;
        this.pod(step.name).readySinceMs = this.nowMs;
        break;
      case 'applyObject':
        this.apply(step.object);
        break;
      case 'writeKeys':
        this.storeKeys(step);
        break;
      case 'deleteObject':
        this.remove(step.uid);
        break;
      case 'createShard':
        this.addShard(step.object.metadata, (step.object as KubeObject & { spec: unknown }).spec);
        break;
      case 'storeRoster':
        if (!this.storeRoster(step)) throw new Error('conflict');
        break;
      case 'sendState':
        this.#send(step);
        break;
      case 'clusterStatus':
        this.storeClusterStatus(step);
        break;
      case 'shardStatus':
        this.storeShardStatus(step);
        break;
      case 'removeAnnotation':
        delete this.shard(step.name).metadata.annotations?.[step.key];
        break;
      case 'event':
        this.events.push(step);
        break;
      default:
        throw new Error(`not expected: ${step.type}`);
    }
  }

  addShard(metadata: ObjectMeta, written: unknown): void {
    if (!this.createShard(metadata, written, new Date(this.nowMs).toISOString()))
      throw new Error('AlreadyExists');
    const parsed = parseDialogShardSpec(written);
    if (parsed.ok && !this.ownership.has(metadata.name))
      this.ownership.set(metadata.name, { owner: '', epoch: 0, standbys: [], inSync: [], dialogs: 0 });
  }

  #create({ name, object }: StepOf<'createPod'>): void {
    if (this.podNames.includes(name)) throw new Error(`AlreadyExists: ${name}`);
    const uid = `${(0x10000000 + ++this.#uids).toString(16)}-0000`;
    const creationTimestamp = new Date(this.nowMs).toISOString();
    this.pods.push({
      metadata: { ...object.metadata, uid, creationTimestamp },
      manifest: object,
      ...demandsOf(object),
      node: '',
      ip: '',
      startsIn: Infinity,
      ready: false,
      readySinceMs: this.nowMs,
      sick: false,
      problems: [],
      isOfEarlierRelease: this.written['image'] === EARLIER_IMAGE,
      state: undefined,
      sentState: '',
      rosterNumber: 0,
      granted: {},
      takeovers: [],
      goneIn: Infinity,
      ...(this.breaks && { broken: this.breaks }),
    });
    this.onCreate?.(this.pod(name));
    this.scheduler.schedule(this.pods, this.nodes, this.nowMs);
  }

  #send({ pod: name, state }: StepOf<'sendState'>): void {
    const pod = this.pod(name);
    pod.state = state;
    if (pod.addresses === undefined || state.changeAddresses === true) pod.addresses = state.addresses;
    pod.sentState = stateDigest(state);
  }

  #movePods(): void {
    this.scheduler.schedule(this.pods, this.nodes, this.nowMs);
    for (const pod of [...this.pods]) {
      if (pod.broken !== undefined) pod.startsIn = Infinity;
      if (pod.startsIn > 0) pod.startsIn--;
      if (pod.cutOff === undefined) pod.goneIn--;
      if (pod.goneIn <= 0) this.pods.splice(this.pods.indexOf(pod), 1);
    }
  }

  #setReady(pod: SimPod): void {
    const roster = pod.state?.roster;
    const isVoter =
      pod.state?.siteList !== undefined ||
      roster?.members.some(({ pod: member }) => member === memberOf(pod)) === true;
    const isTold = pod.state?.cordoned === true || pod.metadata.deletionTimestamp !== undefined;
    const ready = this.#mesh.running().includes(pod) && isVoter && !isTold && !pod.sick;
    if (ready !== pod.ready) pod.readySinceMs = this.nowMs;
    pod.ready = ready;
  }
}
