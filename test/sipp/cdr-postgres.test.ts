import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import pg from 'pg';
import { printableJson } from '../../src/common/printable.ts';
import type { DeliveryFailure } from '../../src/proxy/cdr/cdr-delivery.ts';
import { PostgresReceiver } from '../../src/proxy/cdr/postgres-receiver.ts';
import { SYSTEM_NAMES } from '../../src/runtime/address-lookup.ts';
import { pause, until } from '../../workbench/until.ts';
import { readFile } from '../../scripts/repository.ts';
import { Fleet } from './fleet.ts';
import { testNetwork } from './network.ts';
import { PASSWORD, Postgres } from './postgres.ts';

const CALLS = 10_000;
const AT_ONCE = 100;
const NOW = new Date().toISOString();
const CDR = { cdr: 'a', revision: 3, start: NOW, answer: NOW, end: NOW, durationMs: 61_000, status: 200 };

jest.setTimeout(400_000);

let network: number;
let database: Postgres;
let fleet: Fleet | undefined;

beforeAll(async () => {
  network = await testNetwork();
  database = new Postgres(`127.0.${network}.9`);
  await database.start();
});

afterEach(async () => {
  await fleet?.stop();
  await database.query('DROP TABLE IF EXISTS cdrs');
});

afterAll(() => database.remove());

async function send(cdrs: object[], settings = {}): Promise<DeliveryFailure | undefined> {
  const receiver = new PostgresReceiver({ uriFile: database.uriFile, ...settings }, SYSTEM_NAMES);
  const lines = cdrs.map((cdr) => printableJson(JSON.stringify({ ...CDR, ...cdr })));
  return new Promise<DeliveryFailure>((resolve) => receiver.send(lines, resolve)).finally(() =>
    receiver.close(),
  );
}

test('pods create the table at the same time, and the highest revision stays', async () => {
  const failures = await Promise.all(
    [[1, 3, 2], [1], [0]].map((some) => send(some.map((revision) => ({ revision })))),
  );
  await send([{ revision: 2 }]);
  expect(failures.filter(Boolean)).toEqual([]);
  expect(await database.query('SELECT revision FROM cdrs')).toEqual([{ revision: 3 }]);
});

test('characters that PostgreSQL cannot store are replaced, and no others', async () => {
  await send([{ callId: "\0 \ud800 😀 \\u0000 \\\0 ');--" }]);
  expect(await database.query('SELECT call_id FROM cdrs')).toEqual([
    { call_id: "\ufffd \ufffd 😀 \\u0000 \\\ufffd ');--" },
  ]);
});

test.each([
  ['UTF8', 'é Ж € \u200f \u0085 😀 \ufffd \\u200f'],
  ['SQL_ASCII', 'é Ж € \u200f \u0085 😀 \ufffd \\u200f'],
  ['LATIN1', 'é \\u0416 \\u20ac \\u200f \u0085 \\ud83d\\ude00 \\ufffd \\u200f'],
  ['WIN1251', '\\u00e9 Ж € \\u200f \\u0085 \\ud83d\\ude00 \\ufffd \\u200f'],
  ['EUC_JP', 'é Ж \\u20ac \\u200f \\u0085 \\ud83d\\ude00 \\ufffd \\u200f'],
])(
  'a database in %s stores every CDR, with escapes for the characters that it lacks',
  async (encoding, stored) => {
    const name = encoding.toLowerCase();
    await database.query(`CREATE DATABASE ${name} ENCODING '${encoding}' TEMPLATE template0`);
    const uriFile = database.file('other', database.uriOf(name));
    expect(await send([{ callId: 'é Ж € \u200f \u0085 😀 \0 \\u200f' }], { uriFile })).toBeUndefined();
    expect(await database.query('SELECT call_id FROM cdrs', name)).toEqual([{ call_id: stored }]);
  },
);

async function waitingSessions(): Promise<number> {
  const busy = "SELECT 1 FROM pg_stat_activity WHERE application_name = 'rehome' AND state <> 'idle'";
  return (await database.query(busy)).length;
}

test.each([
  ['the table', 'LOCK cdrs IN SHARE MODE'],
  ['the creation of the table', "SELECT pg_advisory_xact_lock(hashtext('rehome'))"],
])('the server gives up waiting for a lock on %s', async (what, lock) => {
  if (what === 'the table') await send([]);
  const holder = new pg.Client(database.uri);
  await holder.connect();
  await holder.query(`BEGIN; ${lock}`);
  const [failure, sessions] = [await send([{}]), await waitingSessions()];
  await holder.end();
  expect([failure, sessions]).toEqual([
    { isRefusal: false, error: expect.stringContaining('lock timeout') },
    0,
  ]);
  expect(await send([{}])).toBeUndefined();
});

test('a commit that waits for a standby ends when the pod gives up', async () => {
  await send([]);
  await database.configure("synchronous_standby_names = 'absent'");
  const receiver = new PostgresReceiver({ uriFile: database.uriFile }, SYSTEM_NAMES);
  receiver.send([JSON.stringify(CDR)], () => undefined);
  const waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
  await until(async () => (await database.query(waiting)).length > 0, 60_000, 'the commit');
  receiver.close();
  await until(async () => (await waitingSessions()) === 0, 60_000, 'its end').finally(() =>
    database.configure(),
  );
  expect(await database.query(waiting)).toEqual([]);
});

test('a row that breaks a constraint is a refusal', async () => {
  await send([]);
  await database.query('ALTER TABLE cdrs ADD CHECK (status < 600)');
  expect(await send([{ status: 603 }])).toMatchObject({ isRefusal: true });
});

test.each([
  ['a wrong password', (uri) => uri.replace('billing', 'billing2'), /authentication failed/],
  ['a password that is not encoded', decodeURIComponent, /percent-encoded/],
  ['an unknown CA', (uri) => `${uri}?sslmode=verify-full`, /certificate/],
  [
    'a read-only server',
    (uri) => `${uri}?options=-cdefault_transaction_read_only%3Don`,
    /read-only.*CREATE TABLE IF/,
  ],
])('%s is no refusal, and its error has no password', async (_what, change, text) => {
  const failure = await send([{}], { uriFile: database.file('other', change(database.uri)) });
  expect([failure.isRefusal ?? false, failure.error]).toEqual([false, expect.stringMatching(text)]);
  expect(failure.error).not.toContain('of-billing');
});

test('the statements in the docs work, with CDRs that came over TLS', async () => {
  const statements = readFile('docs/configure/cdrs.md').matchAll(/^```sql\n([^`]*)/gm);
  const [bill, rates, , retention, table] = [...statements].map(([, sql]) => sql);
  await database.query(table);
  const tried = (target: string, status: number): object => ({
    target,
    status,
    outcome: status === 200 ? 'answered' : 'rejected',
  });
  const call = {
    via: 'public',
    account: '',
    callingNumber: '',
    rate: '0.02',
    attempts: [tried('dear', 200)],
  };
  const at = (seconds: number): string => new Date(Date.parse(NOW) + 1000 * seconds).toISOString();
  const calls = [
    { account: 'office', callingNumber: '+4930123', attempts: [tried('cheap', 503), tried('dear', 200)] },
    { account: 'office', durationMs: 3_600_000, endGuessed: true, lastAlive: at(130) },
    { from: '"sip:Bob" <sip:201@pbx.example>', rate: '' },
    { from: '<sip:201@10.0.0.1;user=phone>', durationMs: 1, via: 'outside' },
    { answer: '', durationMs: 0, status: 486, attempts: [tried('cheap', 503), tried('dear', 486)] },
    { via: 'internal', from: '<sip:+4940999@carrier.example>', attempts: [tried('pbx', 200)] },
    { callingNumber: '+4940999', transferOf: '5', attempts: [] },
    { start: '2020-01-01T00:00:00Z', answer: '' },
  ].map((each, index) => ({ ...call, cdr: String(index), ...each }));
  expect(await send(calls, { caFile: database.caFile })).toBeUndefined();
  expect(await database.query(bill)).toMatchObject([
    {
      customer: '201',
      calls: '2',
      minutes: '3',
      cost: '0.02',
      calls_without_rate: '1',
      calls_to_review: '1',
    },
    {
      customer: 'office',
      calls: '2',
      minutes: '5',
      cost: '0.1',
      calls_without_rate: '0',
      calls_to_review: '1',
    },
    { customer: 'transfers', calls: '1' },
  ]);
  const bySixSeconds = bill.replace('60 AS first_seconds, 60', '30 AS first_seconds, 6');
  expect(await database.query(bySixSeconds)).toMatchObject([
    { minutes: '1.6', cost: '0.01' },
    { minutes: '3.3', cost: '0.066' },
    { customer: 'transfers' },
  ]);
  expect(await database.query(rates)).toEqual([
    { carrier: 'cheap', attempts: '2', answer_rate: '0.0' },
    { carrier: 'dear', attempts: '5', answer_rate: '80.0' },
  ]);
  await database.query(retention);
  expect(await database.query('SELECT 1 FROM cdrs')).toHaveLength(calls.length - 1);
});

const [SEARCH, TABLE, INDEXES] = ['SELECT start_time', 'CREATE TABLE cdrs', 'CREATE INDEX'].map(
  (start) => new RegExp(`^\`\`\`sql\n(${start}[^\`]*)`, 'm').exec(readFile('docs/configure/cdrs.md'))[1],
);

/** Sends 5,000 calls of the ten days around that in the manual's query. Four of them are calls of its number on its day. */
async function sendCalls(settings = {}): Promise<void> {
  const calls = Array.from({ length: 5_000 }, (_, index) => ({
    cdr: String(index),
    start: new Date(Date.parse('2027-01-10') + index * 180_000).toISOString(),
    from: `<sip:+49611${index}@10.0.0.1>;x=y`,
    to: '<sip:reception@pbx.example>',
    requestUri: 'sip:reception@10.0.0.2:5060',
    assertedIdentity: '',
    callingNumber: '',
    calledNumber: '',
  }));
  calls[0].from = calls[2600].from = '"Zoë" <sip:+4930123456@10.0.0.1;user=phone>';
  calls[2601].to = '<tel:030123456>';
  calls[2602].assertedIdentity = '<sip:+4930123456@carrier.example>';
  calls[2603].calledNumber = '+4930123456';
  calls[2604].to = '<sip:+49301234567@4930123456.example>';
  expect(await send(calls, settings)).toBeUndefined();
}

async function expectIndexedSearch(): Promise<void> {
  await database.query('VACUUM ANALYZE cdrs');
  const planOf = async (query: string) => JSON.stringify(await database.query(`EXPLAIN ${query}`));
  const byTime = SEARCH.replace(/regexp_split[^]*?\]\s+AND/, '');
  const byNumber = SEARCH.replace(/AND start_time.*/, '');
  expect(await planOf(SEARCH)).not.toContain('Seq Scan');
  expect(await planOf(byTime)).toMatch(/Index Scan (on|using) by_time_cdrs/);
  expect(await planOf(byNumber)).toContain('Index Scan on by_number_cdrs');
  expect(await database.query(byNumber)).toHaveLength(5);
}

test('the search of the manual finds a number without a full scan', async () => {
  await sendCalls();
  await expectIndexedSearch();
  expect(await database.query(SEARCH)).toHaveLength(4);
});

test('a table without the indexes takes CDRs from a user who does not own it, also while the indexes are added', async () => {
  await database.query(
    `${TABLE}; CREATE USER writer PASSWORD 'w'; GRANT SELECT, INSERT, UPDATE ON cdrs TO writer`,
  );
  const settings = { uriFile: database.file('other', database.uri.replace(/rehome:.*@/, 'writer:w@')) };
  await sendCalls(settings);
  // An open transaction keeps the first index from being finished.
  const holder = new pg.Client(database.uri);
  await holder.connect();
  await holder.query('BEGIN; LOCK cdrs IN ROW EXCLUSIVE MODE');
  const adding = (async () => {
    for (const statement of INDEXES.split(';\n').filter(Boolean)) await database.query(statement);
  })();
  const builds = () => database.query('SELECT 1 FROM pg_stat_progress_create_index');
  await until(async () => (await builds()).length > 0, 60_000, 'the index');
  expect(await send([{}], settings).finally(() => holder.end())).toBeUndefined();
  await adding;
  expect(await database.query('SELECT count(*) FROM cdrs')).toEqual([{ count: '5001' }]);
  await expectIndexedSearch();
});

test('a trigger that misses another table is reported, and no index is created on the table in use', async () => {
  await send([{}]);
  await database.query(`DROP INDEX by_time_cdrs, by_number_cdrs;
    CREATE FUNCTION bill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM bills; RETURN NEW; END';
    CREATE TRIGGER bill BEFORE INSERT ON cdrs FOR EACH ROW EXECUTE FUNCTION bill()`);
  expect((await send([{ cdr: 'b' }]))?.error).toContain('relation "bills" does not exist');
  expect(await database.query("SELECT indexname FROM pg_indexes WHERE tablename = 'cdrs'")).toEqual([
    { indexname: 'cdrs_pkey' },
  ]);
});

test('a table that is partitioned by month keeps one row for each CDR, with the highest revision', async () => {
  await send([]);
  await database.query(/^```sql\n(CREATE TABLE monthly[^`]*)/m.exec(readFile('docs/configure/cdrs.md'))[1]);
  const starts = ['2027-01-31T23:59:59.999Z', '2027-02-01T00:00:00.001Z'];
  const sent = [1, 3, 2, 1].map((revision) =>
    send([{ revision, start: starts[Number(revision === 3)] }, { cdr: 'b' }], { table: 'monthly_cdrs' }),
  );
  expect((await Promise.all(sent)).filter(Boolean)).toEqual([]);
  expect(await database.query('SELECT cdr, revision FROM monthly_cdrs ORDER BY 1')).toEqual([
    { cdr: 'a', revision: 3 },
    { cdr: 'b', revision: 3 },
  ]);
});

test('a running pod turns to another receiver, with the CDRs that wait', async () => {
  const failing = { postgres: { uriFile: database.file('other', `${database.uri}_missing`) } };
  fleet = await Fleet.start({ network, pods: 1, configure: (config) => (config['cdr'] = failing) });
  const pod = fleet.pod(0);
  const [{ caller }] = await fleet.hold(1, pod);
  await caller.bye();
  await until(() => pod.logTail().includes('CDR_RECEIVER'), 60_000, 'a failure');
  const config = readFileSync(pod.files.config, 'utf8');
  writeFileSync(pod.files.config, config.replace(failing.postgres.uriFile, database.uriFile));
  await until(() => pod.logTail().includes('CDR receiver works again'), 60_000, 'the delivery');
  expect(await database.query('SELECT call_id FROM cdrs')).toEqual([{ call_id: caller.identity.callId }]);
});

test('a trigger that fails with the SQLSTATE of an outage holds up only its own CDRs', async () => {
  await send([]);
  await database.query(`
    CREATE OR REPLACE FUNCTION picky() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      IF NEW.record->>'from' LIKE '%odd%' THEN RAISE 'no' USING ERRCODE = '53100'; END IF; RETURN NEW;
    END $$;
    CREATE TRIGGER picky BEFORE INSERT ON cdrs FOR EACH ROW EXECUTE FUNCTION picky()`);
  const cdr = { postgres: { uriFile: database.uriFile } };
  fleet = await Fleet.start({ network, pods: 1, configure: (config) => (config['cdr'] = cdr) });
  const odd = await fleet.hold(20, fleet.pod(0), { from: '<sip:odd@callers.test>' });
  for (const { caller } of [...odd, ...(await fleet.hold(3, fleet.pod(0)))]) await caller.bye();
  const rows = async (): Promise<number> => (await database.query('SELECT 1 FROM cdrs')).length;
  await until(async () => (await rows()) === 3, 60_000, 'the other rows');
  await database.query('DROP TRIGGER picky ON cdrs');
  await until(async () => (await rows()) === 23, 60_000, 'all rows');
  expect(readFileSync(fleet.pod(0).files.log, 'utf8')).not.toContain('CDR_DROPPED');
});

/** The rules by which any pod has refused calls. A busy pod passes calls on, so the pod that was called need not be among them. */
async function whyRefused(): Promise<string> {
  await pause(1_000);
  const logs = fleet.pods.map(({ files }) => readFileSync(files.log, 'utf8')).join('');
  return [...new Set(logs.match(/(?<="rule":")\w+/g))].join();
}

test('10,000 calls leave 10,000 right rows, although pods and the database are killed', async () => {
  // Under load, quick timers would only add retransmissions.
  const phone = { keepMessages: false, timing: { t1Ms: 500, t2Ms: 4_000 } };
  fleet = await Fleet.start({
    network,
    caller: phone,
    callee: phone,
    configure: (config) => {
      config['sip'] = {};
      config['failover'] = { warmUp: false };
      config['cdr'] = { postgres: { uriFile: database.uriFile } };
    },
  });
  const { pods } = fleet;
  const spans = new Map<string, { beganMs: number; leastMs: number; mostMs: number }>();
  let placed = 0;
  /** The pod that has had the last call. */
  let [carrier] = pods;
  const call = async (talk = () => pause(10), number = ++placed): Promise<void> => {
    const beganMs = Date.now();
    const caller = fleet.ring(carrier, { from: `"=cmd|\\\0" <sip:${number}@callers.test>` });
    const status = await caller.established;
    // These callers take all the CPU time that the pod gets. The row of a call that is refused for another cause fails the test below.
    if (status === 503 && (await whyRefused()) === 'overload') return call(talk, number);
    if (status !== 200) throw new Error(`a call got ${status}\n${await whyRefused()}`);
    const upMs = Date.now();
    await talk();
    const leastMs = Date.now() - upMs;
    const shown = () => pods.find(({ place }) => caller.farContact.startsWith(place.public.address));
    await until(() => shown().running, 60_000, 'a living pod');
    carrier = shown();
    expect((await caller.bye()).status).toBe(200);
    spans.set(caller.identity.callId, { beganMs, leastMs, mostMs: Date.now() - beganMs });
  };
  /** Calls go through a pod until there have been `total`. The fault comes amid them. */
  const load = async (total: number, fault?: () => Promise<void>): Promise<void> => {
    const faultAt = placed + 500;
    const callers = Array.from({ length: AT_ONCE }, async () => {
      while (placed < total) await call();
    });
    await Promise.all([...callers, until(() => placed > faultAt, 60_000, 'calls').then(fault)]);
  };
  /** The pod dies with waiting CDRs, and with calls that end at another pod. */
  const killCarrier = async (): Promise<void> => {
    let up = 0;
    const death = until(() => up === AT_ONCE, 60_000, 'calls')
      .then(() => pause(300))
      .then(() => carrier.kill());
    await Promise.all(
      Array.from({ length: AT_ONCE }, () =>
        call(() => {
          up++;
          return death;
        }),
      ),
    );
  };

  await load(2_000, () => database.kill());
  await killCarrier();
  await load(4_000);
  await pause(2_000);
  await Promise.all(pods.map((pod) => pod.kill()));
  for (const pod of pods) pod.start();
  await fleet.cluster.ready();
  await load(6_000, () => database.start());
  await load(8_000, () => database.kill());
  await killCarrier();
  await load(CALLS, () => database.start());

  const admitted = "cdrs WHERE record->>'rule' IS DISTINCT FROM 'overload'";
  const count = async (): Promise<number> =>
    Number((await database.query(`SELECT count(*) FROM ${admitted}`).catch(() => []))[0]?.count);
  await until(async () => (await count()) >= CALLS, 60_000, 'all rows');
  const rows = await database.query(
    "SELECT call_id, cause, duration_ms, end_guessed, record->'pods' AS pods, record->>'from' AS caller, " +
      `extract(epoch FROM answer_time - start_time) * 1000 AS setup_ms FROM ${admitted}`,
  );
  // On a busy machine a pod stalls, which the calls of that moment show. It takes the next 4.5 s of BYEs for repeated ones.
  const slow = [...spans.values()].filter(({ leastMs, mostMs }) => mostMs - leastMs >= 250);
  const followsStall = (atMs: number): boolean =>
    slow.some(({ beganMs, mostMs }) => beganMs <= atMs && atMs <= beganMs + mostMs + 4_500 + 250);
  const isRight = ({ call_id, caller, cause, duration_ms, end_guessed, pods: owners, setup_ms }): boolean => {
    const { beganMs, leastMs, mostMs } = spans.get(call_id);
    const hasTrueDuration = leastMs - 100 <= duration_ms && duration_ms <= mostMs + 100;
    // A BYE that follows the death of a pod may have been repeated, and so may an INVITE whose answer was slow.
    const mayBeGuess = owners.length > 1 || (Number(setup_ms) >= 399 && duration_ms <= 801);
    return (
      cause === 'bye' &&
      (!end_guessed || mayBeGuess || followsStall(beganMs + mostMs)) &&
      hasTrueDuration &&
      caller.startsWith('"=cmd|\\\ufffd"')
    );
  };
  expect([rows.length, new Set(rows.map((row) => row['call_id'])).size]).toEqual([CALLS, CALLS]);
  expect(rows.filter((row) => !isRight(row)).slice(0, 10)).toEqual([]);
  expect(pods.filter(({ files }) => readFileSync(files.log, 'utf8').includes(PASSWORD.slice(2)))).toEqual([]);
});
