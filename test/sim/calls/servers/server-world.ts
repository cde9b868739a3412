import { CallWorld } from '../call-world.ts';
import type { CallEnds } from '../endpoints/people.ts';
import type { PhoneDialog } from '../endpoints/phone-dialog.ts';
import { Phones } from '../endpoints/phones.ts';
import type { Field } from '../endpoints/sip-text.ts';
import { judge, type Violation } from '../judge.ts';
import { addressOf, PHONES } from '../sip-network.ts';
import { Agent, type AgentPlan } from './agent.ts';

import { strictSessions } from './strict-session.ts';

const SERVERS = ['10.0.9.1:5060', '10.0.9.2:5060', '10.0.9.3:5060'];

const TARGET = {
  name: 'pbx',
  whenServerLost: 'Replace',
  whenServerDrains: 'Replace',
  probe: { intervalSeconds: 1, timeoutSeconds: 1, failureThreshold: 2 },
};

/** What is special about a call. */
export type ServerCallWishes = Partial<AgentPlan> & { fields?: readonly Field[] };

/** Real pods between phones and three servers, which are replaced when they are lost or drain. */
export class ServerWorld {
  readonly run: CallWorld;
  readonly agents: readonly [Agent, Agent, Agent];
  readonly calls: CallEnds[] = [];
  readonly #phones: Phones;
  readonly #target: Record<string, unknown>;
  readonly #plans = new Map<string, AgentPlan>();

  /** `target` has further settings of the servers' target. */
  constructor(seed: number, target: Record<string, unknown> = {}) {
    this.#target = { ...TARGET, ...target };
    this.run = new CallWorld(seed, 3, { targets: [{ ...this.#target, addresses: SERVERS }] });
    const { sip } = this.run;
    const planOf = (call: string): AgentPlan => this.#plans.get(call) ?? unplaced(call);
    const habits = { sessionOf: strictSessions(PHONES), fieldsFor: () => [] };
    this.#phones = new Phones(sip.surroundings(PHONES), unplaced, habits);
    this.agents = SERVERS.map((address) => new Agent(sip.surroundings(address), planOf)) as [
      Agent,
      Agent,
      Agent,
    ];
    sip.connect(PHONES, this.#phones);
    for (const agent of this.agents) sip.connect(agent.address, agent);
  }

  /** Begins a call through a pod. */
  call(pod: string, { fields = [], ...wishes }: ServerCallWishes = {}): CallEnds {
    const ends: CallEnds = { name: `call${String(this.calls.length)}` };
    this.calls.push(ends);
    this.#plans.set(ends.name, { consents: true, ringMs: 0, answered: () => undefined, ...wishes });
    this.#phones.call({
      call: ends.name,
      to: addressOf(pod, PHONES),
      fields,
      cancelAfterMs: 25_000,
      answered: (dialog) => {
        ends.caller = dialog;
      },
    });
    return ends;
  }

  kill(agent: Agent): void {
    agent.kill(this.run.world.nowMs);
  }

  /** Takes these servers out of the target, and puts all others back. */
  drain(...agents: Agent[]): void {
    const addresses = this.agents.filter((agent) => !agents.includes(agent)).map(({ address }) => address);
    this.run.configure({ targets: [{ ...this.#target, addresses }] });
  }

  /** The servers that have a live dialog in a call, once for each. */
  serversOf({ name }: CallEnds): Agent[] {
    return this.agents.flatMap((agent) => agent.dialogsOf(name).map(() => agent));
  }

  /** The live dialog of a server in a call. */
  calleeOf({ name }: CallEnds): PhoneDialog | undefined {
    return this.agents.flatMap((agent) => agent.dialogsOf(name))[0];
  }

  /** Lets the callers hang up, and judges the calls. */
  async finish(): Promise<Violation[]> {
    const { cdrs, sip, world } = this.run;
    const calmMs = world.nowMs;
    for (const { caller } of this.calls) caller?.hangUp();
    await this.run.settle(() => this.#phones.isIdle && this.agents.every(({ isIdle }) => isIdle));
    const deathsMs = new Map(this.agents.map((agent) => [agent.address, agent.deathsMs]));
    return judge(sip.wire, cdrs, { calmMs, deathsMs, tap: sip.tap });
  }
}

function unplaced(call: string): never {
  throw new Error(`nobody has placed ${call}`);
}
