import type { DialogRecord } from '../../../src/dialog/record/record.ts';
import { encodeRecord } from '../../../src/dialog/record/snapshot.ts';
import type { MeshReport, Owner, ShardReport, TakenOver } from '../../../src/mesh/protocol/index.ts';
import { Decisions } from '../../../src/proxy/base/decisions.ts';
import { LiveConfig } from '../../../src/proxy/base/live-config.ts';
import { ProxyMetrics } from '../../../src/proxy/base/metrics.ts';
import { PodClock } from '../../../src/proxy/base/pod-clock.ts';
import type { Runtime } from '../../../src/proxy/base/runtime.ts';
import { Sites } from '../../../src/proxy/base/sites.ts';
import { CallTable } from '../../../src/proxy/calls/call-table.ts';
import { ServerCalls } from '../../../src/proxy/calls/server-calls.ts';
import { GatewayPods } from '../../../src/proxy/cluster/reach/gateway-pods.ts';
import { LocalGateways } from '../../../src/proxy/cluster/reach/local-gateways.ts';
import { MeshView, type ViewedMesh } from '../../../src/proxy/cluster/mesh-view.ts';
import {
  decodePodMessage,
  type PodMessage,
  type RecordCopy,
} from '../../../src/proxy/cluster/pod-message.ts';
import { ReachTable } from '../../../src/proxy/cluster/reach/reach-table.ts';
import { RegisteredGateways } from '../../../src/proxy/cluster/registered-trunks/registered-gateways.ts';
import { Servers } from '../../../src/proxy/routing/targets/servers.ts';
import { idleLoop, type Clock } from '../../../src/runtime/clock.ts';
import { Lag } from '../../../src/runtime/lag.ts';
import { newLogger } from '../../../src/runtime/logger.ts';
import { TimingWheel } from '../../../src/runtime/timing-wheel.ts';
import { parseProxyConfig, type ProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { sampleDocument } from '../schema/sample-document.ts';

/** The pod under test, its only shard, and the epoch in which pods own it. */
export const POD = 'a';
export const SHARD = 't';
export const EPOCH = 9;

/** The condition by which a route lets everyone call a target with credentials. */
export const FROM_ANYONE = { source: ['0.0.0.0/0', '::/0'] };
/** The route of {@link proxyConfig}, with that condition. */
export const OPEN_ROUTES = [{ from: 'public', match: FROM_ANYONE, to: 'pbx', via: 'trunk' }];

/**
 * The config of a pod with a public listener and one for its target. Settings of the top level can be replaced.
 * A listener is trusted, also with `any`, unless it has the key `trusted`.
 */
export function proxyConfig(changes: Record<string, unknown> = {}): ProxyConfig {
  const document = sampleDocument({
    pod: POD,
    roster: { members: ['a', 'b', 'c'].map((pod) => ({ pod, mesh: `${pod}.example:7946` })) },
    shards: [SHARD],
    listeners: [
      {
        name: 'public',
        formerNames: ['outside'],
        bind: '203.0.113.1',
        transports: ['UDP', 'TCP'],
        sources: ['any'],
      },
      { name: 'trunk', bind: '10.0.0.1', transports: ['UDP', 'TCP'], sources: ['any'] },
    ],
    routes: [{ from: 'public', to: 'pbx', via: 'trunk' }],
    targets: [{ name: 'pbx', addresses: ['10.0.0.9'] }],
    replication: { durability: 'async' },
    ...changes,
  });
  const listeners = (document['listeners'] as object[]).map((listener) => ({ trusted: true, ...listener }));
  const parsed = parseProxyConfig({ ...document, listeners });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

const GOLDEN_RATIO = 0.618_034;

/** A clock that stands still until it is advanced. Timers run in the order in which they are due. */
export class ManualClock implements Clock {
  #timeMs = 0;
  #timers: { atMs: number; callback: () => void }[] = [];

  nowMs(): number {
    return this.#timeMs;
  }

  after(delayMs: number, callback: () => void): void {
    this.#timers.push({ atMs: this.#timeMs + delayMs, callback });
    this.#timers.sort((one, other) => one.atMs - other.atMs);
  }

  /** Lets time pass without running timers, as in a process that is busy or paused. */
  sleep(byMs: number): void {
    this.#timeMs += byMs;
  }

  advance(byMs: number): void {
    const untilMs = this.#timeMs + byMs;
    for (let next = this.#timers[0]; next && next.atMs <= untilMs; next = this.#timers[0]) {
      this.#timers.shift();
      this.#timeMs = Math.max(this.#timeMs, next.atMs);
      next.callback();
    }
    this.#timeMs = untilMs;
  }
}

/**
 * A runtime on this clock, with a silent log and predictable random values that differ from each other. Its output goes to
 * `lines`.
 */
export function fakeRuntime(clock: Clock, lines: string[] = []): Runtime {
  let drawn = 0;
  const wheel = new TimingWheel(clock);
  return {
    log: newLogger('silent', {}),
    metrics: new ProxyMetrics(),
    decisions: new Decisions(),
    wheel,
    lag: new Lag(wheel, () => clock.nowMs()),
    loop: idleLoop(clock),
    random: {
      hex: (digits) => (++drawn).toString(16).padStart(digits, '0').slice(-digits),
      next: () => (++drawn * GOLDEN_RATIO) % 1,
    },
    monotonicMs: () => clock.nowMs(),
    wallMs: () => clock.nowMs(),
    clock: new PodClock(1, { steadyMs: () => clock.nowMs(), systemMs: () => Math.floor(clock.nowMs()) }),
    writeLine: (line) => {
      lines.push(line);
    },
  };
}

/** A table of calls for a pod without targets. */
export function newCallTable(runtime: Runtime): CallTable {
  return new CallTable(
    runtime,
    new ServerCalls(
      new Servers(runtime, { config: proxyConfig(), reach: loneReach(), runtime, sites: sitesOf() } as never),
    ),
    {} as never,
  );
}

/** The sites of a pod with this config; by default, none. */
export function sitesOf(config: ProxyConfig = proxyConfig()): Sites {
  return new Sites(new LiveConfig(config, {} as Runtime));
}

const SHARD_REPORT: ShardReport = {
  shard: SHARD,
  owner: { pod: POD, epoch: EPOCH, boot: 'x' },
  role: 'owner',
  phase: 'active',
  inSync: false,
  standbys: ['b'],
  standbysInSync: ['b'],
  remoteCopiesInSync: 0,
  sequence: 5,
  acknowledged: 5,
  records: 3,
  digest: 0,
  ended: 0,
  isSuccessorDue: false,
  claimFailure: '',
};

export function shardReport(changes: Partial<ShardReport> = {}): ShardReport {
  return { ...SHARD_REPORT, ...changes };
}

/** The report of a settled mesh of three pods. */
export function meshReport(changes: Partial<MeshReport> = {}): MeshReport {
  return {
    pod: POD,
    voterId: 'v0',
    boot: 'b0',
    roster: { number: 2, conflict: false, members: 3, majority: 2, adoptedAtMs: 0 },
    voter: true,
    settled: true,
    majorityAlive: true,
    members: ['b', 'c'].map((pod) => ({
      pod,
      role: 'proxy',
      alive: true,
      linked: true,
      rttMs: 1,
      voter: true,
    })),
    shards: [shardReport()],
    granted: new Map(),
    ...changes,
  };
}

/** A mesh without a network. The pod under test sees it through `view`. */
export class FakeMesh implements ViewedMesh {
  readonly view: MeshView;
  readonly suspectAfterMs = 1_000;
  /** The owner of each shard. */
  readonly owners: Map<string, string> = new Map();
  /** Messages to other pods. */
  readonly sent: { pod: string; message: PodMessage }[] = [];
  /** What happened to records, in order: `put KEY`, `end KEY`, `merge KEY`. */
  readonly records: string[] = [];
  /** Whether this pod holds the lease of its shards. */
  hasLease = true;
  /** Whether this process was paused until a moment ago. */
  isFreshlyAwake = false;
  /** Whether this pod has streams with the others. */
  isLinked = true;
  /** Pods that are neither heard nor proven to have ended. */
  silent: string[] = [];
  /** Why handovers are refused; undefined if they are not. */
  refusal: string | undefined;
  isLeaving = false;
  sequence = 0;
  /** The epoch of all owners. */
  epoch: number = EPOCH;

  constructor() {
    this.view = new MeshView(POD, this);
  }

  /** The pod under test owns the shard and has all copies. */
  own(shard: string = SHARD): void {
    this.owners.set(shard, POD);
    this.view.setReady(shard);
  }

  /** Another pod owns the shard. */
  lose(shard: string, pod: string): void {
    this.owners.set(shard, pod);
    this.view.update({ kind: 'lost', shard, epoch: EPOCH, owner: this.#owner(pod) });
  }

  setAlive(pod: string, alive = true): void {
    this.view.update({ kind: 'member', pod, alive, reason: '' });
  }

  setStandbys(inSync: number, shard: string = SHARD): void {
    this.view.update({ kind: 'standbys', shard, inSync });
  }

  put({ shard, key }: { shard: string; key: string }): number {
    this.records.push(`put ${key}`);
    return this.owners.get(shard) === POD ? ++this.sequence : 0;
  }

  end(_shard: string, key: string): number {
    this.records.push(`end ${key}`);
    return ++this.sequence;
  }

  merge({ key }: { key: string }): boolean {
    this.records.push(`merge ${key}`);
    return true;
  }

  send(pod: string, payload: Uint8Array): boolean {
    const message = decodePodMessage(payload);
    if (message === undefined) throw new Error('unreadable pod message');
    if (this.isLinked) this.sent.push({ pod, message });
    return this.isLinked;
  }

  hasJustWoken(): boolean {
    return this.isFreshlyAwake;
  }

  mayAct(shard: string): boolean {
    return this.hasLease && this.owners.get(shard) === POD;
  }

  isRenewed(shard: string): boolean {
    return this.mayAct(shard);
  }

  copiesOfOthers(): Uint8Array[] {
    return [];
  }

  ownerOf(shard: string): Owner | undefined {
    const pod = this.owners.get(shard);
    return pod === undefined ? undefined : this.#owner(pod);
  }

  setNextOwner(): void {
    // Tests set the owners themselves.
  }

  setResigned(): void {
    // No other pod takes the shards.
  }

  renewRoster(): void {
    // There are no voters.
  }

  framesTo(): number {
    return 0;
  }

  isStuckTowards(): boolean {
    return false;
  }

  streamTo(): number {
    return 1;
  }

  /** The process of a pod is that of `takenOver` while the pod is alive or silent. */
  bootOf(pod: string): string {
    return this.view.isAlive(pod) || this.silent.includes(pod) ? 'x' : '';
  }

  hasEnded(_shard: string, key: string): boolean {
    return this.records.includes(`end ${key}`);
  }

  setLeaving(isLeaving: boolean): void {
    this.isLeaving = isLeaving;
  }

  isCutOff(): boolean {
    return false;
  }

  silentMembers(): string[] {
    return this.silent;
  }

  handOver(shard: string, pod: string): string | undefined {
    this.records.push(`hand over ${shard} to ${pod}`);
    return this.refusal;
  }

  report(): MeshReport {
    return meshReport();
  }

  #owner(pod: string): Owner {
    return { pod, epoch: this.epoch, boot: 'x' };
  }
}

/** The event by which the pod under test gets a shard, by handover from pod `b` unless changed. */
export function takenOver(copies: readonly RecordCopy[], changes: Partial<TakenOver> = {}): TakenOver {
  return {
    kind: 'takenOver',
    shard: SHARD,
    epoch: EPOCH,
    firstEpoch: changes.epoch ?? EPOCH,
    reason: 'handover',
    previous: { pod: 'b', epoch: EPOCH - 1, boot: 'x' },
    inSync: true,
    records: copies.map(({ id: key, ...copy }) => ({ ...copy, key, isStale: false })),
    why: '',
    unattendedMs: 0,
    ...changes,
  };
}

/** A record as other pods send it. */
export function copyOfRecord(record: DialogRecord): RecordCopy {
  const { shard, id, epoch, version } = record;
  return { shard, id, epoch, version, bytes: encodeRecord(record) };
}

/** The gateways of a pod in a cluster without sites. */
export function withoutGateways(): GatewayPods {
  const mesh = { pod: POD, alivePods: () => [], isAlive: () => false };
  const live = new LiveConfig(proxyConfig(), fakeRuntime({ nowMs: () => 0, after: () => undefined }));
  const registeredGateways = new RegisteredGateways({
    live,
    mesh,
    registered: { onNewHolder: () => undefined },
  });
  const parts = { leaving: new Set(), mesh, reach: loneReach(), registeredGateways, sites: new Sites(live) };
  return new GatewayPods({ ...parts, localGateways: new LocalGateways(parts) });
}

/** The table of a pod without neighbours. */
export function loneReach(): ReachTable {
  const registeredGateways = { decides: () => false };
  return new ReachTable({
    mesh: { pod: POD, alivePods: () => [] },
    monotonicMs: () => 0,
    registeredGateways,
  });
}
