import { fnv1a } from '../../common/fnv.ts';
import type { MediaSession, PeerAddress } from '../../dialog/record.ts';
import type { RelayReport } from '../../schema/pod-report.ts';
import type { RelayEngineName, TargetConfig } from '../../schema/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { RelayChannel } from './engines/relay-channel.ts';
import type { RelayEngine } from './engines/relay-engine.ts';
import { Rtpengine } from './engines/rtpengine.ts';
import { RtpProxy } from './engines/rtpproxy.ts';
import { nameOfRelay } from './relay-client.ts';

const PING_EVERY_MS = 250;
/** Pings without an answer after which a relay takes no calls, and loses those that it has. A pause of this pod counts as one. */
const MAX_UNANSWERED = 4;
/** How long calls avoid a relay, in ms. */
const AVOIDED_MS = 5_000;
/** Higher than the rank of any relay that is not avoided. */
const LAST_RANK = 2 ** 32;

interface Relay {
  readonly address: PeerAddress;
  readonly engine: RelayEngine;
  /** Pings since its last answer. */
  unanswered: number;
  avoidedUntilMs: number;
  isUp: boolean;
}

/** The media relays of the targets, and which of them work. */
export class MediaRelays {
  readonly #runtime: Runtime;
  readonly #client: RelayChannel;
  readonly #engines: Readonly<Record<RelayEngineName, RelayEngine>>;
  readonly #touchReport: () => void;
  /** By host:port. */
  readonly #relays = new Map<string, Relay>();
  /** By host:port, what waits for the answer to a ping. */
  readonly #confirmations = new Map<string, (() => void)[]>();
  #targets: ReadonlyMap<string, TargetConfig> = new Map();
  #byTarget: ReadonlyMap<string, readonly Relay[]> = new Map();
  #changes = 0;
  #isPinging = false;
  #isConfigured = false;
  readonly #listeners: (() => void)[] = [];

  constructor(runtime: Runtime, client: RelayChannel, touchReport: () => void) {
    this.#runtime = runtime;
    this.#client = client;
    this.#engines = { rtpengine: new Rtpengine(client), RTPProxy: new RtpProxy(client) };
    this.#touchReport = touchReport;
  }

  /** Calls `listener` after each round of pings: every 250 ms, as long as there are relays. */
  onChecked(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Uses the relays among the targets of the config file, unless an operator has replaced them already. */
  start(targets: readonly TargetConfig[]): void {
    if (!this.#isConfigured) this.replace(targets);
  }

  /** Replaces the relays by those among these targets. */
  replace(targets: readonly TargetConfig[]): void {
    this.#isConfigured = true;
    this.#changes++;
    const groups = targets.filter(({ mediaRelays }) => mediaRelays !== undefined);
    this.#targets = new Map(groups.map((target) => [target.name, target]));
    const wanted = new Map<string, Pick<Relay, 'address' | 'engine'>>();
    for (const target of groups) {
      const engine = this.#engineOfTarget(target.name);
      for (const { address, port } of target.addresses)
        wanted.set(nameOfRelay({ address, port }), { address: { address, port }, engine });
    }
    for (const [name, { engine }] of this.#relays)
      if (wanted.get(name)?.engine !== engine) this.#forget(name);
    for (const [name, { address, engine }] of wanted)
      if (!this.#relays.has(name)) this.#add(name, address, engine);
    const relaysOf = (target: TargetConfig): Relay[] =>
      target.addresses.flatMap((address) => this.#relays.get(nameOfRelay(address)) ?? []);
    this.#byTarget = new Map(groups.map((target) => [target.name, relaysOf(target)]));
    if (!this.#isPinging) this.#pingLater();
  }

  async stop(): Promise<void> {
    this.replace([]);
    await this.#client.close();
  }

  /** Grows whenever the set of usable relays may have changed. */
  get changes(): number {
    return this.#changes;
  }

  /** The relays that do not answer, as host:port. */
  get unavailable(): string[] {
    return [...this.#relays].filter(([, { isUp }]) => !isUp).map(([name]) => name);
  }

  get reports(): RelayReport[] {
    return [...this.#byTarget].flatMap(([target, relays]) =>
      relays.map(({ address, isUp }) => ({ target, address: nameOfRelay(address), up: isUp })),
    );
  }

  /** Settings of a group of relays. */
  settingsOf(target: string): TargetConfig['mediaRelays'] {
    return this.#targets.get(target)?.mediaRelays;
  }

  /** What kind of relay this is. One that is no longer listed is taken to be like the others of its target. */
  engineOf(target: string, relay: PeerAddress): RelayEngine {
    return this.#relays.get(nameOfRelay(relay))?.engine ?? this.#engineOfTarget(target);
  }

  /** The working relays of a target, in an order that differs from call to call; those to avoid come last. */
  inOrder(target: string, call: string): PeerAddress[] {
    const relays = this.#byTarget.get(target);
    if (!relays) return [];
    const nowMs = this.#runtime.monotonicMs();
    return relays
      .filter(({ isUp }) => isUp)
      .map(({ address, avoidedUntilMs }) => {
        const rank = fnv1a(`${call} ${nameOfRelay(address)}`);
        return { address, rank: avoidedUntilMs > nowMs ? rank + LAST_RANK : rank };
      })
      .sort((one, other) => one.rank - other.rank)
      .map(({ address }) => address);
  }

  /** The external address of a relay's node; undefined if there is none. */
  externalOf(target: string, relay: PeerAddress): string | undefined {
    return this.#find(target, relay)?.external;
  }

  /** Whether a relay belongs to a target. */
  isListed(target: string, relay: PeerAddress): boolean {
    return this.#find(target, relay) !== undefined;
  }

  /** Whether a relay belongs to a target and works. This is asked for all calls in a row, so it builds no names. */
  isUsable(target: string, relay: PeerAddress): boolean {
    return this.#byTarget.get(target)?.some(({ address, isUp }) => isUp && isSame(address, relay)) === true;
  }

  /** Whether a relay has answered all pings but the last one. */
  isAnswering(relay: PeerAddress): boolean {
    return (this.#relays.get(nameOfRelay(relay))?.unanswered ?? Infinity) <= 1;
  }

  /** Asks whether a relay works now, and calls `works` if it answers within a second. */
  confirm({ relay, target }: MediaSession, works: () => void): void {
    const name = nameOfRelay(relay);
    const others = this.#confirmations.get(name);
    if (others) {
      others.push(works);
      return;
    }
    const waiting = [works];
    this.#confirmations.set(name, waiting);
    this.engineOf(target, relay).ping(relay, (isAnswered) => {
      this.#confirmations.delete(name);
      if (isAnswered) for (const each of waiting) each();
    });
  }

  /** For a while, calls go to this relay only if no other one takes them. */
  avoid(address: PeerAddress): void {
    const relay = this.#relays.get(nameOfRelay(address));
    if (relay) relay.avoidedUntilMs = this.#runtime.monotonicMs() + AVOIDED_MS;
  }

  #find(target: string, relay: PeerAddress): TargetConfig['addresses'][number] | undefined {
    return this.#targets.get(target)?.addresses.find((each) => isSame(each, relay));
  }

  #engineOfTarget(target: string): RelayEngine {
    return this.#engines[this.settingsOf(target)?.engine ?? 'rtpengine'];
  }

  #add(name: string, address: PeerAddress, engine: RelayEngine): void {
    const relay = { address, engine, unanswered: 0, avoidedUntilMs: 0, isUp: true };
    this.#relays.set(name, relay);
    this.#runtime.metrics.mediaRelayUp.set({ relay: name }, 1);
    this.#ping(relay);
  }

  #forget(name: string): void {
    this.#relays.delete(name);
    this.#runtime.metrics.mediaRelayUp.remove({ relay: name });
    this.#touchReport();
  }

  /** Pings all relays again and again, as long as there are any. */
  #pingLater(): void {
    this.#isPinging = this.#relays.size > 0;
    if (!this.#isPinging) return;
    this.#runtime.wheel.set(PING_EVERY_MS, () => {
      this.#pingLater();
      for (const relay of this.#relays.values()) {
        if (relay.unanswered >= MAX_UNANSWERED) this.#judge(relay, false);
        this.#ping(relay);
      }
      for (const listener of this.#listeners) listener();
    });
  }

  #ping(relay: Relay): void {
    relay.unanswered++;
    relay.engine.ping(relay.address, (isAnswered) => {
      if (!isAnswered) return;
      relay.unanswered = 0;
      this.#judge(relay, true);
    });
  }

  #judge(relay: Relay, isUp: boolean): void {
    const name = nameOfRelay(relay.address);
    if (relay.isUp === isUp || this.#relays.get(name) !== relay) return;
    relay.isUp = isUp;
    this.#changes++;
    this.#touchReport();
    const { log, metrics } = this.#runtime;
    metrics.mediaRelayUp.set({ relay: name }, isUp ? 1 : 0);
    if (isUp) log.info('media relay available', { code: 'MEDIA_RELAY_UP', relay: name });
    else log.warn('media relay unavailable; moving its calls', { code: 'MEDIA_RELAY_DOWN', relay: name });
  }
}

function isSame(one: PeerAddress, other: PeerAddress): boolean {
  return one.port === other.port && one.address === other.address;
}
