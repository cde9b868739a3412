import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readDatabase, type Database } from '../../../../src/proxy/cdr/postgres/database.ts';
import { LoginWatch } from '../../../../src/proxy/cdr/postgres/login-rules.ts';

const folder = mkdtempSync(join(tmpdir(), 'uri-'));

afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

function read(uri: string, environment = {}): Database {
  return readDatabase(file('uri', `${uri}\n`), undefined, environment);
}

test.each([
  ['postgres://a,b:6000/x', 'a 5432, b 6000'],
  ['postgresql://u:p@a:1,[::1]:2/x', 'a 1, ::1 2'],
  ['postgresql:///x?host=a,b&port=7', 'a 7, b 7'],
  ['postgresql://[::1]:2/x', '::1 2'],
  ['postgresql://u:p@a', 'a 5432'],
  ['postgresql://%2Frun%2Fpostgresql/x', '/run/postgresql 5432'],
  ['postgresql://u@/x?host=/run/postgresql', '/run/postgresql 5432'],
  ['postgresql://', 'localhost 5432'],
])('%s leads to %s', (uri, expected) => {
  expect(
    read(uri)
      .hosts.map(({ address, port }) => `${address} ${port}`)
      .join(', '),
  ).toBe(expected);
});

test.each([
  ['postgres://u:p%2F:%C3%A4@a/x', 'p/:ä'],
  ['postgres://u:p@ss+100%@a/x', 'p@ss+100%'],
  ['postgres://u:old@a/x?password=new%26', 'new&'],
  ['postgres://u:a#b%3A%@a:1,b:2/x', 'a#b:%'],
  ['postgres://u@a/x', undefined],
])('the password of %s is %s', (uri, password) => {
  expect(read(uri).password).toBe(password);
});

test('the environment gives what the URI leaves out', () => {
  const environment = { PGPASSWORD: 'secret', PGUSER: 'other', PGSSLMODE: 'require', PGPORT: '6432' };
  expect(read('postgres://u@a/x', environment)).toMatchObject({
    hosts: [{ port: 6432 }],
    password: 'secret',
    startup: { user: 'u', database: 'x' },
    tls: { attempts: [true] },
  });
});

test.each([
  ['', [true, false], false],
  ['sslmode=allow', [false, true], false],
  ['channel_binding=require', [true], false],
  ['ssl=true', [true], true],
  ['sslmode=verify-ca', [true], true],
  ['sslrootcert=system', [true], true],
  ['sslnegotiation=direct', [true], true],
  ['gssencmode=disable&target_session_attrs=read-write', [true, false], false],
])('?%s tries TLS %j; it verifies the server: %s', (query, attempts, rejectUnauthorized) => {
  const { tls } = read(`postgres://a/x?${query}`);
  expect(tls).toMatchObject({ attempts, options: { rejectUnauthorized } });
  expect(tls.options.checkServerIdentity).toBeUndefined();
});

test.each([
  'sslmode=requir',
  'sslmode=',
  'sslmode=require&sslrootcert=',
  'sslMode=require',
  'slmode=verify-full',
  'sslmode%3Drequire',
  'sslmode=require#',
  'sslaccept=strict',
  'ssl=true&sslmode=prefer',
  'sslrootcert=system&sslmode=require',
  'sslrootcert=/no/such/file',
  'sslnegotiation=direct&sslmode=prefer',
  'sslcertmode=require',
  'sslcert=/dev/null',
  'sslcert=/dev/null&sslkey=/dev/null',
  'sslmode=require&sslcrl=/dev/null',
  'sslcrldir=/etc',
  'ssl_max_protocol_version=TLSv1.1',
  'ssl_min_protocol_version=TLSv1.3',
  'channel_binding=require&sslmode=disable',
  'channel_binding=yes',
  'require_auth=scram-sha-256',
  'keepalives=1',
  'passfile=/dev/null',
  'gssencmode=require',
  'requirepeer=postgres',
  'service=billing',
  'oauth_issuer=https://issuer.example',
  'scram_server_key=AAAA',
  'min_protocol_version=3.2',
  'target_session_attrs=standby',
  'host=/run/postgresql&sslmode=require',
  'port=1,2',
  'port=70000',
  'hostaddr=name',
  'user=a%00b',
])('?%s is refused, and the error has no password', (query) => {
  expect(() => read(`postgres://u:secret@a/x?${query}`)).toThrow(/^(?!.*secret).*(?:uri|such)/);
});

test.each(['u:se/cret@a/x', 'u:se?cret@a/x', 'u:cret/x'])(
  'the error about %s has no part of the password',
  (rest) => {
    expect(() => read(`postgres://${rest}`)).toThrow(/^(?!.*cret).*percent-encoded/);
  },
);

test('a variable that asks for what pods do not enforce is refused, and one of the server is not', () => {
  expect(() => read('postgres://a/x', { PGREQUIREAUTH: 'scram-sha-256' })).toThrow('PGREQUIREAUTH');
  expect(read('postgres://a/x', { PGDATA: '/data', PGSERVICE_PORT: '1' }).hosts).toHaveLength(1);
});

test.each([
  [['authenticationCleartextPassword']],
  [['authenticationOk', 'readyForQuery']],
  [['authenticationSASL', 'authenticationOk', 'readyForQuery']],
  [['authenticationSASL', 'authenticationMD5Password']],
])('with channel_binding=require, a login ends at the last of %j', (names) => {
  const watch = new LoginWatch();
  const evasions = names.map((name) => watch.isEvasion({ name, mechanisms: ['SCRAM-SHA-256-PLUS'] }));
  expect(evasions.indexOf(true)).toBe(names.length - 1);
});

test('with channel_binding=require, SCRAM without binding is not answered', () => {
  expect(new LoginWatch().isEvasion({ name: 'authenticationSASL', mechanisms: ['SCRAM-SHA-256'] })).toBe(
    true,
  );
});
