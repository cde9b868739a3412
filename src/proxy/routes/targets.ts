import { formatHostPort } from '../../common/host-port.ts';
import { orderForCall } from '../../common/rendezvous.ts';
import { isSecure, type Transport } from '../../common/transport.ts';
import { transportParameter, type Hop } from '../../dialog/hop.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import {
  formatTarget,
  type ProxyConfig,
  type TargetAddress,
  type TargetProbe,
} from '../../schema/proxy-config.ts';
import { isSips, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { ClientHandle } from '../transactions/handles.ts';
import { writeOptions } from '../transactions/options-request.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { TargetHosts, TargetServer } from '../transport/dns/target-hosts.ts';
import type { Listeners } from '../transport/listeners.ts';

/** First probes are spread over this time, in ms, so that not all pods send them at once. */
const FIRST_PROBE_WITHIN_MS = 1_000;
/** The probes follow changes in DNS at most this often, in ms. */
const NAMES_PAUSE_MS = 250;
/** The address asks not to be used (RFC 3261 §21.5.4), or a proxy in front of it got no answer (§21.4.9). */
const UNAVAILABLE: ReadonlySet<number> = new Set([408, 503]);

interface Labels {
  target: string;
  address: string;
}

type Routed = Pick<ProxyConfig, 'routes' | 'targets'>;

/** A target with its addresses, and `via`, the listener that sends there. */
export interface ListenerTarget {
  target: string;
  via: string;
  addresses: readonly TargetAddress[];
}

/** Dependencies of `Targets`. */
export interface TargetParts {
  readonly listeners: Listeners;
  readonly targetHosts: TargetHosts;
  readonly transactions: Transactions;
}

/** The order in which the servers of a target are tried. Probes those that have a probe, and puts unavailable ones last. */
export class Targets {
  readonly #runtime: Runtime;
  readonly #parts: TargetParts;
  /** By target and address. */
  readonly #probed = new Map<string, { prober: AddressProber; labels: Labels }>();
  /** Names of the targets that are balanced by Call-ID. */
  #balanced: ReadonlySet<string> = new Set();
  #routed: Routed | undefined;
  #names: 'quiet' | 'changed' | 'changed again' = 'quiet';

  constructor(runtime: Runtime, parts: TargetParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    parts.targetHosts.follow(() => {
      this.#namesChanged();
    });
  }

  /** Each name that is resolved counts as a change, and a change visits all targets. So those that follow it wait for each other. */
  #namesChanged(): void {
    if (this.#names !== 'quiet') {
      this.#names = 'changed again';
      return;
    }
    if (this.#routed) this.replace(this.#routed);
    this.#names = 'changed';
    this.#runtime.wheel.set(NAMES_PAUSE_MS, () => {
      const isDue = this.#names === 'changed again';
      this.#names = 'quiet';
      if (isDue) this.#namesChanged();
    });
  }

  /** The servers in the order in which they are tried for a request. */
  inOrder(
    { addresses, target, via }: ListenerTarget,
    { callId, requestUri }: Pick<SipMessage, 'callId' | 'requestUri'>,
  ): readonly TargetServer[] {
    const balanced = this.#balanced.has(target) ? byCallId(addresses, callId) : addresses;
    const servers = this.#serversAt(balanced, via, callId, isSips(requestUri));
    if (this.#probed.size === 0) return servers;
    const down = servers.filter((server) => this.isDown(target, server));
    return down.length === 0 ? servers : [...servers.filter((server) => !down.includes(server)), ...down];
  }

  /** Whether the probes of a server fail. */
  isDown(target: string, server: TargetServer): boolean {
    return this.#probed.size > 0 && this.#probed.get(keyOf(target, server))?.prober.isUp === false;
  }

  #serversAt(
    addresses: readonly TargetAddress[],
    via: string,
    callId = '',
    isSecured = false,
  ): readonly TargetServer[] {
    const { listeners, targetHosts } = this.#parts;
    const allows = (transport: Transport): boolean =>
      listeners.has(via, transport) && (!isSecured || isSecure(transport));
    const choice = { callId, allows, family: listeners.familyOf(via) };
    const servers: TargetServer[] = [];
    for (const address of addresses) servers.push(...targetHosts.serversAt(address, choice));
    return servers;
  }

  /** Probes the targets of the config file, unless an operator has replaced them already. */
  start(routed: Routed): void {
    if (!this.#routed) this.replace(routed);
  }

  /** Replaces the targets. Addresses that stay keep their state. */
  replace(routed: Routed): void {
    this.#routed = routed;
    const balanced = routed.targets.filter(({ balance }) => balance === 'CallId');
    this.#balanced = new Set(balanced.map(({ name }) => name));
    const wanted = new Map(this.#addressesIn(routed).map((each) => [keyOf(each.target, each.address), each]));
    for (const [key, { prober, labels }] of this.#probed) {
      if (wanted.has(key)) continue;
      prober.stop();
      this.#probed.delete(key);
      this.#runtime.metrics.targetUp.remove(labels);
    }
    for (const [key, address] of wanted) this.#probe(key, address);
  }

  stop(): void {
    this.replace({ routes: [], targets: [] });
  }

  /** Addresses that a route reaches from a listener of this pod. The first such route names the listener that probes. */
  #addressesIn({ routes, targets }: Routed): ProbedAddress[] {
    const { listeners } = this.#parts;
    const senders = new Map<string, Set<string>>();
    for (const { overflow = [], to, via } of routes)
      for (const name of [to, ...overflow])
        senders.set(name, (senders.get(name) ?? new Set<string>()).add(via));
    return targets.flatMap(({ addresses, name: target, probe }) => {
      if (probe === undefined) return [];
      const vias = [...(senders.get(target) ?? [])];
      return addresses.flatMap((address) => {
        const { byDns = [address.transport] } = address;
        const via = vias.find((each) => byDns.some((transport) => listeners.hop(each, transport)));
        if (via === undefined) return [];
        return this.#serversAt([address], via).map((server) => ({ target, via, address: server, probe }));
      });
    });
  }

  #probe(key: string, probed: ProbedAddress): void {
    const known = this.#probed.get(key);
    if (known) {
      known.prober.adjust(probed);
      return;
    }
    const { target, address } = probed;
    const labels = { target, address: formatTarget(address) };
    const prober = new AddressProber(this.#runtime, this.#parts, probed, (isUp, why) => {
      this.#changed(labels, isUp, why);
    });
    this.#probed.set(key, { prober, labels });
    this.#runtime.metrics.targetUp.set(labels, 1);
  }

  #changed(labels: Labels, isUp: boolean, why: string): void {
    const { log, metrics } = this.#runtime;
    metrics.targetUp.set(labels, isUp ? 1 : 0);
    if (isUp) log.info('target address available', { code: 'TARGET_UP', ...labels, why });
    else log.warn('target address unavailable; trying it last', { code: 'TARGET_DOWN', ...labels, why });
  }
}

/** An address to probe, and the listener that does. */
interface ProbedAddress {
  target: string;
  via: string;
  address: TargetServer;
  probe: TargetProbe;
}

/** Probes one address with OPTIONS (RFC 3261 §11), one request at a time. */
class AddressProber {
  readonly #runtime: Runtime;
  readonly #parts: TargetParts;
  readonly #changed: (isUp: boolean, why: string) => void;
  #probed: ProbedAddress;
  #isUp = true;
  /** Results in a row that contradict `isUp`. */
  #contradictions = 0;
  #timer: TimerEntry | undefined;
  #request: ClientHandle | undefined;
  /** The number of the open probe. */
  #open: number | undefined;
  #count = 0;
  #sentMs = -Infinity;

  /** `changed` is called when the address becomes available or unavailable. */
  constructor(
    runtime: Runtime,
    parts: TargetParts,
    probed: ProbedAddress,
    changed: (isUp: boolean, why: string) => void,
  ) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#probed = probed;
    this.#changed = changed;
    this.#wait(FIRST_PROBE_WITHIN_MS * runtime.random.next(), this.#probe);
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  /** Replaces the settings of the probes. */
  adjust(probed: ProbedAddress): void {
    const isPaced = probed.probe.intervalSeconds === this.#probed.probe.intervalSeconds;
    this.#probed = probed;
    if (!isPaced && this.#open === undefined) this.#waitForNext();
  }

  stop(): void {
    if (this.#timer) this.#runtime.wheel.clear(this.#timer);
    this.#open = undefined;
    if (this.#request) this.#parts.transactions.giveUp(this.#request);
  }

  readonly #probe = (): void => {
    const { address, probe, via } = this.#probed;
    this.#sentMs = this.#runtime.monotonicMs();
    const hop = this.#parts.listeners.newHop(via, address.transport);
    if (!hop) return;
    this.#open = ++this.#count;
    const request = (this.#request = this.#send(this.#open, hop));
    this.#wait(probe.timeoutSeconds * 1000, () => {
      // The response may wait in a socket of this pod.
      this.#runtime.lag.afterInput(() => {
        this.#parts.transactions.giveUp(request);
      });
    });
  };

  #send(probe: number, hop: Hop): ClientHandle {
    const { address, via } = this.#probed;
    const uri = `sip:${formatHostPort(address.address, address.port)}${transportParameter(hop.transport)}`;
    const text = writeOptions(uri, hop, this.#runtime.random);
    return this.#parts.transactions.openClient(
      { text, method: 'OPTIONS', branch: hop.branch, flow: { listener: via, ...address } },
      {
        response: ({ status }) => {
          if (status >= 200) this.#settle(probe, !UNAVAILABLE.has(status), `answered ${String(status)}`);
        },
        failed: (cause) => {
          this.#settle(probe, false, cause === 'timeout' ? 'no answer' : 'cannot be reached');
        },
      },
    );
  }

  #settle(probe: number, isUp: boolean, why: string): void {
    if (probe !== this.#open) return;
    this.#open = undefined;
    this.#waitForNext();
    const { failureThreshold, successThreshold } = this.#probed.probe;
    this.#contradictions = isUp === this.#isUp ? 0 : this.#contradictions + 1;
    if (this.#contradictions < (this.#isUp ? failureThreshold : successThreshold)) return;
    this.#isUp = isUp;
    this.#contradictions = 0;
    this.#changed(isUp, why);
  }

  #waitForNext(): void {
    const dueMs = this.#sentMs + this.#probed.probe.intervalSeconds * 1000;
    this.#wait(Math.max(0, dueMs - this.#runtime.monotonicMs()), this.#probe);
  }

  #wait(delayMs: number, then: () => void): void {
    const { wheel } = this.#runtime;
    if (this.#timer) wheel.clear(this.#timer);
    this.#timer = wheel.set(delayMs, then);
  }
}

function keyOf(target: string, address: TargetServer): string {
  return `${target} ${formatTarget(address)}`;
}

/** Spreads calls evenly. */
function byCallId(addresses: readonly TargetAddress[], callId: string): readonly TargetAddress[] {
  if (addresses.length < 2) return addresses;
  return orderForCall(addresses, callId, ({ address, port }) => ({
    key: `${address} ${String(port)}`,
    weight: 1,
  }));
}
