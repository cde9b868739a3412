import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import type { DeliveryFailure } from '../../src/proxy/calls/cdr/cdr-delivery.ts';
import { PostgresReceiver } from '../../src/proxy/calls/cdr/postgres-receiver.ts';
import { pause, until } from '../../workbench/until.ts';
import { readFile } from '../repo/repository.ts';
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
  const receiver = new PostgresReceiver({ uriFile: database.uriFile, ...settings });
  const lines = cdrs.map((cdr) => JSON.stringify({ ...CDR, ...cdr }));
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
  expect(failure).toEqual({ isRefusal: false, error: expect.stringMatching(text) });
  expect(failure.error).not.toContain('of-billing');
});

test('the statements in the docs work, with CDRs that came over TLS', async () => {
  const statementsOf = (page: string): string[] =>
    [...readFile(page).matchAll(/^```sql\n([^`]*)/gm)].map(([, sql]) => sql);
  await database.query(statementsOf('docs/reference/cdr-delivery.md')[0]);
  const call = { target: 'carrier', callingNumber: '+4930123' };
  const busy = { ...call, cdr: 'b', answer: '', durationMs: 0, status: 486 };
  expect(await send([call, busy], { caFile: database.caFile })).toBeUndefined();
  const [bill, rates] = statementsOf('docs/configure/recipes/billing.md');
  expect(await database.query(bill)).toMatchObject([{ caller: '+4930123', calls: '1', minutes: '2' }]);
  expect(await database.query(rates)).toMatchObject([{ carrier: 'carrier', answer_rate: '50.0' }]);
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

async function whyRefused({ files }): Promise<string> {
  await pause(1_000);
  return String(readFileSync(files.log, 'utf8').match(/"rule":"\w+"/)?.[0]);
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
  const spans = new Map<string, { leastMs: number; mostMs: number }>();
  let placed = 0;
  /** The pod that has had the last call. */
  let [carrier] = pods;
  const call = async (talk = () => pause(10)): Promise<void> => {
    const beganMs = Date.now();
    const caller = fleet.ring(carrier, { from: `"=cmd|\\\0" <sip:${++placed}@callers.test>` });
    const status = await caller.established;
    if (status !== 200) throw new Error(`a call got ${status}\n${await whyRefused(carrier)}`);
    const upMs = Date.now();
    await talk();
    const leastMs = Date.now() - upMs;
    const shown = () => pods.find(({ place }) => caller.farContact.startsWith(place.public.address));
    await until(() => shown().running, 60_000, 'a living pod');
    carrier = shown();
    expect((await caller.bye()).status).toBe(200);
    spans.set(caller.identity.callId, { leastMs, mostMs: Date.now() - beganMs });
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

  const count = async (): Promise<number> =>
    Number((await database.query('SELECT count(*) FROM cdrs').catch(() => []))[0]?.count);
  await until(async () => (await count()) >= CALLS, 60_000, 'all rows');
  const rows = await database.query(
    "SELECT call_id, cause, duration_ms, end_guessed, record->>'from' AS caller FROM cdrs",
  );
  const isRight = ({ call_id, caller, cause, duration_ms, end_guessed }): boolean => {
    const { leastMs, mostMs } = spans.get(call_id);
    const hasTrueDuration = leastMs - 100 <= duration_ms && duration_ms <= mostMs + 100;
    return cause === 'bye' && !end_guessed && hasTrueDuration && caller.startsWith('"=cmd|\\\ufffd"');
  };
  expect([rows.length, new Set(rows.map((row) => row['call_id'])).size]).toEqual([CALLS, CALLS]);
  expect(rows.filter((row) => !isRight(row)).slice(0, 10)).toEqual([]);
  expect(pods.filter(({ files }) => readFileSync(files.log, 'utf8').includes(PASSWORD.slice(2)))).toEqual([]);
});
