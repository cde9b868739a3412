import { decode, encode } from '../../../src/proxy/media/engines/bencode.ts';
import { relayProblems } from '../../../src/proxy/admin/problems/relay-problems.ts';
import type { CallEnds } from './endpoints/people.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import type { SipText } from './endpoints/sip-text.ts';
import { makeOdd, type Oddity } from './odd-peers.ts';
import { PBX, PHONES } from './sip-network.ts';
import { SimRelay } from './sites/sim-relay.ts';
import { SteeredWorld } from './steered-world.ts';

export const [OLD, NEW, THIRD] = ['10.0.8.1', '10.0.8.2', '10.0.8.3'];
const SIDES = { caller: PHONES, callee: PBX };
const OWN_KEY = 'inline:endpoint';
const TICK_MS = 100;

const WITH_KEYS = {
  ...PLAIN_HABITS,
  sessionOf: (tag) => {
    const describe = () =>
      `${PLAIN_HABITS.sessionOf(tag).offer('sendrecv')}a=crypto:1 AES_CM_128_HMAC_SHA1_80 ${OWN_KEY}\r\n`;
    return { offer: describe, answer: describe };
  },
};

type Side = keyof typeof SIDES;

/** Whether an endpoint's packets reach a relay; `errors` if the relay discards them. */
type MediaPath = (end: { call: string; side: Side; relay: string }) => boolean | 'errors';

/** For traces: pods with three relays, whose counters show the audio that each endpoint sends to the address in its last description. */
export class RelayWorld {
  readonly relays = new Map([OLD, NEW, THIRD].map((host) => [host, new SimRelay(host)]));
  readonly calls: CallEnds[] = [];
  /** The requests within dialogs that the PBX has got. */
  toPbx: SipText[] = [];
  pbx: Oddity = () => undefined;
  path: MediaPath = () => true;
  /** Whether the PBX goes on sending to its first relay, whatever it accepts. */
  pbxKeepsAddress = false;
  /** The packets that an endpoint sends in each tick. */
  packets = 5;
  /** The commands with a description that the relays have got. */
  readonly described = [];
  run: SteeredWorld;
  #usesTcp = false;
  #hasSrtp = false;
  /** By call and side. */
  readonly #destinations = new Map<string, string>();
  /** By relay, call and side. */
  readonly #counts = new Map<string, { packets: number; errors: number }>();

  /** Resolves when each of these pods has that many calls at the old relay. With `hasSrtp`, the relays decrypt, and use keys of their own. */
  static async with(
    counts: Record<string, number>,
    { hasSrtp = false, layout = {}, settings = {} } = {},
  ): Promise<RelayWorld> {
    const world = new RelayWorld();
    const routes = [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }];
    world.run = await SteeredWorld.start({
      settings: { routes, targets: targetsWith([OLD], layout.habits?.usesTcp), ...settings },
      layout: {
        askRelay: (_pod, text, host) => world.#answer(host, text),
        ...(hasSrtp && { habits: WITH_KEYS }),
        ...layout,
      },
    });
    world.#usesTcp = layout.habits?.usesTcp;
    world.#hasSrtp = hasSrtp;
    world.#watch('callee');
    world.#watch('caller');
    world.toPbx = makeOdd(world.run.calls, PBX, (request, from) => world.pbx(request, from));
    for (const [pod, count] of Object.entries(counts))
      for (let index = 0; index < count; index++) world.calls.push(world.run.calls.call(pod));
    await world.pass(2_000);
    return world;
  }

  /** Gives all pods these relays. */
  list(...hosts: string[]): void {
    this.run.calls.configure({ targets: targetsWith(hosts, this.#usesTcp) });
  }

  kill(host: string): void {
    Object.assign(this.relays.get(host), { isRunning: false }).sessions.clear();
  }

  async pass(forMs: number): Promise<void> {
    for (let leftMs = forMs; leftMs > 0; leftMs -= TICK_MS) {
      await this.run.run(TICK_MS);
      for (const { name: call } of this.live) for (const side of Object.keys(SIDES)) this.#speak(call, side);
    }
  }

  get live(): CallEnds[] {
    return this.calls.filter(({ caller }) => caller && !caller.isOver);
  }

  /** The number of live calls whose ends both send to this relay. */
  callsAt(host: string): number {
    const isThere = ({ name }) =>
      Object.keys(SIDES).every((side) => this.#destinations.get(`${name} ${side}`) === host);
    return this.live.filter(isThere).length;
  }

  sessionsAt(host: string): number {
    return this.relays.get(host).sessions.size;
  }

  /** The number of calls in which the PBX has got a re-INVITE. */
  get disturbed(): number {
    return new Set(this.toPbx.filter(({ method }) => method === 'INVITE').map(({ call }) => call)).size;
  }

  get findings() {
    const { calls } = this.run;
    return calls.pods.flatMap((pod) => relayProblems(calls.proxy(pod).pod));
  }

  /** The kinds of problems that any pod has. */
  get problems(): string[] {
    return [...new Set(this.findings.map(({ kind }) => kind))].sort();
  }

  #speak(call: string, side: Side): void {
    const relay = this.#destinations.get(`${call} ${side}`);
    const path = this.path({ call, side, relay });
    const counts = this.#counts.get(`${relay} ${call} ${side}`) ?? { packets: 0, errors: 0 };
    if (path) counts[path === 'errors' ? 'errors' : 'packets'] += this.packets;
    this.#counts.set(`${relay} ${call} ${side}`, counts);
  }

  #watch(side: Side): void {
    const { people } = this.run.calls;
    const endpoint = side === 'caller' ? people.phones : people.pbx;
    const receive = endpoint.receive.bind(endpoint);
    endpoint.receive = (message, from) => {
      const key = `${message.call} ${side}`;
      const host = /^c=IN IP4 (\S+)/m.exec(message.body)?.[1];
      const isKept = side === 'callee' && this.pbxKeepsAddress && this.#destinations.has(key);
      if (host !== undefined && !isKept) this.#destinations.set(key, host);
      receive(message, from);
    };
  }

  #answer(host: string, text: string): string | undefined {
    const relay = this.relays.get(host);
    const { command, 'call-id': id, flags, sdp } = decode(text);
    if (sdp) this.described.push({ host, flags });
    if (sdp && this.#hasSrtp)
      return relay.answer(encode({ ...decode(text), sdp: sdp.replace(OWN_KEY, `inline:${host}`) }));
    if (command !== 'query' || !relay.isRunning || !relay.sessions.has(id)) return relay.answer(text);
    const offerer = `o=${relay.offerers.get(id)} `;
    const { call } = this.run.calls.sip.wire.find(({ message }) => message.body.includes(offerer)).message;
    const tagOf = (side) => ({
      medias: [{ streams: [{ flags: ['RTP'], stats: this.#counts.get(`${host} ${call} ${side}`) ?? {} }] }],
    });
    return encode({ result: 'ok', tags: { caller: tagOf('caller'), callee: tagOf('callee') } });
  }
}

function targetsWith(hosts: readonly string[], usesTcp = false): object[] {
  return [
    { name: 'pbx', addresses: [usesTcp ? `${PBX};transport=tcp` : PBX] },
    { name: 'relays', addresses: hosts.map((host) => `${host}:2223`), mediaRelays: {} },
  ];
}
