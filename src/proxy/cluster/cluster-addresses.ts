import { hostPortKey, splitHostPort } from '../../common/host-port.ts';
import { scopeOf } from '../../common/ip-address.ts';
import type { EditableRecord } from '../../dialog/record/record.ts';
import { tokenOfUri } from '../../dialog/addresses/token.ts';
import { uriPort, withHostPort, type SipUri } from '../../sip/index.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { LiveConfig } from '../base/live-config.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import type { Listeners } from '../transport/listeners.ts';
import { AnnouncedValue, type AnnouncementParts } from './announced-value.ts';
import { ClusterNames } from './cluster-names.ts';
import { type MessageOf, MESSAGE_LEVEL } from './pod-message.ts';
import type { SiteReach } from './reach/site-reach.ts';

/** How often a pod sends the others its addresses, in ms. */
const ANNOUNCE_MS = 5_000;
/** How long a pod counts as being at an address after it last sent it, in ms. Later, another host may be there. */
const TTL_MS = 60_000;
/** How long URIs may name the pod after that, in ms: a call rings for minutes, and a registrar keeps a Contact for an hour. */
const NAMED_MS = 3_600_000;

type Announcement = MessageOf<'addresses'>;

export interface ClusterAddressesParts extends AnnouncementParts {
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly live: LiveConfig;
  readonly monotonicMs: () => number;
  readonly siteReach: SiteReach;
  readonly tokens: TokenKeys;
}

/**
 * The SIP addresses of all pods of the cluster. Each pod sends the others its own, and those that it knows, so that a pod that has
 * just started recognises those of pods that died before.
 */
export class ClusterAddresses {
  names: ClusterNames = new ClusterNames({ targets: [] });
  readonly #parts: ClusterAddressesParts;
  /** When the pod at each address last sent it, in ms. */
  readonly #heard = new Map<string, number>();
  /** Like `#heard`, for the private addresses of pods in other sites, which may belong to any other host in this site. */
  readonly #remote = new Map<string, number>();
  /** The pod that last sent each address as its own. */
  readonly #pods = new Map<string, string>();
  /** When each address was last announced by another pod than before, as happens all the time behind a common NAT. */
  readonly #sharedMs = new Map<string, number>();
  /** What the other living pods write into Via over UDP. */
  readonly #vias: AnnouncedValue<'addresses', Announcement['vias']>;

  constructor(parts: ClusterAddressesParts) {
    this.#parts = parts;
    this.#vias = new AnnouncedValue(parts, 'addresses', {
      own: this.#announcement.bind(this),
      read: (message, pod): Announcement['vias'] => {
        this.#learn(pod, message);
        return message.vias ?? this.#vias.of(pod);
      },
      repeatMs: ANNOUNCE_MS,
    });
    parts.live.follow(['dnsNames', 'listeners', 'serviceNames', 'targets'], (config) => {
      this.names = new ClusterNames(config);
    });
  }

  /** Sends all known addresses to the other pods now, and from then on at intervals. */
  announce(): void {
    this.#vias.update();
  }

  /** All known addresses, and the time, by which the other pods convert this pod's records. */
  #announcement(): Announcement {
    const nowMs = this.#parts.monotonicMs();
    // Rounded up, so that no address lives longer by being passed on.
    const others = [...this.#heard].map(([address, atMs]) => ({ address, ageMs: Math.ceil(nowMs - atMs) }));
    // Lasting Contacts are sent because other sites have different ones. They go into `others`, as no single pod has them.
    for (const address of this.#parts.listeners.contacts) others.push({ address, ageMs: 0 });
    const clock = this.#parts.runtime.clock.read();
    return {
      kind: 'addresses',
      addresses: this.#own,
      others,
      clock,
      level: MESSAGE_LEVEL,
      vias: this.#ownVias,
    };
  }

  /** Sends this pod's addresses to one pod, before a request that contains them; false if it cannot be reached now. */
  announceTo(pod: string): boolean {
    return this.#parts.messenger.send(pod, {
      kind: 'addresses',
      addresses: this.#own,
      others: [],
      level: MESSAGE_LEVEL,
    });
  }

  /** Stores the addresses and the time that another pod has sent. */
  #learn(from: string, { addresses, clock, others }: Announcement): void {
    if (clock) this.#parts.runtime.clock.compare(clock);
    const nowMs = this.#parts.monotonicMs();
    for (const { address, ageMs } of [...addresses.map((address) => ({ address, ageMs: 0 })), ...others]) {
      const known = this.#isRemote(address, from) ? this.#remote : this.#heard;
      known.set(address, Math.max(nowMs - ageMs, known.get(address) ?? -Infinity));
    }
    for (const address of addresses) if (!this.#isRemote(address, from)) this.#notePod(address, from);
    for (const [address, atMs] of this.#remote) if (nowMs - atMs >= NAMED_MS) this.#remote.delete(address);
    for (const [address, atMs] of this.#heard) {
      if (nowMs - atMs < TTL_MS) continue;
      this.#pods.delete(address);
      this.#sharedMs.delete(address);
      if (nowMs - atMs >= NAMED_MS) this.#heard.delete(address);
    }
  }

  /** The host:port that another pod writes into Via at a listener, over UDP; undefined if it has not announced that. */
  sentByOf(pod: string, listener: string): string | undefined {
    return this.#vias.of(pod)?.find((each) => each.listener === listener)?.sentBy;
  }

  #notePod(address: string, pod: string): void {
    const isOther = this.#parts.listeners.addresses.has(address) || (this.#pods.get(address) ?? pod) !== pod;
    if (isOther) this.#sharedMs.set(address, this.#parts.monotonicMs());
    this.#pods.set(address, pod);
  }

  /** Whether this address in a Via identifies no single pod: several announce it, or it is private to another site. */
  isAmbiguous(host: string, port: number): boolean {
    const address = hostPortKey(host, port);
    const sharedMs = this.#sharedMs.get(address) ?? -Infinity;
    return this.#parts.monotonicMs() - sharedMs < 3 * ANNOUNCE_MS || this.#remote.has(address);
  }

  /** The other pod that takes SIP messages at this address, unless this pod does so, too. */
  podAt(host: string, port: number): string | undefined {
    const address = hostPortKey(host, port);
    return this.#parts.listeners.addresses.has(address) ? undefined : this.#pods.get(address);
  }

  /** The only one of several pods that takes SIP messages at this host, whatever the port. */
  onlyPodAt(host: string): string | undefined {
    const { listeners, mesh } = this.#parts;
    if (this.#pods.size === 0) return undefined;
    const all = [...this.#pods, ...[...listeners.addresses].map((address) => [address, mesh.pod] as const)];
    const pods = new Set(all.flatMap(([address, pod]) => (splitHostPort(address)?.host === host ? pod : [])));
    return pods.size === 1 ? [...pods][0] : undefined;
  }

  /** Whether a pod of the cluster takes SIP messages at this address. */
  has(host: string, port: number): boolean {
    return this.#ageOf(host, port) < TTL_MS;
  }

  /** Whether a request to this URI would reach a pod of the cluster. */
  isReachedBy(uri: SipUri | undefined): boolean {
    return uri !== undefined && this.has(uri.host, uriPort(uri));
  }

  /** Whether a URI names a pod of the cluster, which may be gone. */
  isNamedBy(uri: SipUri | undefined): boolean {
    if (uri === undefined) return false;
    return (
      this.#ageOf(uri.host, uriPort(uri)) < NAMED_MS || this.#remote.has(hostPortKey(uri.host, uriPort(uri)))
    );
  }

  /** Whether a URI has the token of a call of this cluster, other than the one with this id. */
  isOtherCall(uri: string, id: string): boolean {
    const token = tokenOfUri(uri);
    return token !== undefined && token.id !== id && this.#parts.tokens.keyOf(token.id) !== undefined;
  }

  /**
   * Adapts a call that was taken over to this pod's listeners, which the former owner may have known by other names. A leg
   * whose endpoint is another call of this cluster is directed to this pod, since the pod that it names may be gone.
   */
  redirect({ id, legs }: EditableRecord): void {
    const { listeners } = this.#parts;
    for (const leg of legs) {
      leg.listener = listeners.nameOf(leg.listener);
      // Another site has another `contact`, which the endpoint has yet to accept.
      if (leg.listenerContact !== listeners.contactOf(leg.listener, leg.transport)) leg.listenerContact = '';
      const hop = listeners.hop(leg.listener, leg.transport);
      if (hop && this.isOtherCall(leg.remoteTarget, id))
        leg.remoteTarget = withHostPort(leg.remoteTarget, hop.sentBy);
    }
  }

  #isRemote(address: string, from: string): boolean {
    const { siteReach } = this.#parts;
    const host = splitHostPort(address)?.host ?? '';
    // Only private IP addresses can be remote. A pod's host name is meant to be the same in all sites.
    return scopeOf(host) === 'private' && !siteReach.isSameHost(host, from);
  }

  get #ownVias(): Announcement['vias'] {
    const { listeners } = this.#parts;
    return listeners.advertised.flatMap(({ listener }) => {
      const hop = listeners.hop(listener, 'UDP');
      return hop ? { listener, sentBy: hop.sentBy } : [];
    });
  }

  get #own(): string[] {
    return [...this.#parts.listeners.addresses];
  }

  /** How long ago a pod said that it is at this address, in ms; Infinity if none has. It is 0 for a lasting Contact. */
  #ageOf(host: string, port: number): number {
    const address = hostPortKey(host, port);
    const { knownTargets, listeners } = this.#parts;
    if (listeners.addresses.has(address) || listeners.contacts.has(address)) return 0;
    if (knownTargets.hasContact(address)) return 0;
    return this.#parts.monotonicMs() - (this.#heard.get(address) ?? -Infinity);
  }
}
