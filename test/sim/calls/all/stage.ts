import type { HookClient } from '../../../../src/proxy/b2bua/hooks/hook-client.ts';
import { withTables } from '../../../../src/proxy/routing/numbers/numbered-routing.ts';
import { useCallFile, type SimCallFile } from '../../call-file.ts';
import { conditionsOf } from '../../chaos.ts';
import type { Network } from '../../network.ts';
import { streamOf } from '../../random.ts';
import { CallWorld, type Layout } from '../call-world.ts';
import { REQUEST_ID } from '../endpoints/phone-dialog.ts';
import { pick } from '../endpoints/pick.ts';
import type { LastingFailure } from '../lasting-failures.ts';
import { Peer } from '../peers/peer.ts';
import { SimReceiver } from '../sim-receiver.ts';
import { SimService } from '../sim-service.ts';
import { INNER_SERVICE, PHONES, SERVICE } from '../sip-network.ts';
import { SimRelay } from '../sites/sim-relay.ts';
import { SteeredWorld } from '../steered-world.ts';
import { CallMemory } from './call-memory.ts';
import { longerStartMsOf, type Outage, type Scenario, type Trouble } from './scenario.ts';
import { habitsOf, habitsOfPeer, RELAYS, settingsOf, SITE_OF, sitesOf } from './setup.ts';
import { firstCallerOf } from '../../../../src/dialog/record/either-leg.ts';
import { accountTableWith, WITH_ACCOUNTS } from './accounts.ts';

const REQUEST_ID_LINE = new RegExp(`${REQUEST_ID}: (.*)`);
const TABLE = {
  targets: [{ name: 'pbx' }],
  find: () => ({ target: 'pbx', pattern: '*', file: 'numbers.csv', line: 2 }),
};
const RANKED_TABLE = {
  targets: [{ name: 'cheap' }, { name: 'pbx' }],
  find: () => ({ ...TABLE.find(), target: 'cheap', further: [TABLE.find()] }),
};
const BUSY_PODS = ['A', 'D'];
const BERLIN = { country: 'DE', areaCode: '30' };

function siteServiceOf(pod: string, listener: string): string {
  return `${listener === 'public' ? 203 : 10}.0.0.${Object.values(SITE_OF).indexOf(SITE_OF[pod]) + 2}:5060`;
}

/** What has happened to a pod. A fault of several pods is noted for each. */
export interface Fault {
  readonly kind: Trouble | Outage | LastingFailure | 'join' | 'exit' | 'noTable';
  /** For a server or a relay, its address. */
  readonly pod: string;
  /** The other end of a broken link or path. */
  peer?: string | undefined;
  readonly atMs: number;
  untilMs: number;
  /** The calls that the pod had at that moment. */
  readonly calls: readonly string[];
}

/** The cluster of a scenario: the processes of its pods, their files, relays and hook, and the faults so far. */
export class Stage {
  readonly scenario: Scenario;
  readonly run: CallWorld;
  readonly network: Network;
  readonly receiver: SimReceiver;
  readonly service: SimService;
  readonly peers: readonly Peer[];
  readonly steered: SteeredWorld;
  readonly faults: Fault[] = [];
  /** The processes that have started after the first ones. */
  readonly starts: { pod: string; atMs: number }[] = [];
  /** By site and host. */
  readonly relays = new Map<string, SimRelay>();
  /** The pods to which others have forwarded each request of an endpoint, by its id. */
  readonly forwards = new Map<string, Set<string>>();
  readonly draining = new Set<string>();
  readonly memory = new CallMemory();
  /** The values of `contact` that the listeners have. */
  readonly contacts = new Set<string>();
  readonly #random: () => number;
  readonly #withoutTable = new Set<string>();
  readonly #files = new Map<string, SimCallFile>();

  constructor(scenario: Scenario) {
    this.scenario = scenario;
    this.#random = streamOf(scenario.seed, 'stage');

    for (const site of sitesOf(scenario))
      for (const host of RELAYS)
        this.relays.set(site + host, new SimRelay(`203.0.113.${this.relays.size + 1}`));
    this.run = new CallWorld(scenario.seed, scenario.pods, settingsOf(scenario), this.#layout());
    this.network = this.run.world.network;
    this.receiver = new SimReceiver(this.network);
    this.service = new SimService(this.run, streamOf(scenario.seed, 'service'));
    this.service.onChange = (pod) => this.note('service', pod);
    this.run.sip.readyPods = () => this.run.pods.filter((pod) => this.service.has(pod));
    this.peers = scenario.peers.map(
      (plan) => new Peer(this.run, plan, habitsOfPeer.bind(undefined, scenario), longerStartMsOf(scenario)),
    );
    this.steered = new SteeredWorld(this.run);
    this.network.conditions = this.run.sip.conditions = conditionsOf(scenario.network);
    for (const pod of this.run.pods) this.#equip(pod);
    for (const pod of scenario.traits.has('sites') ? this.run.pods : [])
      for (const listener of ['public', 'trunk'])
        this.run.sip.siteServices.set(siteServiceOf(pod, listener), pod);
  }

  /** The pods whose process runs. */
  get running(): string[] {
    return this.run.pods.filter((pod) => this.isUp(pod));
  }

  isUp(pod: string): boolean {
    return this.run.world.node(pod).mesh !== undefined;
  }

  /** Whether those who know the pod's own address use it. Unlike the Service, they do not probe it. */
  isReady(pod: string): boolean {
    const isReached = !this.run.sip.offline.has(this.siteOf(pod));
    return this.isUp(pod) && isReached && !this.draining.has(pod) && !this.#withoutTable.has(pod);
  }

  siteOf(pod: string): string {
    return this.scenario.traits.has('sites') ? (SITE_OF[pod] ?? '') : '';
  }

  /** Starts a new process at the same address. A `newPod` has to wait for its number table. */
  start(pod: string, newPod = false): void {
    if (newPod && this.scenario.traits.has('table')) this.#withholdTable(pod);
    this.starts.push({ pod, atMs: this.network.nowMs });
    this.run.world.node(pod).start();
    if (this.run.pods.includes(pod)) this.#equip(pod);
  }

  /** Ends a process as SIGTERM does. */
  async stop(name: string): Promise<void> {
    const { loop, pod, readiness } = this.run.proxy(name);
    readiness.isDraining = true;
    this.draining.add(name);
    await (this.scenario.traits.has('steering') ? this.steered.drain(name) : pod.newDrain(() => []).run());
    await new Promise<void>((resolve) => {
      loop.timer(() => {
        pod.cdrs.flush();
        pod.cdrQueue.share();
        loop.afterOutput(resolve);
      });
    });
    this.#files.get(name)?.flush();
    this.run.world.node(name).crash();
    this.draining.delete(name);
  }

  /** Notes a fault that begins now, and calls `end` when it is over. */
  note(kind: Fault['kind'], pod: string, forMs = 0, end?: () => void): Fault {
    const { nowMs } = this.network;
    const table = this.run.pods.includes(pod) ? [...this.run.proxy(pod).pod.calls.values()] : [];
    const calls = table
      .filter(({ phase }) => phase.name !== 'relayed')
      .map(({ record }) => firstCallerOf(record).callId);
    const fault = { kind, pod, atMs: nowMs, untilMs: nowMs + forMs, calls };
    this.faults.push(fault);
    if (end) this.network.after(forMs, end);
    return fault;
  }

  pick<T>(from: readonly T[]): T {
    return pick(from, this.#random());
  }

  between(low: number, high: number): number {
    return low + (high - low) * this.#random();
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  #equip(pod: string): void {
    const { traits } = this.scenario;
    if (this.#withoutTable.has(pod)) this.run.proxy(pod).tables.missing = [{ source: 'numbers.csv' }];
    this.run.proxy(pod).loop.isBusy = traits.has('busy') && BUSY_PODS.includes(pod);
    if (traits.has('receiver')) this.receiver.serve(this.run.proxy(pod));
    if (traits.has('aftermath')) this.memory.watch(pod, this.run.proxy(pod));
    if (traits.has('callFile'))
      this.#files.set(pod, useCallFile(this.run.world.node(pod), this.network, this.#files.get(pod)?.pieces));
    if (traits.has('steering')) void this.steered.steer(pod);
  }

  /** As the manual recommends: for endpoints on UDP, and with sites the Service of the pod's own. */
  #contactOf(pod: string, listener: string): string | undefined {
    const { traits } = this.scenario;
    if (traits.has('targetContact')) this.contacts.add(INNER_SERVICE);
    if (!traits.has('lastingContact')) return undefined;
    const service = listener === 'public' ? SERVICE : INNER_SERVICE;
    const contact = traits.has('sites') ? siteServiceOf(pod, listener) : service;
    this.contacts.add(contact);
    return contact;
  }

  #withholdTable(pod: string): void {
    this.#withoutTable.add(pod);
    this.steered.unready.add(pod);
    this.note('noTable', pod, this.between(500, 8_000), () => {
      this.#withoutTable.delete(pod);
      this.run.proxy(pod).tables.missing = [];
      this.steered.unready.delete(pod);
      this.run.configureOne(pod, {});
    });
  }

  #layout(): Layout {
    const { peers, pods, servers, traits } = this.scenario;
    const accounts = accountTableWith(peers);
    return {
      ...(traits.has('sites') && { sites: SITE_OF }),
      witnesses: pods % 2 === 0 ? ['W'] : [],
      isRouted: servers === 'routed',
      transports: ['UDP', 'TCP'],
      contactOf: this.#contactOf.bind(this),
      contactTransports: traits.has('balancer') ? ['UDP', 'TCP'] : undefined,
      habits: { ...habitsOf(this.scenario, PHONES), fieldsFor: () => [] },
      askRelay: (pod, text, host) => this.relays.get(this.siteOf(pod) + host)?.answer(text),
      hookClientOf: this.#hookClientOf.bind(this),
      ...(traits.has('accounts') && { forPhones: WITH_ACCOUNTS, accountTables: () => accounts }),
      onPodMessage: (to, payload) => {
        const id = REQUEST_ID_LINE.exec(Buffer.from(payload).toString('latin1'))?.[1];
        if (id) this.forwards.set(id, (this.forwards.get(id) ?? new Set()).add(to));
      },
      completeConfig: (config) => ({
        ...config,
        ...(traits.has('dialing') && {
          listeners: config.listeners.map((each) => ({ ...each, dialing: BERLIN })),
        }),
        ...(!this.#withoutTable.has(config.pod) && {
          routes: withTables(config.routes, () => (traits.has('priorities') ? RANKED_TABLE : TABLE)),
        }),
      }),
    };
  }

  /** The hook takes its time, sometimes more than the pod gives it, and rejects one call. */
  #hookClientOf(pod: string): HookClient {
    return {
      connect: (_hook, connected) => {
        connected();
        return () => undefined;
      },
      post: (_hook, json, use) => {
        const { loop } = this.run.proxy(pod);
        const { callId } = JSON.parse(json) as { callId: string };
        const answer = JSON.stringify(
          callId === 'call1' ? { reject: { status: 603 } } : { targets: ['pbx'] },
        );
        this.network.after(this.between(1, this.pick([10, 200, 900])), () => loop.timer(() => use(answer)));
        return () => undefined;
      },
    };
  }
}
