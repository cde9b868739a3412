import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SIP_PORT } from '../../src/common/transport.ts';
import { at } from '../free-network.ts';
import { hostPort, type SocketAddress } from '../phones/phone-address.ts';
import { Phone } from '../phones/phone.ts';
import { StaticCluster } from '../static/static-cluster.ts';
import type { ConfigDocument } from '../static/static-config.ts';
import type { StaticPod } from '../static/static-pod.ts';
import { pause, until } from '../until.ts';
import { AgentCaller } from './agent-caller.ts';
import { ExampleAgent, type AgentPace, type AgentTasks } from './example-agent.ts';

const CALLERS_HOST = 1;
const HOSTS = { first: 2, second: 3, desk: 4 };
const CALLS_AT_ONCE = 20;
/** With the time that a group takes, this makes about 150 calls a second. */
const BETWEEN_GROUPS_MS = 100;
const HEARD_WITHIN_MS = 30_000;

/** The settings of a target whose servers replace each other. */
export const REPLACING = {
  whenServerLost: 'Replace',
  whenServerDrains: 'Replace',
  probe: { intervalSeconds: 1, timeoutSeconds: 1 },
};

/** Options of a farm. */
export interface AgentFarmOptions extends AgentPace {
  /** N in 127.0.N.0/24. */
  network: number;
  configure?: (config: ConfigDocument) => void;
}

/** Three pods between callers and two example agents. New calls go to the first agent while it is up. */
export class AgentFarm {
  readonly callers: AgentCaller[] = [];
  /** All processes, also those that have ended, oldest first. */
  readonly agents: ExampleAgent[] = [];
  /** Why calls have failed, by their names. */
  readonly faults = new Map<string, string>();
  readonly #options: AgentFarmOptions;
  readonly #folder = mkdtempSync(join(tmpdir(), 'rehome-agents-'));
  #phones: Phone | undefined;
  #cluster: StaticCluster | undefined;

  constructor(options: AgentFarmOptions) {
    this.#options = options;
  }

  get pods(): readonly StaticPod[] {
    return this.#cluster?.pods ?? [];
  }

  /** Where the calls and transfers of the agents go. */
  get desk(): SocketAddress {
    return at(this.#options.network, HOSTS.desk, SIP_PORT);
  }

  /** Resolves to the agents. Call `stop` even if it fails. */
  async start(): Promise<[ExampleAgent, ExampleAgent]> {
    const { configure, network } = this.#options;
    this.#phones = await Phone.open(at(network, CALLERS_HOST, SIP_PORT));
    const first = await this.startAgent(at(network, HOSTS.first, SIP_PORT));
    const second = await this.startAgent(at(network, HOSTS.second, SIP_PORT));
    const addresses = [first, second].map((agent) => hostPort(agent.at));
    this.#cluster = await StaticCluster.start({
      callees: addresses,
      network,
      configure: (config) => {
        config['targets'] = [
          { name: 'callees', addresses, ...REPLACING, transfers: 'Handle' },
          { name: 'desk', addresses: [hostPort(this.desk)] },
        ];
        config['routes'] = [
          ...(config['routes'] as object[]),
          { from: 'internal', to: 'desk', via: 'public' },
        ];
        configure?.(config);
      },
    });
    return [first, second];
  }

  async startAgent(address: SocketAddress, tasks: AgentTasks = {}): Promise<ExampleAgent> {
    const agent = await ExampleAgent.start(address, this.#folder, this.#options, tasks);
    this.agents.push(agent);
    return agent;
  }

  /** Places calls through these pods in turn; resolves to the number that were answered. */
  async place(count: number, pods = this.pods): Promise<number> {
    const before = this.callers.length;
    for (let placed = 0; placed < count; placed += CALLS_AT_ONCE) {
      const size = Math.min(CALLS_AT_ONCE, count - placed);
      await Promise.all(Array.from({ length: size }, (_, index) => this.#call(pods, placed + index)));
      await pause(BETWEEN_GROUPS_MS);
    }
    return this.callers.length - before;
  }

  /** Waits until each caller has heard so many agents, or its call has ended. */
  async untilHeard(agents: number): Promise<void> {
    const isDone = ({ agentsHeard, call }: AgentCaller): boolean =>
      agentsHeard >= agents || call.state !== 'answered';
    await until(() => this.callers.every(isDone), HEARD_WITHIN_MS, 'all callers to hear their agent');
  }

  /** Does what the `preStop` hook of an agent does: resolves when it has no calls. */
  async drain(agent: ExampleAgent): Promise<void> {
    const pod = this.pods.find(({ running }) => running);
    const { ok, status } = await fetch(`${pod?.url ?? ''}/servers/drain?address=${hostPort(agent.at)}`);
    if (!ok) throw new Error(`the drain request got ${String(status)}`);
  }

  /** Holds and ends all calls; resolves to the number in which that worked. */
  async finish(): Promise<number> {
    let good = 0;
    for (let first = 0; first < this.callers.length; first += CALLS_AT_ONCE) {
      const some = this.callers.slice(first, first + CALLS_AT_ONCE);
      good += (await Promise.all(some.map((caller) => this.#finish(caller)))).filter(Boolean).length;
    }
    return good;
  }

  async stop(): Promise<void> {
    await this.#cluster?.stop();
    for (const agent of this.agents) await agent.stop();
    for (const caller of this.callers) caller.close();
    await this.#phones?.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #finish(caller: AgentCaller): Promise<boolean> {
    const faults = await caller.finish();
    if (faults.length > 0) this.faults.set(caller.call.name, faults.join('; '));
    return faults.length === 0;
  }

  async #call(pods: readonly StaticPod[], number: number): Promise<void> {
    const pod = pods[number % pods.length];
    if (!pod || !this.#phones) throw new Error('the farm has not started');
    const caller = await AgentCaller.listen(this.#phones.place(pod.place.public, `line-${String(number)}`));
    const status = await caller.call.established;
    if (status === 200) {
      this.callers.push(caller);
    } else {
      this.faults.set(caller.call.name, `its INVITE got ${String(status)}`);
      caller.close();
    }
  }
}
