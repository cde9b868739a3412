import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { DeliveryFailure } from '../../src/proxy/cdr/cdr-delivery.ts';
import { PostgresReceiver } from '../../src/proxy/cdr/postgres-receiver.ts';
import { SYSTEM_NAMES } from '../../src/runtime/address-lookup.ts';
import { testNetwork } from './network.ts';
import { Postgres } from './postgres.ts';

const NOW = new Date().toISOString();

jest.setTimeout(120_000);

let database: Postgres;
let standby: Postgres;
let network: number;
let sent = 0;

beforeAll(async () => {
  network = await testNetwork();
  [database, standby] = [9, 10].map((host) => new Postgres(`127.0.${network}.${host}`));
  await database.start();
  await standby.configure('default_transaction_read_only = on');
  await database.query('CREATE DATABASE billing');
  // Each row tells how it has come.
  await outcomeOf(database.uriOf('billing'));
  await database.query(
    `CREATE FUNCTION tls() RETURNS text LANGUAGE sql
       AS $$ SELECT coalesce(version, 'plain') FROM pg_stat_ssl WHERE pid = pg_backend_pid() $$;
     ALTER TABLE cdrs ADD tls text DEFAULT tls();
     CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE '%', NEW.tls; END $$;
     CREATE TRIGGER tell BEFORE INSERT ON cdrs FOR EACH ROW EXECUTE FUNCTION tell()`,
    'billing',
  );
});

afterAll(() => Promise.all([database.remove(), standby.remove()]));

function send(receiver: PostgresReceiver): Promise<DeliveryFailure | undefined> {
  const line = JSON.stringify({ cdr: String(++sent), start: NOW, end: NOW });
  return new Promise((resolve) => receiver.send([line], resolve));
}

/** The version of TLS with which a CDR reaches the database `billing`, or "plain", or else the error. */
async function outcomeOf(uri: string): Promise<string | undefined> {
  const find = (host: string): Promise<string[]> =>
    Promise.resolve([host.endsWith('.test') ? `127.0.${network}.9` : host]);
  const receiver = new PostgresReceiver({ uriFile: database.file('other', uri) }, { ...SYSTEM_NAMES, find });
  return (await send(receiver).finally(() => receiver.close()))?.error;
}

function outcomeWith(query: string): Promise<string | undefined> {
  const files = {
    CA: database.caFile,
    OTHER: standby.caFile,
    CRT: database.client.crt,
    KEY: database.client.key,
  };
  const filled = query.replace(/\b(?:CA|OTHER|CRT|KEY)\b/g, (name) => files[name]);
  return outcomeOf(`${database.uriOf('billing')}?${filled}`);
}

describe.each([
  [
    'with TLS',
    ['', undefined],
    [
      ['', /^TLSv1.3$/],
      ['sslmode=disable', /^plain$/],
      ['sslmode=allow', /^plain$/],
      ['sslmode=require', /^TLSv1.3$/],
      ['sslmode=require&sslrootcert=OTHER', /not trusted/],
      ['sslmode=verify-ca&sslrootcert=CA&host=other.test', /^TLSv1.3$/],
      ['sslmode=verify-full&sslrootcert=CA&host=other.test', /not for the name other.test/],
      ['sslmode=verify-full&sslrootcert=CA&host=billing.test', /^TLSv1.3$/],
      ['sslmode=verify-full&sslrootcert=CA', /^TLSv1.3$/],
      ['sslrootcert=OTHER', /not trusted/],
      ['sslrootcert=system', /not trusted/],
      ['channel_binding=require', /^TLSv1.3$/],
    ],
  ],
  [
    'without TLS',
    ['ssl = off', undefined],
    [
      ['', /^plain$/],
      ['sslmode=prefer&channel_binding=prefer', /^plain$/],
      ['sslmode=allow', /^plain$/],
      ['sslmode=require', /does not support SSL/],
      ['channel_binding=require', /does not support SSL/],
    ],
  ],
  [
    'that has only TLS 1.2, and wants it and a password in clear',
    ["ssl_max_protocol_version = 'TLSv1.2'", 'hostssl all all all password'],
    [
      ['sslmode=allow', /^TLSv1.2$/],
      ['channel_binding=require', /which channel_binding=require forbids/],
    ],
  ],
  [
    'that trusts everybody without TLS',
    ['', 'hostnossl all all all trust'],
    [
      ['sslmode=prefer', /^plain$/],
      ['sslmode=require', /no pg_hba.conf entry/],
    ],
  ],
  [
    'that wants a certificate',
    ['', 'hostssl all all all cert'],
    [
      ['sslrootcert=CA&sslcert=CRT&sslkey=KEY', /^TLSv1.3$/],
      ['sslrootcert=CA&sslcert=CRT&sslkey=KEY&channel_binding=require', /forbids/],
    ],
  ],
])('at a server %s', (_what, [settings, rule], cases) => {
  beforeAll(() => database.configure(settings, rule));
  afterAll(() => database.configure());

  test.each(cases)('?%s gives %s', async (query, expected) => {
    expect(await outcomeWith(query)).toMatch(expected);
  });
});

test('a Unix socket needs no TLS', async () => {
  await database.configure('', 'local all all trust');
  const outcome = await outcomeWith(`host=${dirname(database.caFile)}`);
  await database.configure();
  expect(outcome).toBe('plain');
});

test('of several hosts, CDRs go to the one that takes writes, past a dead, a silent and a read-only one', async () => {
  const silent = createServer((socket) => socket.resume()).listen(15_432, `127.0.${network}.11`);
  await once(silent, 'listening');
  const uriWith = (...hosts: number[]): string =>
    database.uri.replace(/@.*\//, `@${hosts.map((host) => `127.0.${network}.${host}:15432`).join()}/`);
  const outcomes = [await outcomeOf(uriWith(12, 11, 10, 9)), await outcomeOf(uriWith(12, 10))];
  silent.close();
  expect(outcomes).toEqual([undefined, expect.stringMatching(/ECONNREFUSED.*read-only/)]);
  expect(await database.query('DELETE FROM cdrs RETURNING cdr')).toHaveLength(1);
});

test('a changed URI applies to the next batch, and a broken one sends nothing to the old database', async () => {
  await database.query('CREATE DATABASE second');
  const receiver = new PostgresReceiver({ uriFile: database.file('changing', database.uri) }, SYSTEM_NAMES);
  const failures = [await send(receiver)];
  for (const uri of ['nonsense', database.uriOf('second')]) {
    database.file('changing', uri);
    failures.push(await send(receiver));
  }
  receiver.close();
  expect(failures).toEqual([undefined, expect.objectContaining({ isUnsent: true }), undefined]);
  for (const name of ['postgres', 'second'])
    expect(await database.query('SELECT cdr FROM cdrs', name)).toHaveLength(1);
});

test('a renewed CA needs no restart', async () => {
  const copyAuthority = (): string => database.file('copied.crt', readFileSync(database.caFile, 'utf8'));
  const receiver = new PostgresReceiver({ uriFile: database.uriFile, caFile: copyAuthority() }, SYSTEM_NAMES);
  const failures = [await send(receiver)];
  database.renewAuthority();
  await database.configure();
  failures.push(await send(receiver));
  copyAuthority();
  failures.push(await send(receiver));
  receiver.close();
  expect(failures.map((each) => each?.error)).toEqual([
    undefined,
    expect.stringContaining('not trusted'),
    undefined,
  ]);
});
