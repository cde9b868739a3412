import { isIP } from 'node:net';
import { defined } from '../../../common/defined.ts';
import { splitHostPort } from '../../../common/host-port.ts';
import { SIP_PORT, type Transport } from '../../../common/transport.ts';
import { STREAK } from '../../../policy/reach/comparison.ts';
import { contactReach } from '../../../policy/reach/contact.ts';
import { SILENT, type Finding } from '../../../policy/reach/entry.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { ContactReport } from '../../../schema/reports/contact-report.ts';
import { transportsWithContact } from '../../base/contact-transports.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import { reachKey, type ReachRow, type ReachTable } from '../../cluster/reach/reach-table.ts';
import type { CheckParts } from '../targets/probe-request.ts';
import type { Servers } from '../targets/servers.ts';
import type { WatchedNames } from '../../transport/dns/watched-names.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import { testContact } from './contact-test.ts';

/**
 * The interval of the rounds, in ms. A failed test is repeated in the next round, until `STREAK` tests in a row have
 * failed.
 */
const ROUND_MS = 3_000;
const INTERVAL_MS = 30_000;
/**
 * The transports that are tested. A pod has no reason to trust its load balancer's certificate, and opens no WebSocket
 * to it.
 */
const TESTED: readonly Transport[] = ['UDP', 'TCP'];

/** A `contact` that endpoints get over one transport. */
type Given = Pick<ContactReport, 'address' | 'listener' | 'target' | 'transport'>;

/** The tests of one address over one transport. */
interface Watch {
  readonly row: ReachRow;
  /** What its host has last been resolved to. */
  hosts: readonly string[];
  failures: number;
  dueMs: number;
}

export interface LastingContactsParts extends CheckParts {
  readonly addresses: ClusterAddresses;
  readonly config: ProxyConfig;
  readonly connections: SipConnections;
  readonly hostNames: WatchedNames;
  readonly live: LiveConfig;
  readonly reach: ReachTable;
  readonly servers: Servers;
}

/** Tests whether each `contact` leads back to a pod, and writes that into the table of which pod reaches what. The result is only reported. */
export class LastingContacts {
  readonly #parts: LastingContactsParts;
  /** The Contacts that are tested, by the key of their row in the `ReachTable`. */
  readonly #watches = new Map<string, Watch>();

  constructor(parts: LastingContactsParts) {
    const rounds = new RepeatedTask(parts.runtime.wheel, ROUND_MS, this.#round.bind(this));
    this.#parts = parts;
    parts.live.follow(['listeners', 'targets'], () => {
      if (this.#hasAny || this.#watches.size > 0) rounds.wake();
    });
  }

  get reports(): ContactReport[] {
    return this.#given().map((given) => defined({ ...given, ...this.#stateOf(given) }));
  }

  get #hasAny(): boolean {
    const { listeners, targets } = this.#parts.live.current;
    return [...listeners, ...targets].some(({ contact }) => contact !== undefined);
  }

  #given(): Given[] {
    const { live, servers } = this.#parts;
    if (!this.#hasAny) return [];
    const ofListeners = live.current.listeners.flatMap((listener) =>
      transportsWithContact(listener).map((transport) => ({
        listener: listener.name,
        address: listener.contact ?? '',
        transport,
      })),
    );
    const ofTargets = new Map<string, Given>();
    for (const { paths, target } of servers.values())
      for (const { address, calls, via } of paths)
        if (calls.stableContact !== undefined) {
          const given = { listener: via, target, address: calls.stableContact, transport: address.transport };
          ofTargets.set(JSON.stringify(given), given);
        }
    return [...ofListeners, ...ofTargets.values()];
  }

  #stateOf(given: Given): Pick<ContactReport, 'hasWorked' | 'pod' | 'state'> {
    const { addresses, connections, reach } = this.#parts;
    const watch = this.#watches.get(keyOf(given));
    const hosts = [hostOf(given), ...(watch?.hosts ?? [])];
    const pod = hosts.map((host) => addresses.onlyPodAt(host)).find((each) => each !== undefined);
    if (pod !== undefined) return { state: 'onePod', pod: podNameOf(pod) };
    if (!watch) return { state: 'untested' };
    const { entry, hasWorked, key } = watch.row;
    const others = reach.sitePods.map((each) => reach.entryOf(each, key));
    const isOnLink = entry.state === 'silent' && hosts.some((host) => connections.isOnLink?.(host));
    const state = contactReach({ own: entry, others, hasWorked, isOnLink });
    return hasWorked && (state === 'silent' || state === 'foreign') ? { state, hasWorked } : { state };
  }

  /** Starts the tests that are due. Returns whether the config still has a lasting Contact. */
  #round(): boolean {
    const { config, hostNames, reach, runtime } = this.#parts;
    const isOn = config.rehoming.checkTargets !== false;
    const tested = this.#given().filter(({ transport }) => isOn && TESTED.includes(transport));
    hostNames.of('contact').keep(tested.map(hostOf));
    const byKey = new Map(tested.map((given) => [keyOf(given), given]));
    for (const [key, { row }] of this.#watches)
      if (!byKey.has(key) && this.#watches.delete(key)) reach.remove(row);
    for (const [key, given] of byKey) {
      const watch = this.#watches.get(key) ?? this.#watch(given);
      if (runtime.monotonicMs() >= watch.dueMs) this.#test(given, watch);
    }
    return this.#hasAny;
  }

  #watch(given: Given): Watch {
    const row = this.#parts.reach.add({ kind: 'contact', name: nameOf(given) });
    const watch = { row, hosts: [], failures: 0, dueMs: -Infinity };
    this.#watches.set(row.key, watch);
    return watch;
  }

  #test(given: Given, watch: Watch): void {
    const { listener, transport } = given;
    const port = splitHostPort(given.address)?.port ?? SIP_PORT;
    watch.dueMs = Infinity;
    this.#resolve(given, (hosts) => {
      const [address] = (watch.hosts = hosts);
      const done = this.#conclude.bind(this, watch);
      if (address === undefined) done(SILENT);
      else testContact(this.#parts, { listener, transport, address, port }, done);
    });
  }

  #resolve(given: Given, use: (hosts: readonly string[]) => void): void {
    const { hostNames, listeners } = this.#parts;
    const host = hostOf(given);
    if (isIP(host) !== 0) {
      use([host]);
      return;
    }
    const family = listeners.familyOf(given.listener);
    const found = (addresses: readonly string[]): void => {
      use(addresses.filter((address) => isIP(address) === family));
    };
    hostNames.find(host).then(found, found.bind(undefined, []));
  }

  /**
   * Stores a test's result. A single failure changes nothing, since a load balancer needs a few seconds to leave a dead
   * pod.
   */
  #conclude(watch: Watch, finding: Finding): void {
    const { reach, runtime } = this.#parts;
    watch.failures = finding.state === 'reached' ? 0 : watch.failures + 1;
    const isCertain = watch.failures === 0 || watch.failures >= STREAK;
    watch.dueMs = runtime.monotonicMs() + (isCertain ? INTERVAL_MS : 0);
    if (isCertain && reach.get(watch.row.key) === watch.row) reach.note(watch.row, finding);
  }
}

function hostOf({ address }: Given): string {
  return splitHostPort(address)?.host ?? '';
}

function nameOf({ address, transport }: Given): string {
  return `${address} over ${transport}`;
}

function keyOf(given: Given): string {
  return reachKey({ kind: 'contact', name: nameOf(given) });
}
