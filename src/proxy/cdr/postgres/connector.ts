import { formatHostPort } from '../../../common/host-port.ts';
import type { HostNames } from '../../../runtime/address-lookup.ts';
import { connectionErrorText } from '../../transport/handshake-errors.ts';
import { isSocket, type Database, type DatabaseHost } from './database.ts';
import { Session, type Attempt } from './session.ts';

/** How long one of several addresses may take, in ms. */
const ADDRESS_TIMEOUT_MS = 4_000;

/** Finds the server that takes writes among the hosts of a URI and their addresses. */
export class Connector {
  /** The library `pg`. Loading it blocks the event loop, so it is loaded at once instead of during the first call. */
  readonly #library = import('pg');
  readonly #names: HostNames;
  /** The address that was being tried when the last search ran out of time. The next one begins after it. */
  #interruptedAt: string | undefined;

  constructor(names: HostNames) {
    this.#names = names;
  }

  /**
   * Tries each address until a server takes writes. If none does, the promise rejects with the errors of all addresses.
   */
  async connect(database: Database, signal: AbortSignal): Promise<Session> {
    const errors = new Set<string>();
    const servers = await serversOf(database, this.#names, errors);
    const isOneOfMany = servers.length > 1;
    const timeoutMs = database.connectTimeoutMs ?? (isOneOfMany ? ADDRESS_TIMEOUT_MS : undefined);
    const first = servers.findIndex((server) => nameOf(server) === this.#interruptedAt) + 1;
    for (const server of [...servers.slice(first), ...servers.slice(0, first)]) {
      signal.throwIfAborted();
      this.#interruptedAt = nameOf(server);
      const said = (error: string): unknown =>
        errors.add(isOneOfMany ? `${nameOf(server)}: ${error}` : error);
      const session = await this.#open(database, { ...server, timeoutMs }, { said, signal });
      if (!session || (isOneOfMany && !(await takesWrites(session, said)))) continue;
      this.#interruptedAt = undefined;
      return session;
    }
    if (!signal.aborted) this.#interruptedAt = undefined;
    throw new Error([...errors].join('; '));
  }

  /**
   * Opens a session at one address, with or without TLS as `sslmode` says. The session is closed when the signal is
   * aborted.
   */
  async #open(
    database: Database,
    server: Omit<Attempt, 'hasTls'>,
    { said, signal }: { said: (error: string) => unknown; signal: AbortSignal },
  ): Promise<Session | undefined> {
    const { default: pg } = await this.#library;
    for (const hasTls of isSocket(server.address) ? [false] : database.tls.attempts) {
      signal.throwIfAborted();
      const session = new Session(pg.Client, database, { ...server, hasTls });
      const close = session.close.bind(session);
      signal.addEventListener('abort', close);
      try {
        await session.open();
        return session;
      } catch (error) {
        signal.removeEventListener('abort', close);
        close();
        said(connectionErrorText(error as Error));
        if (!session.isReached) break;
      }
    }
    return undefined;
  }
}

async function serversOf(
  { hosts }: Database,
  names: HostNames,
  errors: Set<string>,
): Promise<DatabaseHost[]> {
  names.keep(hosts.map(({ address }) => address).filter((address) => !isSocket(address)));
  const servers: DatabaseHost[] = [];
  for (const host of hosts)
    try {
      const found = isSocket(host.address) ? [host.address] : await names.find(host.address);
      servers.push(...found.map((address) => ({ ...host, address })));
    } catch (error) {
      errors.add(connectionErrorText(error as Error));
    }
  return servers;
}

/** Whether the session's server takes writes. If not, reports the reason to `said`, and closes the session. */
async function takesWrites(session: Session, said: (error: string) => unknown): Promise<boolean> {
  const problem = await session.run({ text: "SELECT current_setting('transaction_read_only')" }).then(
    (value) => (value === 'off' ? undefined : 'the server is read-only'),
    (error: unknown) => connectionErrorText(error as Error),
  );
  if (problem === undefined) return true;
  said(problem);
  session.close();
  return false;
}

function nameOf({ address, port }: DatabaseHost): string {
  return formatHostPort(address, port);
}
