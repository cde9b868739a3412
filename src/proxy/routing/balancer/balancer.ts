import { sortedBy } from '../../../common/order.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import type { BalanceSettings } from '../../../schema/routing/balance-settings.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { PausedServers } from '../../transactions/paused-servers.ts';
import { isShared } from './balance-key.ts';
import type { KeyPlaces } from './key-places.ts';
import type { Server } from '../targets/server.ts';
import type { Servers } from '../targets/servers.ts';
import type { RoutedServer } from '../targets/targets.ts';

export interface BalancerParts {
  readonly keyPlaces: KeyPlaces;
  readonly paused: PausedServers;
  readonly siteReach: SiteReach;
  readonly servers: Servers;
}

/** A call that needs a server of a target. */
export interface BalancedCall {
  readonly target: string;
  /** The listener that sends. */
  readonly via: string;
  readonly settings: BalanceSettings;
  readonly key: string;
  /** Whether the call may follow its key to a server. That server need not be open for new calls. */
  readonly mayJoin: (server: RoutedServer) => boolean;
  /** The server that is being replaced. It counts the call already, and its other calls with the key may be forgotten. */
  readonly former?: Server;
}

/** Why the first server is the first, or why there is none. */
export type RankReason =
  /** The server has calls with the same key. */
  | 'key'
  | 'fewest calls'
  /** The order does not depend on calls. */
  | 'order'
  /** The servers before it in the fixed order are full. If the ranking is empty, all servers are. */
  | 'full'
  /** The server that has the key is full, so the call gets no other one. */
  | 'key at full server';

/** The servers that have room for a call, in the order in which they are tried. */
export interface Ranking {
  readonly servers: readonly RoutedServer[];
  readonly reason: RankReason;
}

/**
 * Orders servers by their load, and by the keys of their calls. The result is exact during a turn of this pod
 * (`BalanceTurns`).
 */
export class Balancer {
  readonly #parts: BalancerParts;

  constructor(parts: BalancerParts) {
    this.#parts = parts;
  }

  /** Ranks the servers for a call. `inOrder` has the servers that take new calls, as `Targets` orders them. */
  rank(call: BalancedCall, inOrder: readonly RoutedServer[]): Ranking {
    const { key, settings } = call;
    const holder = this.#holderOf(call, inOrder);
    if (holder && !this.#hasRoom(call, holder)) return { servers: [], reason: 'key at full server' };
    const open = this.#withRoom(call, inOrder);
    const isByLoad = settings.balance === 'LeastCalls' && !isShared(key);
    const servers = isByLoad ? this.#byLoad(call, open) : open;
    if (holder) return { servers: [holder, ...servers.filter((each) => each !== holder)], reason: 'key' };
    if (isByLoad && open.length > 0) return { servers, reason: 'fewest calls' };
    return { servers, reason: open[0] === inOrder[0] ? 'order' : 'full' };
  }

  /** The calls of a server on all pods. */
  callsAt(target: string, address: PeerAddress): number {
    return this.#parts.servers.get(target, address)?.calls ?? 0;
  }

  /** The server that has the key. Of several, one that is up comes first, and then the one with most such calls. */
  #holderOf(call: BalancedCall, inOrder: readonly RoutedServer[]): RoutedServer | undefined {
    const { key, mayJoin, target, via } = call;
    const holders = [...this.#parts.keyPlaces.at(target, key)].flatMap(([server, calls]) => {
      const listed = inOrder.find((each) => this.#parts.servers.get(target, each) === server);
      const address = listed ?? server.paths.find((path) => path.via === via)?.address;
      if (!address || server.isLost || !server.isReached || !mayJoin(address)) return [];
      // A key that is only remembered must not bring a call to a server that others avoid.
      if (calls === 0 && (server.state !== 'up' || !this.#hasRoom(call, address))) return [];
      return { address, rank: [calls === 0 ? Infinity : this.#troubleOf(call, server), -calls, server.name] };
    });
    return sortedBy(holders, ({ rank }) => rank)[0]?.address;
  }

  #troubleOf({ former }: BalancedCall, server: Server): number {
    if (server === former) return 3;
    return server.state === 'up' ? Number(this.#parts.paused.has(server)) : 2;
  }

  #hasRoom({ former, settings, target }: BalancedCall, server: PeerAddress): boolean {
    if (former && former === this.#parts.servers.get(target, server)) return true;
    return this.callsAt(target, server) < (settings.maxCallsPerAddress ?? Infinity);
  }

  /**
   * The servers below their call limit. None if all that are up are full: a server that is down must not block the
   * overflow.
   */
  #withRoom(call: BalancedCall, servers: readonly RoutedServer[]): readonly RoutedServer[] {
    const open = servers.filter((server) => this.#hasRoom(call, server));
    const isUp = (server: RoutedServer): boolean => !this.#parts.servers.isDown(call.target, server);
    return open.some(isUp) || !servers.some(isUp) ? open : [];
  }

  /**
   * Sorts servers by their calls per weight. Half a call is added so that few calls are shared fairly, too (the method of
   * Sainte-Laguë). Equal servers keep their order.
   */
  #byLoad({ target }: BalancedCall, inOrder: readonly RoutedServer[]): RoutedServer[] {
    const { paused, servers, siteReach } = this.#parts;
    return sortedBy(inOrder, (server) => {
      const { weight = 1 } = server;
      // A silent server goes last, because one that has just died soon has the fewest calls.
      const isStale = paused.has(server) || (servers.get(target, server)?.silences ?? 0) > 0;
      const trouble = servers.isDown(target, server) ? 2 : Number(isStale);
      const load = (this.callsAt(target, server) + 0.5) / Math.max(weight, 1);
      const isReserve = weight === 0;
      return [trouble, isReserve, siteReach.distanceTo(server), load];
    });
  }
}
