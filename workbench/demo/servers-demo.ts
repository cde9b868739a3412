import { AgentFarm } from '../agents/agent-farm.ts';
import type { ExampleAgent } from '../agents/example-agent.ts';
import { FIRST_DEMO_NETWORK, freeNetwork } from '../free-network.ts';
import { hostPort } from '../phones/phone-address.ts';
import { Phone } from '../phones/phone.ts';
import { until } from '../until.ts';
import { wallClockMs } from '../wall-clock.ts';
import type { DemoPage } from './demo-page.ts';
import type { DemoScreen, Tone } from './demo-screen.ts';

const STEP_SECONDS = 3;
const STEP_WITHIN_MS = 60_000;

/** The demo of servers: calls to a voice agent go on at another one, after a kill -9 and in a rollout, and end up at a desk. */
export class ServersDemo {
  readonly #screen: DemoScreen;
  readonly #page: DemoPage | undefined;
  #farm: AgentFarm | undefined;
  #desk: Phone | undefined;

  constructor(screen: DemoScreen, page?: DemoPage) {
    this.#screen = screen;
    this.#page = page;
  }

  /** Resolves to the exit code. */
  async play(count: number): Promise<number> {
    this.#screen.text(`Rehome demo: ${count} live calls outlive their voice agent`);
    const network = await freeNetwork(FIRST_DEMO_NETWORK);
    const farm = (this.#farm = new AgentFarm({ network, stepSeconds: STEP_SECONDS }));
    this.#chapter('Start three proxies and two agents (examples/voice-agent)');
    const [first, second] = await farm.start();
    for (const { at, pid } of farm.agents)
      this.#event(`an agent is ready at ${hostPort(at)} (process ${pid})`);
    await this.#page?.open('--url', farm.pods.map(({ url }) => url).join());
    await this.#page?.wait();
    await farm.place(count);
    await farm.untilHeard(1);
    this.#event(`${farm.callers.length} calls are up, and hear the agent at ${first.at.address}`, 'good');
    this.#event('each conversation has the steps greeting, order, address, payment and goodbye', 'dim');
    await untilStep(farm, 'order');
    await this.#kill(farm, first, second);
    this.#desk = await Phone.open(farm.desk);
    await this.#roll(farm, second, await farm.startAgent(first.at, { DESK: 'sip:desk@example.com' }));
    await this.#transfer(farm, this.#desk);
    return this.#check(farm, count);
  }

  logs(): string[] {
    return this.#farm?.pods.map(({ files }) => files.log) ?? [];
  }

  /** Stops everything that was started. */
  async clear(): Promise<void> {
    await this.#farm?.stop();
    await this.#desk?.close();
  }

  async #kill(farm: AgentFarm, victim: ExampleAgent, next: ExampleAgent): Promise<void> {
    this.#chapter('Kill the agent');
    this.#event(`$ kill -9 ${victim.pid}   # ${victim.at.address} has ${victim.conversations} calls`, 'bad');
    await victim.stop();
    this.#event('the proxies wait until three probes in a row have failed', 'dim');
    await farm.untilHeard(2);
    await this.#showArrival(farm, next);
  }

  async #roll(farm: AgentFarm, old: ExampleAgent, next: ExampleAgent): Promise<void> {
    await untilStep(farm, 'payment');
    this.#chapter('Roll out a new agent');
    this.#event(`a new agent is ready at ${hostPort(next.at)} (process ${next.pid})`);
    this.#event(`$ curl ${farm.pods[0]?.url ?? ''}/servers/drain?address=${old.at.address}`);
    this.#event('a payment must not be repeated, so each call stays until the agent consents again', 'dim');
    await farm.drain(old);
    await old.stop('SIGTERM');
    this.#event(`the agent at ${old.at.address} had no calls left, and has stopped`);
    await farm.untilHeard(3);
    await this.#showArrival(farm, next);
  }

  async #transfer({ callers, pods }: AgentFarm, desk: Phone): Promise<void> {
    this.#chapter('Hand the calls to people');
    this.#event(
      'after its goodbye, the new agent sends REFER; the proxies call the desk, and the callers stay in their dialogs',
      'dim',
    );
    const isDone = async (): Promise<boolean> =>
      (await Promise.all(pods.map(transfersAt))).reduce((sum, count) => sum + count) >= callers.length;
    await until(isDone, STEP_WITHIN_MS, 'all transfers');
    this.#event(`${desk.calls.length} callers are connected to the desk at ${desk.local.address}`, 'good');
  }

  async #showArrival({ callers }: AgentFarm, agent: ExampleAgent): Promise<void> {
    const up = callers.filter(({ call }) => call.state === 'answered').length;
    await until(() => agent.conversations >= up, STEP_WITHIN_MS, 'the agent to report its steps');
    const firstSteps = new Map(agent.steps.toReversed().map(({ key, name }) => [key, name]));
    const names = [...new Set(firstSteps.values())].join('" or "');
    this.#event(`${up} callers hear the agent at ${agent.at.address}, which goes on with "${names}"`, 'good');
  }

  async #check(farm: AgentFarm, count: number): Promise<number> {
    this.#chapter('Check every call');
    this.#event('each caller puts the call on hold, and hangs up', 'dim');
    const good = await farm.finish();
    for (const [call, fault] of farm.faults) this.#screen.text(`  ${call}: ${fault}`, 'bad');
    const [greetings, payments] = [timesBegun(farm, 'greeting'), timesBegun(farm, 'payment')];
    const isGood = [good, greetings, payments].every((number) => number === count);
    this.#screen.text('');
    this.#screen.text(
      `${good} of ${count} calls are up and work. They had ${greetings} greetings and ${payments} payments.`,
      isGood ? 'good' : 'bad',
    );
    return isGood ? 0 : 1;
  }

  #chapter(title: string): void {
    this.#screen.text('');
    this.#screen.restartClock(wallClockMs());
    this.#screen.text(title);
  }

  #event(text: string, tone?: Tone): void {
    this.#screen.event(wallClockMs(), text, tone);
  }
}

/** How often all agents together have begun a step. */
function timesBegun({ agents }: AgentFarm, step: string): number {
  return agents.flatMap(({ steps }) => steps).filter(({ name }) => name === step).length;
}

function untilStep(farm: AgentFarm, step: string): Promise<void> {
  const isReached = (): boolean => timesBegun(farm, step) >= farm.callers.length;
  return until(isReached, STEP_WITHIN_MS, `all conversations to reach the step "${step}"`);
}

async function transfersAt({ url }: { url: string }): Promise<number> {
  const metrics = await (await fetch(`${url}/metrics`)).text();
  return Number(/^rehome_transfers_total\{result="transferred"\} (\d+)/m.exec(metrics)?.[1] ?? 0);
}
