import { isIPv6 } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../common/defined.ts';
import { formatHostPort, hostPortKey } from '../../common/host-port.ts';
import type { Transport } from '../../common/transport.ts';
import { withBranch, type Hop, type LegHop } from '../../dialog/addresses/hop.ts';
import type { EditableRecord } from '../../dialog/record/record.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { AdvertisedStatus } from '../../schema/reports/pod-report.ts';
import type { AssignedAddress } from '../../schema/reports/control.ts';
import type { EndpointMedia, ListenerConfig, Reach } from '../../schema/config/proxy-config.ts';
import { MAGIC_COOKIE, parseUri, uriPort } from '../../sip/index.ts';
import { transportsWithContact } from '../base/contact-transports.ts';
import type { RandomSource } from '../base/runtime.ts';

const BRANCH_DIGITS = 20;

/** A listener with the address in use. */
interface Listener extends ListenerConfig {
  readonly advertise: AssignedAddress;
  readonly family: 4 | 6;
  readonly hops: ReadonlyMap<Transport, LegHop>;
  /** The transports that get the `contact`. */
  readonly lasting: readonly Transport[];
}

/** The addresses that endpoints see of each listener, in Via and Contact. */
export class Listeners {
  /** The `contact` of each listener that has one. */
  readonly contacts = new Set<string>();
  readonly #random: RandomSource;
  readonly #byName = new Map<string, Listener>();
  /** This pod's name for each listener, by the former or later names that other pods have for it. */
  readonly #renamed = new Map<string, string>();
  /** `host:port` of each advertised address, and of each `contact`. */
  readonly #own = new Set<string>();
  /** `host:port` of each advertised address, and of each bound one. */
  readonly #addresses = new Set<string>();
  #configs: readonly ListenerConfig[] = [];
  #assigned = new Map<string, AssignedAddress>();

  constructor(listeners: readonly ListenerConfig[], random: RandomSource) {
    this.#random = random;
    this.replace(listeners);
  }

  /** Takes the addresses that an operator has assigned. */
  assign(assigned: AssignedAddresses): void {
    this.#assigned = new Map(Object.entries(assigned));
    this.replace(this.#configs);
  }

  /** Replaces the settings of the listeners. Assigned addresses stay. */
  replace(listeners: readonly ListenerConfig[]): void {
    this.#configs = listeners;
    this.#byName.clear();
    this.#own.clear();
    this.#addresses.clear();
    this.contacts.clear();
    for (const listener of listeners) {
      const { bind, contact, name, port } = listener;
      const advertise: AssignedAddress = this.#assigned.get(name) ?? listener.advertise;
      for (const former of listener.formerNames ?? []) this.#renamed.set(former, name);
      const own = hostPortKey(advertise.address, advertise.port);
      this.#own.add(own);
      this.#addresses.add(own).add(hostPortKey(bind, port));
      if (contact !== undefined) {
        this.#own.add(contact);
        this.contacts.add(contact);
      }
      const lasting = transportsWithContact(listener);
      const hops = hopsOf(listener, lasting, formatHostPort(advertise.address, advertise.port));
      this.#byName.set(name, { ...listener, advertise, family: isIPv6(bind) ? 6 : 4, hops, lasting });
    }
  }

  /** Learns which listeners have other names on pods that started later. */
  learnNames(renamed: readonly { name: string; formerNames: readonly string[] }[]): void {
    for (const { name, formerNames } of renamed) {
      const own = formerNames.find((former) => this.#byName.has(former));
      if (own !== undefined) this.#renamed.set(name, own);
    }
  }

  /** The name of a listener on this pod, which others may know by a former or later one. */
  nameOf(listener: string): string {
    return this.#byName.has(listener) ? listener : (this.#renamed.get(listener) ?? listener);
  }

  /** Whether a transport is among those of a listener. Only these are used where DNS or an endpoint has the choice. */
  has(listener: string, transport: Transport): boolean {
    return this.#byName.get(listener)?.transports.includes(transport) === true;
  }

  /**
   * The addresses for Via and Contact of a listener and transport. Undefined if this pod has no such listener, or not on
   * that transport. Every listener can open TLS connections.
   */
  hop(listener: string, transport: Transport): LegHop | undefined {
    return this.#byName.get(listener)?.hops.get(transport);
  }

  /** The Contact that outlives pods, for the endpoints of a listener over this transport; '' for none. */
  contactOf(listener: string, transport: Transport): string {
    const found = this.#byName.get(listener);
    return found?.lasting.includes(transport) === true ? (found.contact ?? '') : '';
  }

  /** Stores in each leg of a new call the lasting Contact that its endpoint gets. */
  noteContacts({ legs }: EditableRecord): void {
    for (const leg of legs) leg.listenerContact = this.contactOf(leg.listener, leg.transport);
  }

  /** The hop of one request: as `hop()`, with a branch that no other request has (RFC 3261 §8.1.1.7). */
  newHop(listener: string, transport: Transport): Hop | undefined {
    const hop = this.hop(listener, transport);
    return hop && withBranch(hop, MAGIC_COOKIE + this.#random.hex(BRANCH_DIGITS));
  }

  /** The host and port that endpoints see of a listener. */
  advertisedBy(listener: string): ListenerConfig['advertise'] {
    return this.#byName.get(listener)?.advertise ?? { address: '', port: 0 };
  }

  /** What all listeners advertise. */
  get advertised(): AdvertisedStatus[] {
    return [...this.#byName].map(([listener, { advertise, transports }]) => {
      const { address, ip, port } = advertise;
      return defined<AdvertisedStatus>({ listener, address, port, transports, ip });
    });
  }

  /** Each `host:port` at which the pod takes messages. */
  get addresses(): ReadonlySet<string> {
    return this.#addresses;
  }

  /** IP version of a listener, which sends only to addresses of that version. */
  familyOf(listener: string): 4 | 6 {
    return this.#byName.get(listener)?.family ?? 4;
  }

  /** How the endpoints of a listener are reached. */
  reachOf(listener: string): Reach {
    return this.#byName.get(listener)?.endpoints.reach ?? 'Auto';
  }

  /** How the endpoints of a listener send media. */
  mediaOf(listener: string): EndpointMedia {
    return this.#byName.get(listener)?.endpoints.media ?? 'RTP';
  }

  /** The interface of the media relays that the endpoints of a listener get; undefined for the default one. */
  mediaInterfaceOf(listener: string): string | undefined {
    return this.#byName.get(listener)?.endpoints.mediaInterface;
  }

  /** Whether two listeners trust their endpoints alike, and ask them for the same certificates. */
  haveSameTrust(one: string, other: string): boolean {
    return this.#agree(one, other, ({ tls, trusted }) => [trusted, tls?.clients]);
  }

  /** Whether a media relay treats the endpoints of two listeners alike. */
  haveSameMedia(one: string, other: string): boolean {
    return this.#agree(one, other, ({ endpoints }) => [endpoints.media, endpoints.mediaInterface]);
  }

  #agree(one: string, other: string, settingsOf: (listener: Listener) => unknown): boolean {
    const [first, second] = [this.#byName.get(one), this.#byName.get(other)];
    return (
      first !== undefined && second !== undefined && isDeepStrictEqual(settingsOf(first), settingsOf(second))
    );
  }

  /** Whether the endpoints of a listener get the external address of the pod's node. */
  isExternal(listener: string): boolean {
    const found = this.#byName.get(listener);
    return found?.fromOperator === true && found.advertise.internalMedia !== true;
  }

  /** Whether a URI names an address that this pod puts into Contact. */
  isOwnUri(text: string): boolean {
    const uri = parseUri(text);
    return uri !== undefined && this.#own.has(hostPortKey(uri.host, uriPort(uri)));
  }
}

/** The hop for each transport of a listener. TLS is always included: a listener that accepts no TLS can still connect. */
function hopsOf(
  { contact, transports, trusted }: ListenerConfig,
  lasting: readonly Transport[],
  sentBy: string,
): Map<Transport, LegHop> {
  const hops = new Map<Transport, LegHop>();
  for (const transport of ['TLS', ...transports] as const) {
    const shown = lasting.includes(transport) ? (contact ?? sentBy) : sentBy;
    hops.set(transport, { transport, sentBy, contact: shown, isUntrusted: !trusted });
  }
  return hops;
}

/** Advertised addresses by listener, as an operator assigns them. */
export type AssignedAddresses = Readonly<Record<string, AssignedAddress>>;

/** The listeners whose address an operator assigns. All listeners stay closed until every address is known. */
export class AddressAssignment {
  /** Resolves when every listener has an address. */
  readonly complete: Promise<void>;
  readonly #log: Logger;
  readonly #listeners: Listeners;
  #configs: readonly ListenerConfig[];
  #missing: readonly string[];
  #resolve: () => void = () => undefined;
  /** The last warning, so that it is logged once. */
  #warned = '';

  /** `configs` already have the addresses in `assigned`, which an operator has assigned before. */
  constructor(
    configs: readonly ListenerConfig[],
    assigned: AssignedAddresses,
    listeners: Listeners,
    log: Logger,
  ) {
    this.#configs = configs;
    this.#log = log;
    this.#listeners = listeners;
    this.#missing = missingIn(configs, assigned);
    this.complete = new Promise((resolve) => {
      this.#resolve = resolve;
    });
    if (this.#missing.length === 0) this.#resolve();
  }

  /** Names of the listeners without an address. */
  get missing(): readonly string[] {
    return this.#missing;
  }

  /** The addresses in use; none while the listeners are closed. */
  get advertised(): AdvertisedStatus[] {
    return this.#missing.length === 0 ? this.#listeners.advertised : [];
  }

  /**
   * Applies the addresses that an operator assigns. Open listeners keep theirs unless `mayChange`, because calls use
   * them.
   */
  assign(assigned: AssignedAddresses, mayChange = false): void {
    const isComplete = missingIn(this.#configs, assigned).length === 0;
    const awaited = Object.entries(assigned).filter(([name]) =>
      this.#configs.some((each) => each.name === name && each.fromOperator),
    );
    if (this.#missing.length > 0) this.#open(Object.fromEntries(awaited));
    // The change may also replace an address that an earlier operator has written into the config.
    else if (mayChange && isComplete) this.#open(assigned);
    else this.#warnOfChange(assigned);
  }

  #open(assigned: AssignedAddresses): void {
    this.#missing = missingIn(this.#configs, assigned);
    if (this.#missing.length > 0) return;
    this.#configs = withAddresses(this.#configs, assigned);
    this.#listeners.assign(assigned);
    this.#log.info('listener addresses assigned', { addresses: assigned });
    this.#resolve();
  }

  #warnOfChange(assigned: AssignedAddresses): void {
    const changed = withAddresses(this.#configs, assigned).filter(({ advertise }, index) => {
      const present = this.#configs[index]?.advertise;
      return advertise.address !== present?.address || advertise.port !== present.port;
    });
    const warning = JSON.stringify(changed.map(({ name, advertise }) => [name, advertise]));
    if (changed.length > 0 && warning !== this.#warned) {
      const event = 'assigned address differs from the one in use; keeping it until the pod is drained';
      this.#log.warn(event, { code: 'ADDRESS_CHANGED', listeners: changed.map(({ name }) => name) });
    }
    this.#warned = warning;
  }
}

function missingIn(configs: readonly ListenerConfig[], assigned: AssignedAddresses): string[] {
  return configs
    .filter((each) => each.fromOperator && assigned[each.name] === undefined)
    .map(({ name }) => name);
}

/** The listeners with the addresses that an operator has assigned. */
export function withAddresses(
  configs: readonly ListenerConfig[],
  assigned: AssignedAddresses,
): readonly ListenerConfig[] {
  return configs.map((each) => ({
    ...each,
    advertise: (each.fromOperator && assigned[each.name]) ?? each.advertise,
  }));
}
