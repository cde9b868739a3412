import type { CallWorld } from '../call-world.ts';
import type { Habits, PhoneDialog } from '../endpoints/phone-dialog.ts';
import type { PhoneSurroundings } from '../endpoints/phone-transactions.ts';
import type { Phones } from '../endpoints/phones.ts';
import { writeResponse, type SipText } from '../endpoints/sip-text.ts';
import type { Access } from '../middleboxes.ts';
import { Agent } from '../servers/agent.ts';
import { strictSessions, withHabits } from '../servers/strict-session.ts';
import { podAt, SERVICE } from '../sip-network.ts';
import { BALANCER, isProbe, SILENCE, type Behaviour, type Reaction } from './habits.ts';
import {
  accountsOf,
  endpointsOf,
  habitsIn,
  nameOf,
  publicAddressOf,
  shapeOf,
  type PeerPlan,
} from './peer-plan.ts';

/** So often a device registers, and so soon at the latest it replaces a connection, in ms. */
const REGISTER_MS = 10_000;
const RECONNECT_MS = 2_000;

/** A peer with habits, connected to the network of a world. The pods need `targetOf` and `routesTo` of its plan in their settings. */
export class Peer {
  readonly plan: PeerPlan;
  readonly agents: readonly Agent[];
  /** The other device behind the NAT of a device. */
  readonly neighbour: Agent | undefined;
  /** When it first failed to follow each call to another pod. */
  readonly stayedMs = new Map<string, number>();
  /** The calls that it has refused for want of a channel. */
  readonly refusedCalls = new Set<string>();
  readonly after: PhoneSurroundings['after'];
  readonly random: () => number;
  hasVanished = false;
  /** With false, a device no longer registers. */
  isActive = true;
  readonly #run: CallWorld;
  readonly #startMs: number;
  readonly #behaviours: readonly Behaviour[];
  /** The messages that a slow peer has not read yet, by call. */
  readonly #unread = new Map<string, (() => void)[]>();

  /** `habitsAt` gives what the user agent at an address does apart from the habits of the plan. The pods need `startMs` longer than usual to start. */
  constructor(
    run: CallWorld,
    plan: PeerPlan,
    habitsAt: (address: string) => Partial<Habits> = () => ({}),
    startMs = 0,
  ) {
    this.#run = run;
    this.#startMs = startMs;
    this.plan = plan;
    ({ after: this.after, random: this.random } = run.sip.surroundings(nameOf(plan)));
    this.#behaviours = habitsIn(plan).flatMap(({ begin }) => begin?.(this) ?? []);
    const [account, neighbour] = accountsOf(plan);
    const userAgent = Object.assign({ account }, ...this.#behaviours.map((each) => each.userAgent));
    const access = Object.assign(this.#accessByShape(), ...this.#behaviours.map((each) => each.access));
    this.agents = endpointsOf(plan).map((address) =>
      this.#connect(address, { ...habitsAt(address), ...userAgent }, access),
    );
    if (neighbour) {
      this.neighbour = this.#connect(publicAddressOf(plan), { account: neighbour }, {});
      run.sip.sitePods.push(publicAddressOf(plan));
    }
    if (shapeOf(plan) === 'farm') run.sip.middleboxes.farms.set(publicAddressOf(plan), endpointsOf(plan));
  }

  get nowMs(): number {
    return this.#run.world.nowMs;
  }

  /** Its user agents, each of which can be the caller in `people.call`. */
  get running(): Phones[] {
    return this.agents.flatMap(({ phones }) => phones ?? []);
  }

  get liveDialogs(): PhoneDialog[] {
    return this.running.flatMap(({ liveDialogs }) => liveDialogs);
  }

  serves(pod: string): boolean {
    return !this.hasVanished && this.#behaviours.every(({ serves }) => serves?.(pod) ?? true);
  }

  hasBindingOf(pod: string): boolean {
    return this.#behaviours.some(({ hasBindingOf }) => hasBindingOf?.(pod));
  }

  processOf(pod: string): object {
    return this.#run.proxy(pod);
  }

  dialogOf(request: SipText): PhoneDialog | undefined {
    return this.running.map((phones) => phones.dialogOf(request)).find(Boolean);
  }

  noteStay({ call }: SipText): void {
    if (!this.stayedMs.has(call)) this.stayedMs.set(call, this.nowMs);
  }

  vanish(): void {
    if (this.#run.people.areSilent) return;
    this.hasVanished = true;
    for (const dialog of this.liveDialogs) dialog.isOver = true;
    for (const agent of this.agents) agent.kill(this.nowMs);
  }

  /** A peer that has vanished is back, without its calls. */
  reappear(): void {
    if (!this.hasVanished) return;
    this.hasVanished = false;
    for (const agent of this.agents) {
      this.#run.sip.middleboxes.resetFlowsOf(agent.address);
      agent.start();
    }
    for (const phones of this.running) phones.ping(SERVICE);
  }

  #accessByShape(): Access {
    const [natHost] = publicAddressOf(this.plan).split(':');
    return shapeOf(this.plan) === 'device' ? { natHost, admitsOnlyFlows: true } : {};
  }

  #connect(address: string, habits: Partial<Habits>, access: Access): Agent {
    const { people, sip } = this.#run;
    const around = sip.surroundings(address);
    const session = Object.assign({}, ...this.#behaviours.map((each) => each.session));
    const agent = new Agent(around, (call) => ({ ...people.planOf(call), consents: false }), {
      ...habits,
      sessionOf: withHabits(habits.sessionOf ?? strictSessions(address), session),
      usesTcp: this.plan.usesTcp,
    });
    const read = (message: SipText, from: string, source: string): void => {
      const reaction = message.isRequest ? this.#reactionTo(message, source) : undefined;
      if (!reaction) agent.receive(message, from);
      else if (reaction.status !== SILENCE && message.method !== 'ACK')
        around.send(writeResponse(message, reaction.status, { ...reaction, toTag: 'screen' }), from);
    };
    const onClosed = habits.account ? this.#keepRegistered(agent, habits.account) : undefined;
    sip.connect(address, {
      access: { resets: true, onClosed, ...access },
      receive: (message, from) =>
        this.#readInTurn(message, read.bind(undefined, message, from, this.#sourceOf(message, from))),
    });
    return agent;
  }

  /** Returns what the device does when a connection has ended. */
  #keepRegistered(agent: Agent, account: string): () => void {
    const register = (): void => {
      if (this.isActive) agent.phones?.register(account, SERVICE, 'pods.test');
    };
    const repeat = (): void => {
      register();
      this.after(REGISTER_MS, repeat);
    };
    this.after(REGISTER_MS + this.#startMs, repeat);
    return () => this.after(RECONNECT_MS * this.random(), register);
  }

  #sourceOf(message: SipText, from: string): string {
    const isInDialog = message.isRequest && message.toTag !== '';
    return isInDialog && this.#run.sip.middleboxes.cameThroughBalancer(message) ? BALANCER : podAt(from);
  }

  #reactionTo(request: SipText, pod: string): Reaction | undefined {
    if (this.hasVanished) return { status: SILENCE };
    for (const { screen } of this.#behaviours) {
      const reaction = screen?.(request, pod);
      if (reaction) return reaction;
    }
    return isProbe(request) ? { status: 200 } : undefined;
  }

  #readInTurn(message: SipText, read: () => void): void {
    const { call, isRequest } = message;
    if (this.#unread.has(call)) {
      this.#unread.get(call).push(read);
      return;
    }
    const delayMs = isRequest && this.#behaviours.find((each) => each.delayMsOf)?.delayMsOf(message);
    if (!delayMs) {
      read();
      return;
    }
    this.#unread.set(call, [read]);
    this.after(delayMs, () => {
      for (const each of this.#unread.get(call)) each();
      this.#unread.delete(call);
    });
  }
}
