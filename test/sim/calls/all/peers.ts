import { streamOf } from '../../random.ts';
import type { CallEnds, CallWishes } from '../endpoints/people.ts';
import type { Phones } from '../endpoints/phones.ts';
import { pick } from '../endpoints/pick.ts';
import { accountsOf, fieldFor, habitsIn, shapeOf } from '../peers/peer-plan.ts';
import type { Peer } from '../peers/peer.ts';
import { addressOf, PHONES, SERVICE } from '../sip-network.ts';
import type { Servers } from './servers.ts';
import { serversOf } from './setup.ts';
import type { Stage } from './stage.ts';

/** So long after its start, a pod has compared its paths with those of the other pods. */
export const COMPARED_MS = 30_000;

/** The peers of a call. An end that is left out is one of the servers. */
export interface PeerCall {
  readonly caller?: Peer | undefined;
  readonly callee?: Peer | undefined;
}

/** The imperfect peers of a run. They call the servers and each other, and the servers call them. */
export class Peers {
  readonly all: readonly Peer[];
  /** By the name of the call. */
  readonly calls = new Map<string, PeerCall>();
  readonly #stage: Stage;
  readonly #servers: Servers;
  readonly #random: () => number;

  constructor(stage: Stage, servers: Servers) {
    const { peers, scenario } = stage;
    this.#stage = stage;
    this.#servers = servers;
    this.#random = streamOf(scenario.seed, 'calls of peers');
    this.all = peers;
  }

  get running(): Phones[] {
    return this.all.flatMap(({ running }) => running);
  }

  get neighbours(): Phones[] {
    return this.all.flatMap(({ neighbour }) => neighbour?.phones ?? []);
  }

  /** The calls in which a peer has not followed a move, or has vanished. Nobody waits for them to come to rest. */
  get strandedCalls(): string[] {
    const isStranded = (call: string, peer?: Peer): boolean => peer?.hasVanished || peer?.stayedMs.has(call);
    return [...this.calls]
      .filter(([call, { callee, caller }]) => isStranded(call, caller) || isStranded(call, callee))
      .map(([call]) => call);
  }

  /** Whether each of their other calls is up at two ends or at none. */
  get areEndsPaired(): boolean {
    const dialogs = [...this.running, ...this.#servers.running].flatMap(({ liveDialogs }) => liveDialogs);
    return [...Map.groupBy(dialogs, ({ call }) => call)].every(
      ([call, { length }]) => length === 2 || !this.calls.has(call) || this.strandedCalls.includes(call),
    );
  }

  /** Each peer that is not idle has one call. */
  callOnce(wishes: CallWishes = {}): void {
    for (const peer of this.#available) this.#call(peer, wishes);
  }

  /** So many calls begin at random moments of this time. */
  callWithin(forMs: number, count: number): void {
    for (let index = 0; index < count; index++)
      this.#stage.network.after(forMs * this.#random(), () => {
        if (this.#available.length > 0) this.#call(this.#pick(this.#available), {});
      });
  }

  /** The peers hang up, and so do the servers in stranded calls. Vanished peers return, so that no pod owes them a BYE in the end. */
  hangUp(): void {
    for (const dialog of this.all.flatMap(({ liveDialogs }) => liveDialogs)) dialog.hangUp();
    const stranded = this.strandedCalls;
    for (const dialog of this.#servers.running.flatMap(({ liveDialogs }) => liveDialogs))
      if (stranded.includes(dialog.call)) dialog.hangUp();
    for (const peer of this.all) peer.reappear();
  }

  stop(): void {
    for (const peer of this.all) peer.isActive = false;
  }

  /** Nobody calls a device that knows it is not registered. */
  get #available(): Peer[] {
    return this.all.filter(({ plan, running: [phones] }) => {
      const [account] = accountsOf(plan);
      return !plan.isIdle && phones && (!account || phones.registered.has(account));
    });
  }

  #call(peer: Peer, given: CallWishes): void {
    const wishes = { isQuiet: this.#random() < 0.3, ...given };
    // Without keep-alives, no pod would learn of the end of a call whose two ends have vanished.
    const mayVanish = ({ plan }: Peer): boolean => plan.habits.includes('vanishes');
    const others = this.#available.filter((each) => each !== peer && ![each, peer].every(mayVanish));
    const call = this.#pick<PeerCall>([
      { caller: peer },
      { callee: peer },
      { caller: others.length > 0 ? this.#pick(others) : undefined, callee: peer },
    ]);
    const fields = call.callee ? [fieldFor(call.callee.plan)] : [];
    const ends = call.caller
      ? this.#callFrom(call.caller, { ...wishes, fields })
      : this.#callFromServer({ ...wishes, fields });
    if (ends) this.calls.set(ends.name, call);
  }

  #callFrom(peer: Peer, wishes: CallWishes): CallEnds | undefined {
    const stage = this.#stage;
    const pods = stage.run.pods.filter((pod) => stage.isReady(pod) && peer.serves(pod));
    if (pods.length === 0) return undefined;
    const isDevice = shapeOf(peer.plan) === 'device';
    const mayUseService = !habitsIn(peer.plan).some(({ callsOnlyThose }) => callsOnlyThose);
    const usesService = isDevice || (mayUseService && this.#random() < 0.5);
    const to = usesService ? SERVICE : addressOf(this.#pick(pods), PHONES);
    return stage.run.people.call({ ...wishes, to }, this.#pick(peer.running));
  }

  #callFromServer(wishes: CallWishes): CallEnds | undefined {
    const stage = this.#stage;
    const { address, site } = this.#pick(serversOf(stage.scenario));
    const { phones } = this.#servers.agents.find((agent) => agent.address === address);
    const pods = stage.run.pods.filter((pod) => stage.isReady(pod) && (!site || stage.siteOf(pod) === site));
    if (!phones || pods.length === 0) return undefined;
    const to = addressOf(this.#pick(pods), address);
    return stage.run.people.call({ ...wishes, to, domain: 'carrier.test' }, phones);
  }

  #pick<T>(from: readonly T[]): T {
    return pick(from, this.#random());
  }
}
