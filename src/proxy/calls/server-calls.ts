import { hostPortKey } from '../../common/host-port.ts';
import { scopeOf } from '../../common/ip-address.ts';
import { TransientMap } from '../../common/transient-map.ts';
import { defaultPort } from '../../common/transport.ts';
import type { EditableRecord, Leg, LegIndex, PeerAddress, Replacement } from '../../dialog/record/record.ts';
import { nextHopUri } from '../../dialog/messages/route-set.ts';
import { parseUri } from '../../sip/index.ts';
import { EDIT } from '../base/edit-key.ts';
import type { Server, ServerPath } from '../routing/targets/server.ts';
import type { Servers } from '../routing/targets/servers.ts';
import type { Call } from './call.ts';

/** The index in `Call.servers`, after those of the two legs, of the other server in a replacement. */
const REPLACED = 2;

/** The calls of this pod by server. A call counts once at a server that has both its legs. */
export class ServerCalls {
  readonly #servers: Servers;
  readonly #calls = new Map<Server, TransientMap<Call>>();
  readonly #listeners: ((server: Server, call: Call) => void)[] = [];

  constructor(servers: Servers) {
    this.#servers = servers;
  }

  /** The servers that have calls on this pod. */
  get busy(): IterableIterator<Server> {
    return this.#calls.keys();
  }

  /** The calls at a server, in the order in which they came. */
  at(server: Server): Iterable<Call> {
    return this.#calls.get(server)?.values() ?? [];
  }

  /** Calls `listener` when a call has come to a server, or has left it. */
  onChange(listener: (server: Server, call: Call) => void): void {
    this.#listeners.push(listener);
  }

  /** Counts a call at the servers that its record names now. */
  count(call: Call): void {
    this.#move(call, 0, this.#serverOf(call, 0));
    this.#move(call, 1, this.#serverOf(call, 1));
    this.#move(
      call,
      REPLACED,
      this.#otherServerOf(call.record.replacement) ??
        (call.record.callerReplacement && this.#otherServerOf(call.record.callerReplacement)),
    );
  }

  discount(call: Call): void {
    this.#move(call, 0, undefined);
    this.#move(call, 1, undefined);
    this.#move(call, REPLACED, undefined);
  }

  /** The server of a leg has answered a call. */
  answered({ servers }: Call, leg: LegIndex = 1): void {
    const server = servers[leg];
    if (server) this.#servers.noteAlive(server);
    if (servers[0]) servers[0].isHeard = true;
  }

  #serverOf({ [EDIT]: record, servers }: Call, index: LegIndex): Server | undefined {
    const leg = record.legs[index];
    // A leg that has logged in with an account has no server, or its address would become a source that needs no
    // password.
    if (leg.target === '' || leg.login !== '') return undefined;
    const address = (leg.server ??= this.#find(record, index));
    if (!address) return undefined;
    const known = servers[index];
    if (known?.isOf(leg)) return known;
    return this.#servers.ofCall(leg.target, address, () => pathOf(leg, address), leg);
  }

  /** The new server that is being called, or the old one until the other endpoint has accepted the new one. */
  #otherServerOf(replacement: Replacement | undefined): Server | undefined {
    const called = replacement?.calling?.server;
    if (called) return this.#servers.get(called.target, called.peer);
    const former = replacement?.switched?.former?.leg;
    return former?.server && this.#servers.get(former.target, former.server, former);
  }

  /** The server of a leg that does not name one, such as the caller of a new call. */
  #find({ legs, state, target }: EditableRecord, index: LegIndex): PeerAddress | undefined {
    const leg = legs[index];
    const source = leg.firstPeer ?? leg.peer;
    if (index === 1 && target !== '') return state === 'confirmed' ? source : undefined;
    this.#senderAt(source, leg)?.assignTo(leg);
    return leg.server;
  }

  #senderAt(source: PeerAddress, leg: Leg): Server | undefined {
    const there = this.#servers.at(source.address);
    const own = there.filter((each) => each.target === leg.target);
    const { host = '', port = defaultPort(leg.transport) } = parseUri(nextHopUri(leg)) ?? {};
    return (
      own.find((each) => each.port === source.port) ??
      own.find((each) => each.name === hostPortKey(host, port)) ??
      own.find((each) => there.length === 1 && isAloneAt(each, leg))
    );
  }

  #move(call: Call, leg: LegIndex | typeof REPLACED, to: Server | undefined): void {
    const from = call.servers[leg];
    if (from === to) return;
    call.servers[leg] = to;
    if (from && !call.servers.includes(from)) this.#update(from, call, false);
    if (to) this.#update(to, call, true);
  }

  #update(server: Server, call: Call, isThere: boolean): void {
    const calls = this.#calls.get(server) ?? new TransientMap<Call>();
    if (isThere) calls.set(call.record.id, call);
    else calls.delete(call.record.id);
    server.ownCalls = calls.size;
    if (calls.size > 0) this.#calls.set(server, calls);
    else this.#calls.delete(server);
    for (const listener of this.#listeners) listener(server, call);
  }
}

/**
 * Whether all requests from a server's IP address are that server's, whatever their port. That does not hold for a
 * loopback address, which other programs share. Nor does it at a listener that does not lead to the server, where the
 * address may be that of a node which forwards the calls of others.
 */
function isAloneAt({ address, paths }: Server, { listener }: Leg): boolean {
  return scopeOf(address) !== 'local' && (paths.length === 0 || paths.some(({ via }) => via === listener));
}

function pathOf({ listener, serverName, stableContact, transport }: Leg, server: PeerAddress): ServerPath {
  return {
    via: listener,
    address: { ...server, transport, ...(serverName !== '' && { serverName }) },
    calls: { rewrites: [], stableContact: stableContact || undefined },
  };
}
