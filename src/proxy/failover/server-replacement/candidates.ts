import { formatHostPort } from '../../../common/host-port.ts';
import type { CalleeStart } from '../../../dialog/record/call-start.ts';
import type { LegIndex, ReplacementCause } from '../../../dialog/record/record.ts';
import { uriAtNewServer } from '../../../policy/replacement/request-uri.ts';
import type { Call } from '../../calls/call.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { isShared } from '../../routing/balancer/balance-key.ts';
import type { Balancer } from '../../routing/balancer/balancer.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { Server } from '../../routing/targets/server.ts';
import type { RoutedServer, Targets } from '../../routing/targets/targets.ts';
import type { PausedServers } from '../../transactions/paused-servers.ts';

export interface CandidatesParts {
  readonly balancer: Balancer;
  readonly monotonicMs: () => number;
  readonly paused: PausedServers;
  readonly siteReach: SiteReach;
  readonly routes: RouteTable;
  readonly targets: Targets;
}

/** Chooses the servers that can replace the server of a call. */
export class Candidates {
  readonly #parts: CandidatesParts;

  constructor(parts: CandidatesParts) {
    this.#parts = parts;
  }

  /** The servers of a call's target that take new calls and have room, in the order of its `balance`. With `wanted`, only the one at that host:port. */
  of(call: Call, leg: LegIndex, cause: ReplacementCause, wanted: string | undefined): CalleeStart[] {
    const { balancer, targets } = this.#parts;
    const { record } = call;
    const own = call.servers[leg];
    if (!own?.settings) return [];
    const { settings, target } = own;
    const [{ callId }, { listener }] = [record.legs[0], record.legs[leg]];
    const request = { callId, method: 'INVITE', requestUri: record.sentRequestUri };
    const hosts = settings.addresses.map(({ address }) => address);
    const key = leg === 1 ? record.balanceKey : '';
    const hashKey = isShared(key) ? key : undefined;
    const ranked = targets
      .inOrder({ addresses: settings.addresses, hashKey, target, via: listener }, request)
      .flatMap((address) => {
        const server = targets.servers.get(target, address);
        const isWanted =
          server?.state === 'up' &&
          this.#mayUse(server, own) &&
          (wanted === undefined || server.names.includes(wanted));
        return isWanted && (server !== own || cause === 'lost')
          ? { address, rank: this.#rankOf(server, own) }
          : [];
      })
      .sort((one, other) => one.rank - other.rank);
    const inOrder = ranked.map(({ address }) => address);
    // New calls with a shared key go to a server that has restarted, even if it drains. The calls that it has forgotten
    // must return there to meet them.
    const mayReturn = cause === 'lost' && isShared(key) && own.silences === 0 && this.#mayUse(own, own);
    const mayJoin = (each: RoutedServer): boolean =>
      targets.servers.get(target, each) === own ? mayReturn : inOrder.includes(each);
    const { servers } = balancer.rank(
      { target, via: listener, settings, key, mayJoin, former: own },
      inOrder,
    );
    return servers.map((server) => {
      const { address, port, routeSet, uriHost } = server;
      const requestUri = uriAtNewServer(record, leg, hosts, uriHost ?? formatHostPort(address, port));
      return { ...targets.servers.legTo(target, listener, server), requestUri, routeSet };
    });
  }

  /** Counts an attempt towards `callsPerSecond` of the target; false if that leaves no room now. Its `maxCalls` counts the call already. */
  enter({ target = '' }: CalleeStart): boolean {
    const nowMs = this.#parts.monotonicMs();
    const meter = this.#parts.routes.meterOf(target);
    if (meter?.hasRoom(nowMs, 0) === false) return false;
    meter?.spend(nowMs);
    return true;
  }

  isLost({ peer, target = '' }: CalleeStart): boolean {
    return this.#parts.targets.servers.get(target, peer)?.isLost === true;
  }

  /** Whether `server` may get the call. It must not be in a drained site, nor in the same partitioned site as `own`. */
  #mayUse(server: Server, own: Server): boolean {
    const { siteReach } = this.#parts;
    return !siteReach.isDrained(server) && !(siteReach.isPartitioned(server) && server.isNear(own));
  }

  /**
   * The rank of a candidate; lower is better. A server that has missed a probe may have died with the call's own
   * server. The own server, which has forgotten the call, may crash on it again.
   */
  #rankOf(server: Server, own: Server): number {
    if (server.silences > 0 || this.#parts.paused.has(server)) return 2;
    return Number(server === own);
  }
}
