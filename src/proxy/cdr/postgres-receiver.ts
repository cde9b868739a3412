import type { HostNames } from '../../runtime/address-lookup.ts';
import { failureText } from '../../runtime/failure-text.ts';
import type { PostgresSettings } from '../../schema/config/cdr-settings.ts';
import type { CdrReceiver, DeliveryFailure } from './cdr-delivery.ts';
import {
  absenceQuery,
  keylessStatements,
  batchParameter,
  createStatements,
  upsertStatement,
} from './cdr-table.ts';
import { Connector } from './postgres/connector.ts';
import { isOutdated, readDatabase, type Database } from './postgres/database.ts';
import { inEncodingOf } from './postgres/encoding.ts';
import type { Session } from './postgres/session.ts';

const UNDEFINED_TABLE = '42P01';
const NO_SUCH_KEY = '42P10';
const UNTRANSLATABLE_CHARACTER = '22P05';
/**
 * The SQLSTATEs that blame a row: its data, a constraint, its size, or an exception of a trigger. Errors with other
 * SQLSTATEs may be caused by a row, too.
 */
const REFUSAL = /^(?:22|23|54|P0)/;
/** Takes a lock for the rest of the transaction, so that only one pod at a time runs the statements after it. */
const LOCK = { text: "SELECT pg_advisory_xact_lock(hashtext('rehome'))" };

const MAX_ERROR_LENGTH = 1_000;

/** Reads a connection URI and its files as a pod does. Throws FileError, which does not quote the URI. */
export function readConnectionUri(path: string, caFile?: string): Database {
  return readDatabase(path, caFile, process.env);
}

/** Writes CDRs to a table, over one connection, which it replaces when the URI or one of its files has changed. */
export class PostgresReceiver implements CdrReceiver {
  readonly #settings: PostgresSettings;
  readonly #connector: Connector;
  #database: Database | undefined;
  #session: Session | undefined;
  #closing = new AbortController();
  /** The sessions whose table has no unique key on `cdr`. */
  readonly #keyless = new WeakSet<Session>();

  constructor(settings: PostgresSettings, names: HostNames) {
    this.#connector = new Connector(names);
    this.#settings = settings;
  }

  send(lines: readonly string[], done: (failure?: DeliveryFailure) => void): void {
    this.#connect().then(
      (session) =>
        this.#store(session, batchParameter(lines)).then(
          done.bind(undefined, undefined),
          (error: unknown) => {
            done({ error: errorText(error), isRefusal: REFUSAL.test(codeOf(error)) });
          },
        ),
      (error: unknown) => {
        done({ error: errorText(error), isUnsent: true });
      },
    );
  }

  /** Checks the database by sending an empty batch, which needs the same login, table and rights as a real one. */
  check(done: (failure?: DeliveryFailure) => void): void {
    this.send([], done);
  }

  close(): void {
    this.#closing.abort();
    this.#closing = new AbortController();
  }

  async #connect(): Promise<Session> {
    const { caFile, uriFile } = this.#settings;
    if (this.#database && isOutdated(this.#database)) this.#database = undefined;
    if (this.#database && this.#session?.isClosed === false) return this.#session;
    this.close();
    this.#database ??= readConnectionUri(uriFile, caFile);
    const database = this.#database;
    try {
      return (this.#session = await this.#connector.connect(database, this.#closing.signal));
    } catch (error) {
      // The URI and its files are read again for the next attempt, since a file that was missing may exist by then.
      this.#database = undefined;
      throw error;
    }
  }

  async #store(session: Session, batch: string): Promise<void> {
    try {
      await this.#upsert(session, batch);
    } catch (error) {
      if (codeOf(error) !== UNTRANSLATABLE_CHARACTER) throw error;
      await this.#upsert(session, await inEncodingOf(session, batch));
    }
  }

  async #upsert(session: Session, batch: string): Promise<void> {
    const { table = 'cdrs' } = this.#settings;
    const upsert = { text: upsertStatement(table), values: [batch] };
    const keyless = (): Promise<string> =>
      session.run(LOCK, ...keylessStatements(table).map((text) => ({ text, values: [batch] })));
    try {
      await (this.#keyless.has(session) ? keyless() : session.run(upsert));
    } catch (error) {
      if (codeOf(error) === NO_SUCH_KEY) {
        this.#keyless.add(session);
        await keyless();
        return;
      }
      if (codeOf(error) !== UNDEFINED_TABLE) throw error;
      // A trigger that misses another table raises the same error. Creating an index would then lock the table in use.
      if ((await session.run(absenceQuery(table))) === 't') await createTable(session, table);
      await session.run(upsert);
    }
  }
}

async function createTable(session: Session, table: string): Promise<void> {
  const create = createStatements(table);
  // Pods that create the table at the same time would collide.
  await session.run(LOCK, ...create.map((text) => ({ text }))).catch((cause: unknown) => {
    throw new Error(`${failureText(cause)}, so run this: ${create.join('; ')}`);
  });
}

function errorText(error: unknown): string {
  return failureText(error).slice(0, MAX_ERROR_LENGTH);
}

function codeOf(error: unknown): string {
  return (error as { code?: string }).code ?? '';
}
