import { Phones } from '../endpoints/phones.ts';
import type { PhoneDialog } from '../endpoints/phone-dialog.ts';
import type { CallEnds } from '../endpoints/people.ts';
import type { SipText } from '../endpoints/sip-text.ts';
import { Agent } from '../servers/agent.ts';
import { strictSessions } from '../servers/strict-session.ts';
import { addressOf, PHONES, podAt } from '../sip-network.ts';
import { SteeredWorld } from '../steered-world.ts';
import { SimRelay } from './sim-relay.ts';

export type Site = 'fra' | 'ams';

const SITE_OF: Readonly<Record<string, string>> = { A: 'fra', B: 'fra', C: 'ams', D: 'ams', W: 'par' };
/** Both sites have their server at this address, and their relay at another one that they share. */
export const TWIN = '10.0.9.1:5060';
const OWN = { fra: '10.0.9.2:5060', ams: '10.0.9.3:5060' };
const PUBLIC_SERVER = '198.51.100.9:5060';
/** By then all pods count each other as steady. */
const START_MS = 12_000;

/** How the servers are set up. */
export interface TwinOptions {
  /** Settings of the servers' target. */
  target?: Record<string, unknown>;
  /** `twins`: at the same private address. `routed`: at two that all sites reach. `public`: only one, outside the sites. */
  servers?: 'twins' | 'routed' | 'public';
  settings?: Record<string, unknown>;
}

/** Two sites with two pods, a server and a media relay each, and a witness in a third. */
export class TwinWorld {
  readonly steered: SteeredWorld;
  readonly agents: Readonly<Record<Site, Agent>>;
  readonly relays: Readonly<Record<Site, SimRelay>>;
  readonly #phones: Phones;
  readonly #consents = new Map<string, boolean>();

  private constructor(steered: SteeredWorld, relays: TwinWorld['relays'], servers: TwinOptions['servers']) {
    const { sip } = steered.calls;
    this.steered = steered;
    this.relays = relays;
    const planOf = (call: string) => ({ consents: this.#consents.get(call), ringMs: 0, answered: () => 0 });
    const addressIn = (site: Site): string =>
      ({ twins: TWIN, routed: OWN[site], public: PUBLIC_SERVER })[servers];
    const agentIn = (site: Site): Agent => new Agent(sip.surroundings(addressIn(site)), planOf);
    this.agents = { fra: agentIn('fra'), ams: agentIn('ams') };
    this.#phones = new Phones(sip.surroundings(PHONES), planOf, {
      sessionOf: strictSessions(PHONES),
      fieldsFor: () => [],
    });
    sip.connect(PHONES, this.#phones);
    sip.connect(TWIN, {
      receive: (message, from) => {
        this.agents[SITE_OF[podAt(from)] as Site].receive(message, from);
      },
    });
    sip.connect(PUBLIC_SERVER, this.agents.fra);
    sip.connect(OWN.fra, this.agents.fra, 'fra');
    sip.connect(OWN.ams, this.agents.ams, 'ams');
  }

  static async start({
    servers = 'twins',
    settings = {},
    target = {},
  }: TwinOptions = {}): Promise<TwinWorld> {
    const relays = { fra: new SimRelay('203.0.113.1'), ams: new SimRelay('203.0.113.2') };
    const addresses = {
      twins: { scope: 'Site', addresses: [TWIN] },
      routed: { addresses: [`${OWN.fra};site=fra`, `${OWN.ams};site=ams`] },
      public: { addresses: [PUBLIC_SERVER] },
    };
    const probe = { intervalSeconds: 1, timeoutSeconds: 1, failureThreshold: 2 };
    const steered = await SteeredWorld.start({
      pods: 4,
      layout: {
        sites: SITE_OF,
        witnesses: ['W'],
        isRouted: servers === 'routed',
        askRelay: (pod, text) => relays[SITE_OF[pod] as Site].answer(text),
      },
      settings: {
        routes: [
          { from: 'public', to: 'pbx', via: servers === 'public' ? 'public' : 'trunk', media: 'relays' },
        ],
        targets: [
          { name: 'pbx', whenServerLost: 'Replace', probe, ...addresses[servers], ...target },
          { name: 'relays', scope: 'Site', addresses: ['10.1.0.7:2223'], mediaRelays: {} },
        ],
        ...(servers === 'routed' && { sites: { reachable: ['10.0.0.0/16'] } }),
        ...settings,
      },
    });
    const world = new TwinWorld(steered, relays, servers);
    await steered.run(START_MS);
    return world;
  }

  run(forMs: number): Promise<void> {
    return this.steered.run(forMs);
  }

  /** Begins a call through a pod, and waits until all copies have it. */
  async call(pod: string, consents = true): Promise<CallEnds> {
    const ends: CallEnds = { name: `call${String(this.#consents.size)}` };
    this.#consents.set(ends.name, consents);
    const answered = (dialog: PhoneDialog): void => {
      ends.caller = dialog;
    };
    this.#phones.call({
      call: ends.name,
      to: addressOf(pod, PHONES),
      fields: [['X-Room', 'one']],
      cancelAfterMs: 25_000,
      answered,
    });
    await this.run(1_000);
    return ends;
  }

  /** From the next 2xx to a caller on, nothing of the phones reaches fra: not even its ACK. */
  loseNextAck(): void {
    const { sip } = this.steered.calls;
    sip.connect(PHONES, {
      receive: (message, from) => {
        if (message.isSuccess) sip.offline.add('fra');
        this.#phones.receive(message, from);
      },
    });
  }

  /** Cuts the links between fra and the other sites. Phones still reach its pods. */
  cutFra(): void {
    for (const other of ['ams', 'par']) this.steered.calls.world.network.cutSites('fra', other);
  }

  heal(): void {
    this.steered.calls.world.network.healAll();
  }

  /** Ends the pods and the relay of fra, and its server unless that `survives`. */
  killFra({ survives = false } = {}): void {
    const { world } = this.steered.calls;
    world.killSite('fra');
    this.relays.fra.isRunning = false;
    if (!survives) this.agents.fra.kill(world.nowMs);
  }

  /** The sites of the servers with a dialog in a call, of the pod that its caller sends to, and of the relay that it was told last. */
  placesOf(ends: CallEnds): { servers: Site[]; pod: string | undefined; relay: Site | undefined } {
    const sites: Site[] = ['fra', 'ams'];
    const sdp = this.#receivedByCaller(ends).findLast(({ body }) => body !== '')?.body ?? '';
    return {
      servers: sites.filter((site) => this.agents[site].dialogsOf(ends.name).length > 0),
      pod: ends.caller?.isOver ? undefined : SITE_OF[this.steered.calls.podOf(ends.caller) ?? ''],
      relay: sites.find((site) => sdp.includes(`c=IN IP4 ${this.relays[site].mediaAddress}`)),
    };
  }

  /** The methods of the different requests that the caller has got, except ACK. */
  requestsToCaller(ends: CallEnds): string[] {
    const requests = this.#receivedByCaller(ends).filter(
      ({ isRequest, method }) => isRequest && method !== 'ACK',
    );
    return [...new Map(requests.map(({ cseq, method }) => [cseq, method])).values()];
  }

  /** What a pod says of each server: its site, state and calls. */
  reportsOf(pod: string): string[] {
    const { reports } = this.steered.calls.proxy(pod).pod.targets;
    return reports.map(({ calls, site = '-', state }) => `${site} ${state} ${String(calls)}`).sort();
  }

  #receivedByCaller({ name }: CallEnds): SipText[] {
    return this.steered.calls.sip.wire
      .filter(({ endpoint, isSent, message }) => endpoint === PHONES && !isSent && message.call === name)
      .map(({ message }) => message);
  }
}
