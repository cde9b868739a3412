import { LOGIN } from '../endpoints/login.ts';
import type { PhoneDialog } from '../endpoints/phone-dialog.ts';
import type { Phones } from '../endpoints/phones.ts';
import { Agent, STATE, type AgentPlan } from '../servers/agent.ts';
import { beyondFirstOffer } from '../servers/first-only.ts';
import { DESK, CHEAP_CARRIER, habitsOf, serversOf, settingsOf, TIMEOUTS } from './setup.ts';
import type { Stage } from './stage.ts';
import { referToDesk } from '../servers/referral.ts';
import { PCMA, PCMU, strictSessions } from '../servers/strict-session.ts';
import type { SipText } from '../endpoints/sip-text.ts';
import { addressOf } from '../sip-network.ts';

/** The servers behind the pods. They give and withdraw their consent, die, restart and drain. */
export class Servers {
  readonly agents: readonly Agent[];
  readonly #stage: Stage;
  readonly #desks: Agent[] = [];
  /** One server at a time is dead or drains, so that there is always another one. */
  #isTroubled = false;

  constructor(stage: Stage) {
    const {
      run: { sip },
      scenario,
    } = stage;
    this.#stage = stage;
    // The Contact of a site does not outlive a move to another site.
    const contacts = scenario.traits.has('sites') ? new Set<string>() : stage.contacts;
    this.agents = serversOf(scenario).map(({ address, site }) => {
      const agent: Agent = new Agent(sip.surroundings(address), (call) => this.#planOf(call, agent), {
        ...habitsOf(scenario, address),
        ...(scenario.traits.has('firstOnly') && { refuses: beyondFirstOffer(contacts) }),
      });
      sip.connect(address, agent, site);
      return agent;
    });
    if (!scenario.traits.has('transfers')) return;
    const desk = {
      isLax: scenario.traits.has('lax'),
      // A callee has named only the codec of the server that has called it.
      sessionOf: strictSessions(DESK, scenario.traits.has('outbound') ? [PCMA, PCMU] : [PCMA]),
      forks: ({ call }: SipText) => /[147]$/.test(call),
    };
    this.#desks.push(new Agent(sip.surroundings(DESK), this.#planOfDesk.bind(this), desk));
    sip.connect(DESK, this.#desks[0]);
    stage.run.people.refer = this.#transfer.bind(this);
    if (!scenario.traits.has('priorities')) return;
    const refuses = { screen: () => ({ status: 503 }) };
    const planOf = (call: string): AgentPlan => ({ ...stage.run.people.planOf(call), consents: false });
    sip.connect(CHEAP_CARRIER, new Agent(sip.surroundings(CHEAP_CARRIER), planOf, refuses));
  }

  get running(): Phones[] {
    return [...this.agents, ...this.#desks].flatMap(({ phones }) => phones ?? []);
  }

  /** A server calls a phone through a pod that it reaches. */
  placeCall(): void {
    const stage = this.#stage;
    const { network, run, scenario } = stage;
    const [agent, pod] = [stage.pick(this.agents), stage.pick(run.pods)];
    const { site = stage.siteOf(pod) } = serversOf(scenario)[this.agents.indexOf(agent)];
    if (!agent.phones || !stage.isReady(pod) || site !== stage.siteOf(pod)) return;
    // As with a registrar behind the pods, nobody calls an account that knows it is not registered.
    if (scenario.traits.has('accounts') && !run.people.phones.registered.has(LOGIN.username)) return;
    const fields = scenario.traits.has('replacement') ? [[STATE, agent.newKey()] as const] : [];
    const ends = run.people.call(
      { to: addressOf(pod, agent.address), domain: 'carrier.test', fields },
      agent.phones,
    );
    if (scenario.traits.has('transfers'))
      network.after(stage.between(0, 8_000), () => this.#transfer(ends.caller));
  }

  /** Some servers hold the call first, and some hang up as soon as the REFER is accepted. */
  #transfer(dialog: PhoneDialog | undefined): void {
    const stage = this.#stage;
    if (stage.run.people.areSilent || !this.agents.some(({ phones }) => phones?.liveDialogs.includes(dialog)))
      return;
    if (stage.chance(0.3)) dialog.reinvite('sendonly');
    referToDesk(dialog, (status) => {
      if (status === 202 && stage.chance(0.2)) dialog.hangUp();
    });
  }

  /** A person at the desk does nothing before the ACK (RFC 3261 §15). */
  #planOfDesk(call: string): AgentPlan {
    const stage = this.#stage;
    const answered = (dialog: PhoneDialog): void => {
      if (dialog.isConfirmed) stage.run.people.planOf(call).answered(dialog);
      else if (!dialog.isOver) stage.network.after(200, () => answered(dialog));
    };
    const ringMs = stage.between(0, stage.pick([50, 2_000, 8_000]));
    return {
      consents: false,
      provisional: [100, 180],
      ringMs,
      status: stage.chance(0.2) ? 486 : 200,
      answered,
    };
  }

  /** Some servers that drain die before their calls have left. */
  trouble(kind: 'serverDeath' | 'serverDrain'): void {
    if (this.#isTroubled) return;
    const stage = this.#stage;
    const { network, run, scenario } = stage;
    const busy = this.agents.filter(({ isIdle }) => !isIdle);
    const agent = stage.pick(busy.length > 0 ? busy : this.agents);
    const kill = (): void => {
      for (const dialog of agent.phones?.liveDialogs ?? []) dialog.isOver = true;
      agent.kill(network.nowMs);
    };
    this.#isTroubled = true;
    if (kind === 'serverDeath') kill();
    else run.configure(settingsOf(scenario, agent.address));
    if (scenario.traits.has('serverDeath') && stage.chance(0.3)) network.after(stage.between(0, 600), kill);
    stage.note(kind, agent.address, stage.between(700, stage.pick([2_000, 8_000])), () => {
      agent.start();
      if (kind === 'serverDrain') run.configure(settingsOf(scenario));
      network.after(3_000, () => (this.#isTroubled = false));
    });
  }

  #planOf(call: string, agent: Agent): AgentPlan {
    const { run, scenario } = this.#stage;
    const plan = run.people.planOf(call);
    const consents = scenario.traits.has('replacement') && !/[27]$/.test(call);
    const answered = (dialog: PhoneDialog): void => {
      plan.answered(dialog);
      if (scenario.traits.has('transfers') && this.#stage.chance(0.6))
        this.#stage.network.after(this.#stage.between(0, 6_000 * run.people.manners.slowness), () => {
          if (dialog.isConfirmed) this.#transfer(dialog);
        });
      if (consents && this.#stage.chance(0.6)) this.#changeConsent(dialog, agent);
    };
    const isSlow =
      scenario.traits.has('timeouts') && this.agents.indexOf(agent) % 2 === 0 && /[0358]$/.test(call);
    return { ...plan, ...(isSlow && !run.people.areSilent && this.#slowly()), consents, answered };
  }

  /** Most answers cross the CANCEL of a timeout, or nearly so. */
  #slowly(): Pick<AgentPlan, 'provisional' | 'ringMs'> {
    const stage = this.#stage;
    const lateMs = stage.chance(0.7) ? stage.between(-20, 20) : 3_000;
    return stage.chance(0.5)
      ? { provisional: [100], ringMs: TIMEOUTS.ringingMs + lateMs }
      : { provisional: [100, 180], ringMs: TIMEOUTS.answerMs + lateMs };
  }

  /** A server that has withdrawn its consent does not give it again. */
  #changeConsent(dialog: PhoneDialog, agent: Agent): void {
    const stage = this.#stage;
    stage.network.after(stage.between(0, 10_000 * stage.run.people.manners.slowness), () => {
      if (dialog.isOver || !dialog.isConfirmed || stage.run.people.areSilent) return;
      const key = stage.chance(0.2) ? '' : agent.newKey();
      dialog.send('INFO', [[STATE, key]]);
      if (key !== '') this.#changeConsent(dialog, agent);
    });
  }
}
