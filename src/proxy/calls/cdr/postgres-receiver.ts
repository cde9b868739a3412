import type { Client } from 'pg';
import { failureText } from '../../../runtime/failure-text.ts';
import { FileError, readTextFileSync } from '../../../runtime/text-file.ts';
import type { PostgresSettings } from '../../../schema/config/cdr-settings.ts';
import { connectionErrorText } from '../../transport/handshake-errors.ts';
import type { CdrReceiver, DeliveryFailure } from './cdr-delivery.ts';
import { batchParameter, createStatement, upsertStatement } from './cdr-table.ts';

const UNDEFINED_TABLE = '42P01';
/** The SQLSTATEs that blame a row: its data, a constraint, its size, or an exception of a trigger. */
const REFUSAL = /^(?:22|23|54|P0)/;
/** All that a server may send for one batch. */
const MAX_ANSWER_BYTES = 1024 * 1024;
const MAX_ERROR_LENGTH = 1_000;

/** The connection URI in a file. Throws FileError, which does not quote it. */
export function readConnectionUri(path: string): URL {
  const text = readTextFileSync(path).text.trim();
  const uri = /^postgres(?:ql)?:\/\/\S+$/.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  // If a password has a bare /, ? or #, parts of it are taken for names, which show up in errors.
  if (uri && !(uri.pathname + uri.search + uri.hash).includes('@')) return uri;
  throw new FileError(
    `${path} must have only a URI such as postgresql://USER:PASSWORD@HOST/DATABASE, with special characters percent-encoded`,
  );
}

/** Writes CDRs to a table, over one connection. It keeps no state in the session, so a pooler may be in between. */
export class PostgresReceiver implements CdrReceiver {
  readonly #settings: PostgresSettings;
  /** Loading blocks the event loop, so it should not wait for the first call. */
  readonly #library = import('pg');
  #client: Client | undefined;
  #answerBytes = 0;

  constructor(settings: PostgresSettings) {
    this.#settings = settings;
  }

  send(lines: readonly string[], done: (failure?: DeliveryFailure) => void): void {
    this.#answerBytes = 0;
    this.#store(batchParameter(lines)).then(done.bind(undefined, undefined), (error: unknown) => {
      done({ error: failureText(error).slice(0, MAX_ERROR_LENGTH), isRefusal: REFUSAL.test(codeOf(error)) });
    });
  }

  /** It says no goodbye, since the server may hang. */
  close(): void {
    this.#client?.connection.stream.destroy();
    this.#client = undefined;
  }

  async #store(batch: string): Promise<void> {
    const { table = 'cdrs' } = this.#settings;
    const client = this.#client ?? (await this.#connect());
    try {
      await client.query(upsertStatement(table), [batch]);
    } catch (error) {
      if (codeOf(error) !== UNDEFINED_TABLE) throw error;
      const create = createStatement(table);
      // Pods that create the table at the same time would collide.
      await client
        .query(`SELECT pg_advisory_xact_lock(hashtext('rehome')); ${create}`)
        .catch((cause: unknown) => {
          throw new Error(`${failureText(cause)}, so run this: ${create}`);
        });
      await client.query(upsertStatement(table), [batch]);
    }
  }

  async #connect(): Promise<Client> {
    const { default: pg } = await this.#library;
    const { caFile, uriFile } = this.#settings;
    const uri = readConnectionUri(uriFile);
    // Gives `sslmode` the meaning that it has for psql.
    uri.searchParams.set('uselibpqcompat', 'true');
    if (caFile !== undefined) {
      uri.searchParams.set('sslmode', 'verify-full');
      uri.searchParams.set('sslrootcert', caFile);
    }
    const client = new pg.Client({
      connectionString: uri.href,
      fallback_application_name: 'rehome',
      keepAlive: true,
    });
    const close = (): void => {
      if (this.#client === client) this.close();
    };
    const limit = (): void => {
      client.connection.stream.on('data', ({ length }: Buffer) => {
        this.#answerBytes += length;
        if (this.#answerBytes > MAX_ANSWER_BYTES) close();
      });
    };
    this.#client = client.on('error', close);
    client.connection.on('connect', limit).on('sslconnect', limit);
    // Whatever its SQLSTATE, no row is to blame.
    await client.connect().catch((cause: unknown) => {
      throw new Error(connectionErrorText(cause as Error));
    });
    return client;
  }
}

function codeOf(error: unknown): string {
  return (error as { code?: string }).code ?? '';
}
