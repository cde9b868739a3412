import { REVISIONS } from './revision.ts';

/** The name and type of each column, and its value for the CDR `r`. New fields of CDRs need no new column, since `record` has them all. */
const COLUMNS: readonly (readonly [name: string, type: string, value: string])[] = [
  ['cdr', 'text', "r->>'cdr'"],
  ['revision', 'integer', `coalesce(r->>'revision', '${String(REVISIONS.guess)}')`],
  ['start_time', 'timestamptz', "r->>'start'"],
  ['answer_time', 'timestamptz', "nullif(r->>'answer', '')"],
  ['end_time', 'timestamptz', "r->>'end'"],
  ['duration_ms', 'bigint', "r->>'durationMs'"],
  ['end_guessed', 'boolean', "coalesce(r->>'endGuessed', 'false')"],
  ['status', 'integer', "r->>'status'"],
  ['cause', 'text', "r->>'cause'"],
  ['target', 'text', "r->>'target'"],
  ['call_id', 'text', "r->>'callId'"],
  ['record', 'jsonb', 'r'],
];

const PARTY_FIELDS = ['from', 'assertedIdentity', 'callingNumber', 'to', 'requestUri', 'calledNumber'];
/**
 * The runs of digits in the parties of a call, without those of hosts. A query uses the index only if it has this very
 * expression, so the manual has it too.
 */
const NUMBERS = `regexp_split_to_array(${PARTY_FIELDS.map((field) => `(record->>'${field}')`).join(" || ' ' || ")}, '(@[^ ]*|[^0-9])+')`;

/** An escaped backslash, U+0000, or a character beyond ASCII, which jsonb refuses as an escape in some encodings. */
const ESCAPE = /\\(?:\\|u(0000|(?!00[0-7])[\da-f]{4}))/g;

/**
 * The statements that create the table of CDRs and its indexes. They are only for a missing table: on one with many rows, they
 * would block all writes, and they need its owner.
 */
export function createStatements(table: string): string[] {
  const columns = COLUMNS.map(([name, type]) => `${name} ${type}`).join(', ');
  const index = (by: string): string =>
    `CREATE INDEX IF NOT EXISTS "by_${by}_${table.slice(table.indexOf('.') + 1)}" ON ${quoted(table)}`;
  return [
    `CREATE TABLE IF NOT EXISTS ${quoted(table)} (${columns}, PRIMARY KEY (cdr))`,
    `${index('time')} (start_time)`,
    `${index('number')} USING gin (${NUMBERS})`,
  ];
}

/**
 * The statement that inserts or updates a batch of CDRs. It removes duplicates, since one statement must not touch a
 * key twice, and sorts the rows, so that two pods cannot deadlock.
 */
export function upsertStatement(table: string): string {
  const names = COLUMNS.map(([name]) => name);
  return `INSERT INTO ${quoted(table)} AS stored (${names.join(', ')})
    SELECT DISTINCT ON (1) ${COLUMNS.map(([, type, value]) => `(${value})::${type}`).join(', ')}
    FROM jsonb_array_elements($1::jsonb) AS r ORDER BY 1, 2 DESC
    ON CONFLICT (cdr) DO UPDATE SET ${names.map((name) => `${name} = excluded.${name}`).join(', ')}
    WHERE excluded.revision > stored.revision`;
}

/**
 * The statements for a table without a unique key on `cdr` alone, such as a partitioned one. Two revisions of a CDR may differ in their
 * times, so no other key would do. They must run in one transaction, after a lock.
 */
export function keylessStatements(table: string): [update: string, insert: string] {
  const names = COLUMNS.map(([name]) => name);
  const batch = `(SELECT DISTINCT ON (1) ${COLUMNS.map(([name, type, value]) => `(${value})::${type} AS ${name}`).join(', ')}
    FROM jsonb_array_elements($1::jsonb) AS r ORDER BY 1, 2 DESC) AS given`;
  const isKnown = 'stored.cdr = given.cdr';
  return [
    `UPDATE ${quoted(table)} AS stored SET ${names.map((name) => `${name} = given.${name}`).join(', ')}
    FROM ${batch} WHERE ${isKnown} AND given.revision > stored.revision`,
    `INSERT INTO ${quoted(table)} (${names.join(', ')}) SELECT * FROM ${batch}
    WHERE NOT EXISTS (SELECT FROM ${quoted(table)} AS stored WHERE ${isKnown})`,
  ];
}

/**
 * The batch as a JSON array, for `$1` of the statements above. Characters that PostgreSQL cannot store become U+FFFD.
 */
export function batchParameter(lines: readonly string[]): string {
  return `[${lines.join(',')}]`.replace(ESCAPE, (escape, code: string | undefined) =>
    code === undefined ? escape : characterOf(code),
  );
}

/**
 * The character for the hex code of a JSON escape. U+0000 and surrogates become U+FFFD, since `JSON.stringify` escapes
 * only unpaired surrogates.
 */
function characterOf(code: string): string {
  return /^(0000|d[89a-f])/.test(code) ? '\ufffd' : String.fromCharCode(parseInt(code, 16));
}

/** The query that gives `t` if the table is missing. */
export function absenceQuery(table: string): { text: string; values: string[] } {
  return { text: 'SELECT to_regclass($1) IS NULL', values: [quoted(table)] };
}

function quoted(table: string): string {
  return `"${table.replace('.', '"."')}"`;
}
