import type { HookClient } from '../../../src/proxy/b2bua/hooks/hook-client.ts';
import type { Call } from '../../../src/proxy/calls/call.ts';
import type { MoveResult } from '../../../src/proxy/failover/call-moves/call-moves.ts';
import type { ProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { proxyConfig } from '../../unit/proxy/fakes.ts';
import type { SimNode } from '../node.ts';
import { streamOf } from '../random.ts';
import { World, type WorldOptions } from '../world.ts';
import { People, type CallEnds, type CallWishes } from './endpoints/people.ts';
import type { Habits, PhoneDialog } from './endpoints/phone-dialog.ts';
import { judge, type CdrSummary, type Violation } from './judge.ts';
import { SimDns } from './sim-dns.ts';
import { SimProxy, type SimProxyParts } from './sim-proxy.ts';
import { addressOf, PBX, PHONES, podAt, SERVICE, SipNetwork } from './sip-network.ts';
import { firstCallerOf } from '../../../src/dialog/record/either-leg.ts';

/** A drain polls at this interval. It waits for promises, which settle only between two steps. */
const STEP_MS = 50;
const PROMISE_TURNS = 4;
/** How long calls may take to end, and how long the pods then have for what is left. */
const END_WITHIN_MS = 180_000;
const SETTLE_MS = 2_000;

/** Where pods, witnesses and further PBXs are. */
export interface Layout extends Pick<
  WorldOptions,
  'siteDelayMs' | 'sites' | 'takeoverAfterMs' | 'witnesses'
> {
  readonly pbxs?: readonly { address: string; site?: string }[];
  /** Whether the private networks of the sites are routed, instead of overlapping. */
  readonly isRouted?: boolean;
  /** Returns the reply of the media relay in the network of a pod; undefined for none. */
  readonly askRelay?: (pod: string, text: string, relay: string) => string | undefined;
  readonly hookClientOf?: (pod: string) => HookClient;
  readonly onPodMessage?: (to: string, payload: Uint8Array) => void;
  /** Further settings of the listener `public`. */
  readonly forPhones?: object;
  readonly accountTables?: SimProxyParts['accountTables'];
  /** The `contact` of a listener. */
  readonly contactOf?: (pod: string, listener: string) => string | undefined;
  readonly contactTransports?: readonly string[] | undefined;
  /** Adds to the config of a pod what no document has, such as number tables. */
  readonly completeConfig?: (config: ProxyConfig) => ProxyConfig;
  /** Those of the listeners; by default UDP. */
  readonly transports?: readonly string[];
  readonly habits?: Habits;
  /** Adds a feature to each process. */
  readonly onStart?: (name: string, pod: SimProxy['pod']) => void;
}

/** Real pods on a simulated mesh, between phones and a PBX. Throws if two pods act for a call, or a pod logs an error. */
export class CallWorld {
  readonly world: World;
  readonly pods: readonly string[];
  readonly sip: SipNetwork;
  readonly dns: SimDns;
  readonly people: People;
  readonly cdrs: CdrSummary[] = [];
  readonly #proxies = new Map<string, SimProxy>();
  readonly #errors: string[] = [];
  readonly #layout: Layout;
  readonly #seed: number;
  #settings: Record<string, unknown>;

  /** Pods are named by the letters from A. Each gets two shards at first. `settings` replace those of their configs. */
  constructor(seed: number, count = 3, settings: Record<string, unknown> = {}, layout: Layout = {}) {
    this.#settings = settings;
    this.#layout = layout;
    this.#seed = seed;
    this.pods = Array.from({ length: count }, (_, index) => String.fromCharCode(65 + index));
    const shards = this.pods.flatMap((pod) => [`${pod}1`, `${pod}2`]);
    this.world = new World(seed, {
      ...layout,
      pods: [...this.pods],
      shards,
      preferred: new Map(shards.map((shard) => [shard, shard.charAt(0)])),
      isChecked: false,
      suspectAfterMs: proxyConfig({ failover: settings['failover'] }).failover.suspectAfterMs,
      replicationFactor: (settings['replication'] as { factor?: number } | undefined)?.factor,
      newProgram: (node) => (node.role === 'witness' ? undefined : this.#start(node)),
    });
    this.sip = new SipNetwork(this.world.network, seed, (pod) => this.#proxies.get(pod));
    this.dns = new SimDns(this.world.network);
    this.people = new People(
      this.sip.surroundings(PHONES),
      this.sip.surroundings(PBX),
      SERVICE,
      layout.habits,
    );
    this.sip.connect(PHONES, this.people.phones);
    this.sip.connect(PBX, this.people.pbx);
    this.sip.isRouted = layout.isRouted ?? false;
    for (const { address, site } of layout.pbxs ?? [])
      this.sip.connect(address, this.people.addPbx(this.sip.surroundings(address)), site);
    this.world.startAll();
  }

  /** Advances the clock. */
  async run(forMs: number): Promise<void> {
    for (let leftMs = forMs; leftMs > 0; leftMs -= STEP_MS) {
      this.world.run(Math.min(leftMs, STEP_MS));
      this.#check();
      for (let turn = 0; turn < PROMISE_TURNS; turn++) await Promise.resolve();
    }
  }

  /** Changes settings of all pods, also of those that start later. */
  configure(settings: Record<string, unknown>): void {
    this.#settings = { ...this.#settings, ...settings };
    for (const [name, { loop, pod }] of this.#proxies)
      loop.timer(() => {
        pod.live.replace(this.#configOf(name));
      });
  }

  /** Changes settings of the running process of one pod. */
  configureOne(name: string, settings: Record<string, unknown>): void {
    const { loop, pod } = this.proxy(name);
    loop.timer(() => {
      pod.live.replace(this.#configOf(name, settings));
    });
  }

  /** Begins a call through a pod, whose ends do nothing by themselves. */
  call(pod: string, wishes: CallWishes = {}): CallEnds {
    const plain = { ringMs: 0, status: 200, provisional: [100, 180], isQuiet: true };
    return this.people.call({ ...plain, to: addressOf(pod, PHONES), ...wishes });
  }

  /** Lets all calls end, and judges them. */
  async finish(): Promise<Violation[]> {
    await this.settle(() => this.people.areDone);
    const { middleboxes, sitePods, strays, tap, wire } = this.sip;
    return judge(wire, this.cdrs, { farms: middleboxes?.farms, sitePods, strays, tap });
  }

  /** Runs until the endpoints `areDone`, and the pods have no calls. */
  async settle(areDone: () => boolean): Promise<void> {
    const untilMs = this.world.nowMs + END_WITHIN_MS;
    while (!(areDone() && this.#havePodsLetGo()) && this.world.nowMs < untilMs) await this.run(1_000);
    await this.run(SETTLE_MS);
  }

  /** The pods that act for a call now. */
  actors({ name }: CallEnds): string[] {
    return this.pods.filter((pod) =>
      this.#callsAt(pod).some(({ record }) => firstCallerOf(record).callId === name),
    );
  }

  /** Moves a call to another pod from the one that acts for it; undefined if that is not possible now. */
  move(
    ends: CallEnds,
    to: string,
    settled: (result: MoveResult) => void = () => undefined,
  ): string | undefined {
    const [from] = this.actors(ends);
    if (from === undefined || from === to) return undefined;
    const call = this.#callsAt(from).find(({ record }) => firstCallerOf(record).callId === ends.name);
    const moves = this.proxy(from).pod.callMoves;
    if (!call || !moves.mayMove(call, to)) return undefined;
    this.proxy(from).loop.timer(moves.move.bind(moves, call, to, settled));
    return from;
  }

  /** The pod that an end of a call sends to. */
  podOf(dialog: PhoneDialog | undefined): string | undefined {
    return dialog && podAt(dialog.state.target.replace(/^sip:(.*@)?/, ''));
  }

  proxy(pod: string): SimProxy {
    const proxy = this.#proxies.get(pod);
    if (!proxy) throw new Error(`${pod} has not been started`);
    return proxy;
  }

  #havePodsLetGo(): boolean {
    const calls = this.pods.flatMap((pod) => [...this.proxy(pod).pod.calls.values()]);
    return (
      calls.every(({ phase }) => phase.name === 'relayed') &&
      this.world.shards.every((shard) => this.world.actor(shard))
    );
  }

  /** The answered calls that a pod acts for. */
  #callsAt(pod: string): Call[] {
    const node = this.world.node(pod);
    return [...(node.running ? this.proxy(pod).pod.calls.values() : [])].filter(
      ({ phase, record }) => (phase.name === 'up' || phase.name === 'ending') && node.mayAct(record.shard),
    );
  }

  #start(node: SimNode): SimProxy {
    const proxy = new SimProxy(node, {
      network: this.world.network,
      dns: this.dns,
      streamOf: (part) => streamOf(this.#seed, `${node.boot} ${part}`),
      config: this.#configOf(node.name),
      send: this.sip.sendFromPod.bind(this.sip, node.name),
      askRelay: this.#layout.askRelay?.bind(undefined, node.name),
      hookClient: this.#layout.hookClientOf?.(node.name),
      onPodMessage: this.#layout.onPodMessage,
      accountTables: this.#layout.accountTables,
      writeCdr: (line) => this.cdrs.push(JSON.parse(line) as CdrSummary),
      logError: (text) => this.#errors.push(`${node.name} has logged: ${text}`),
    });
    this.#proxies.set(node.name, proxy);
    this.#layout.onStart?.(node.name, proxy.pod);
    return proxy;
  }

  #configOf(pod: string, settings: Record<string, unknown> = {}): ProxyConfig {
    const listener = (name: string, endpoint: string): Record<string, unknown> => ({
      name,
      bind: addressOf(pod, endpoint).split(':')[0],
      transports: this.#layout.transports ?? ['UDP'],
      sources: ['any'],
      contact: this.#layout.contactOf?.(pod, name),
      contactTransports: this.#layout.contactTransports,
    });
    const { sites, witnesses = [] } = this.#layout;
    const members = [...this.pods, ...witnesses].map((each) => ({
      pod: each,
      mesh: `${each}.example:7946`,
      role: witnesses.includes(each) ? 'witness' : 'proxy',
      ...(sites && { site: sites[each] }),
    }));
    const config = proxyConfig({
      pod,
      shards: this.world.shards,
      roster: { members },
      ...(sites && {
        placement: Object.fromEntries(this.world.shards.map((shard) => [shard, shard.charAt(0)])),
      }),
      listeners: [{ ...listener('public', PHONES), ...this.#layout.forPhones }, listener('trunk', PBX)],
      routes: [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['INVITE', 'REGISTER'] } }],
      targets: [{ name: 'pbx', addresses: [PBX] }],
      replication: {},
      ...this.#settings,
      ...settings,
    });
    return this.#layout.completeConfig?.(config) ?? config;
  }

  #check(): void {
    const [error] = this.#errors;
    if (error !== undefined) throw new Error(error);
    const ids = new Set<string>();
    for (const pod of this.pods)
      for (const { record } of this.#callsAt(pod)) {
        if (ids.has(record.id))
          throw new Error(`at ${this.world.nowMs.toFixed(0)} ms two pods act for one call`);
        ids.add(record.id);
      }
  }
}
