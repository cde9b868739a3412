import { Resolver } from 'node:dns/promises';
import { isNoRecord, whyFailed } from './lookup.ts';

/** How long a name server gets for its answer, in ms: at first, and once more after all others have failed. */
const TIMEOUT_MS = { first: 1_000, second: 3_000 };
/** The list of name servers is read again after this time, in ms. */
const REREAD_MS = 5_000;

/** The DNS queries that a pod needs. */
export type Dns = Pick<Resolver, 'resolve4' | 'resolve6' | 'resolveNaptr' | 'resolveSrv'>;

/**
 * Asks the name servers in their order, by default those of /etc/resolv.conf, until one knows the answer (RFC 1034 §5.3.3). Node's own
 * resolver stops at the first server that answers with an error, and `dns.lookup` tells no TTL and blocks one of only four threads.
 */
export function newDns(listServers: () => readonly string[] = () => new Resolver().getServers()): Dns {
  const servers = new NameServers(listServers);
  return {
    resolve4: ((...query: [string]) => servers.ask((each) => each.resolve4(...query))) as Dns['resolve4'],
    resolve6: ((...query: [string]) => servers.ask((each) => each.resolve6(...query))) as Dns['resolve6'],
    resolveNaptr: (name) => servers.ask((each) => each.resolveNaptr(name)),
    resolveSrv: (name) => servers.ask((each) => each.resolveSrv(name)),
  };
}

class NameServers {
  readonly #list: () => readonly string[];
  #clients = new Map<string, Resolver>();
  #readMs = -Infinity;

  constructor(list: () => readonly string[]) {
    this.#list = list;
  }

  async ask<T>(query: (client: Resolver) => Promise<T>): Promise<T> {
    const turns: [server: string, client?: Resolver][] = [...this.#current()];
    let failure: unknown = new Error('there is no name server');
    for (const [server, client] of turns) {
      try {
        // A client shortens its timeout to what its server has needed so far, so the second attempt gets a new client.
        return await query(client ?? clientOf(server, TIMEOUT_MS.second));
      } catch (error) {
        if (isNoRecord(error)) throw error;
        if (client && whyFailed(error) === 'ETIMEOUT') turns.push([server]);
        failure = error;
      }
    }
    throw failure;
  }

  #current(): ReadonlyMap<string, Resolver> {
    if (performance.now() - this.#readMs >= REREAD_MS) {
      const former = this.#clients;
      this.#readMs = performance.now();
      this.#clients = new Map(
        this.#list().map((server) => [server, former.get(server) ?? clientOf(server, TIMEOUT_MS.first)]),
      );
    }
    return this.#clients;
  }
}

function clientOf(server: string, timeout: number): Resolver {
  const client = new Resolver({ timeout, tries: 1 });
  client.setServers([server]);
  return client;
}
