import { flat } from '../../common/flat.ts';
import { SIP_PORT } from '../../common/transport.ts';
import type { Owner, ReplicatedRecord } from '../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { parseProxyConfig, type ProxyConfig } from '../../schema/config/proxy-config.ts';
import { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Calls } from '../calls/call-table.ts';
import { copyOf } from '../calls/call-writer.ts';
import { MeshView, type ViewedMesh } from '../cluster/mesh-view.ts';
import type { Dispatcher } from '../b2bua/dispatch/dispatcher.ts';
import { newPod } from '../pod.ts';
import type { Rehoming } from '../calls/rehoming/rehoming.ts';
import type { MeshEvents } from '../failover/mesh-events.ts';
import { TargetHosts } from '../transport/dns/target-hosts.ts';
import { WatchedNames } from '../transport/dns/watched-names.ts';
import type { Receive, Sockets } from '../transport/sockets.ts';
import type { Wire } from '../transport/wire.ts';
import { ADDRESSES, inviteFor, replyTo } from './simulated-endpoints.ts';
import { standIn } from './stand-in.ts';

/** The settings of the real pod that decide which code a takeover runs. */
export type RehomingPolicy = Pick<ProxyConfig['rehoming'], 'body' | 'method'>;

/** Calls in each takeover. */
export const SIMULATED_CALLS = 20;
/** Name of the cluster, and of its only shard, listener and target. */
const NAME = 'simulated';
/**
 * The name of the simulated pod. For a string literal, V8 would compile comparisons that real names do not fit. So
 * `flat` copies it, which takes a length of 13 characters or more.
 */
const POD = flat('simulated-pod-0');
const BOOT = flat('simulated-boot');
/** At this pace, no leg waits for its turn. */
const LEGS_PER_SECOND = 10_000;

export interface SimulatedPodParts {
  readonly calls: Calls;
  readonly dispatcher: Dispatcher;
  readonly meshEvents: MeshEvents;
  readonly rehoming: Rehoming;
  readonly wire: Wire;
}

/**
 * A pod that takes over the same simulated calls again and again. It has no sockets, knows no other pods, and shares no
 * state with the real pod.
 */
export class SimulatedPod {
  readonly #pod: SimulatedPodParts;
  /** Messages that the endpoints have not replied to yet. */
  readonly #sent: { address: string; text: string }[] = [];
  #arrive: Receive | undefined;
  #calls = 0;
  #owner: Owner = { epoch: 1, pod: POD, boot: BOOT };

  /** `runtime` must not be that of the real pod, whose log and metrics would show the calls. */
  constructor(runtime: Runtime, rehoming: RehomingPolicy) {
    const config = simulatedConfig(rehoming);
    const mesh = new MeshView(POD, standIn(meshOfOnePod(() => this.#owner)));
    const replies = new RepeatedTask(runtime.wheel, 0, () => {
      this.reply();
      return false;
    });
    const sockets = simulatedSockets({
      send: ({ address }, text) => {
        this.#sent.push({ address, text });
        replies.wake();
      },
      start: (receive) => {
        this.#arrive = receive;
        return Promise.resolve();
      },
    });
    const hostNames = new WatchedNames(runtime);
    this.#pod = newPod({
      config,
      hostNames,
      mesh,
      runtime,
      relayChannel: { ask: () => undefined, close: () => Promise.resolve() },
      targetHosts: new TargetHosts(hostNames),
      tokens: new TokenKeys(config.mesh.keys),
      sockets: standIn(sockets),
      touchReport: () => undefined,
    });
    void this.#pod.wire.start(this.#pod.dispatcher.receive);
  }

  /** Begins the next takeover, unless the last one is still under way. The first steps also add a call each. */
  step(): void {
    if (this.#pod.rehoming.waiting > 0 || this.#sent.length > 0) return;
    this.#takeOver();
    if (this.#calls < SIMULATED_CALLS) this.#receive(inviteFor(this.#calls++), ADDRESSES.caller);
  }

  /** Lets the endpoints reply to all messages now, instead of at the next timer. */
  reply(): void {
    for (let sent = this.#sent.shift(); sent; sent = this.#sent.shift()) {
      const reply = replyTo(sent.text, sent.address);
      if (reply !== undefined) this.#receive(reply, sent.address);
    }
  }

  #receive(text: string, address: string): void {
    const flow = { listener: NAME, transport: 'UDP', address, port: SIP_PORT } as const;
    this.#arrive?.(flat(text), flow);
  }

  /** Turns the calls into copies, as a standby has them, and takes them over in the next epoch. */
  #takeOver(): void {
    const { meshEvents: events } = this.#pod;
    const records = [...this.#pod.calls.values()].map((call): ReplicatedRecord => {
      const { id: key, epoch, version, bytes } = copyOf(call);
      return { key, epoch, version, bytes, isStale: false };
    });
    for (const { key } of records)
      events.dispatch({ kind: 'merged', shard: NAME, key, ended: true, record: undefined });
    const previous = { ...this.#owner, pod: 'dead' };
    events.dispatch({ kind: 'member', pod: previous.pod, alive: false, reason: '' });
    const epoch = previous.epoch + 1;
    this.#owner = { epoch, pod: POD, boot: BOOT };
    events.dispatch({
      kind: 'takenOver',
      shard: NAME,
      epoch,
      firstEpoch: epoch,
      reason: 'dead',
      previous,
      inSync: true,
      unattendedMs: 0,
      records,
      why: '',
    });
  }
}

function simulatedConfig({ body, method }: RehomingPolicy): ProxyConfig {
  const parsed = parseProxyConfig({
    cluster: NAME,
    pod: POD,
    dataDir: '/nonexistent',
    roster: { members: [{ pod: POD, mesh: `${ADDRESSES.pod}:7946` }] },
    shards: [NAME],
    mesh: { keys: [{ id: NAME, secret: 'this key signs only simulated calls' }] },
    listeners: [{ name: NAME, bind: ADDRESSES.pod, transports: ['UDP'], sources: [ADDRESSES.caller] }],
    routes: [{ from: NAME, to: NAME, via: NAME }],
    targets: [{ name: NAME, addresses: [ADDRESSES.callee] }],
    capture: { recent: '1Mi' },
    // Transactions end after 1.6 instead of 32 s, and so take less memory.
    sip: { t1: '25ms' },
    rehoming: { body, method, legsPerSecond: LEGS_PER_SECOND, perPeer: { legsPerSecond: LEGS_PER_SECOND } },
  });
  if (!parsed.ok) throw new Error(`invalid config of the simulated pod: ${JSON.stringify(parsed.problems)}`);
  return parsed.value;
}

function meshOfOnePod(ownerOf: () => Owner): ViewedMesh {
  return {
    ownerOf,
    mayAct: () => true,
    isRenewed: () => true,
    suspectAfterMs: 0,
    put: () => 1,
    end: () => 1,
    merge: () => false,
    send: () => false,
    hasJustWoken: () => false,
    silentMembers: () => [],
    isCutOff: () => false,
    bootOf: () => '',
    framesTo: () => 0,
    isStuckTowards: () => false,
    streamTo: () => 0,
    hasEnded: () => false,
    copiesOfOthers: () => [],
    setLeaving: () => undefined,
    setResigned: () => undefined,
    renewRoster: () => undefined,
    setNextOwner: () => undefined,
    handOver: () => 'there is no other pod',
    report: () => {
      throw new Error('the simulated pod has no mesh');
    },
  };
}

function simulatedSockets({ send, start }: Pick<Sockets, 'send' | 'start'>): Sockets {
  return {
    send,
    start,
    close: () => Promise.resolve(),
    connectionTo: () => undefined,
    hasConnection: () => false,
    finishReading: () => 0,
    isConnected: () => false,
    open: () => undefined,
    tlsFailureOf: () => undefined,
  };
}
