import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { checkNamedFiles } from '../../../../src/cli/config-file/named-files-check.ts';
import { openCredentials } from '../../../../src/proxy/routing/targets/credential-files.ts';
import { pemIn, TestAuthority } from '../../../test-authority.ts';
import { sampleDocument } from '../../schema/sample-document.ts';

type Files = Record<string, string | Buffer>;

const authority = new TestAuthority();
const former = new TestAuthority('Former Authority', [-9, -2]);
const ca = authority.certificate;
const issued = (validity?: [number, number]): { cert: string; key: string } =>
  pemIn(authority.issue('issued', 'DNS:sip.example.com', validity));
const { cert, key } = issued();
const pair = (given: { cert?: string | Buffer; key?: string | Buffer }): Files => ({
  'tls.crt': given.cert ?? cert,
  'tls.key': given.key ?? key,
});
const encrypted = (type: 'pkcs8' | 'sec1'): string | Buffer =>
  createPrivateKey(key).export({ type, format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' });
/** The beginning of a PFX (RFC 7292 §4). */
const PKCS12 = Buffer.from('308209f1020103308209b7', 'hex');

afterAll(() => {
  authority.remove();
  former.remove();
});

function directoryWith(files: Files): string {
  const directory = mkdtempSync(join(authority.directory, 'files-'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content);
  return directory;
}

async function problemsOf(listener: object, target: object = {}): Promise<string[]> {
  const parsed = parseProxyConfig(
    sampleDocument({
      listeners: [{ name: 'public', bind: '10.0.0.1', ...listener }],
      targets: [{ name: 'carrier', addresses: ['192.0.2.1;transport=tls'], ...target }],
      routes: [],
    }),
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const problems = await checkNamedFiles(parsed.value, Date.now());
  return problems.map(({ path, message }) => `${path}: ${message}`);
}

function ofListener(directory: string): Promise<string[]> {
  return problemsOf({ transports: ['TLS'], tls: { directories: [directory] } });
}

describe('the certificate of a listener', () => {
  test.each<[string, Files]>([
    ['a chain', pair({ cert: cert + ca })],
    ['the names of certbot', { 'fullchain.pem': cert + ca, 'privkey.pem': key }],
    ['key and certificate in both files', pair({ cert: key + cert, key: cert + key })],
    ['a byte order mark and CRLF', pair({ cert: `\uFEFF${cert.replaceAll('\n', '\r\n')}` })],
    ['UTF-16', pair({ key: Buffer.from(`\uFEFF${key}`, 'utf16le') })],
    ['indentation', pair({ cert: cert.replaceAll(/^/gm, '    ') })],
    ['no line end between two certificates', pair({ cert: cert.trim() + ca })],
    ['text around the blocks', pair({ cert: `Bag Attributes\n  friendlyName: sip\n${cert}the end` })],
    [
      'an expired certificate in the chain that it does not need',
      pair({ cert: cert + ca + former.certificate }),
    ],
  ])('is accepted with %s', async (_what, files) => {
    expect(await ofListener(directoryWith(files))).toEqual([]);
  });

  test.each<[string, Files]>([
    ['has neither tls.crt and tls.key, nor fullchain.pem and privkey.pem', {}],
    ['convert its PKCS#12 file', { 'site.pfx': PKCS12 }],
    ['tls.key does not exist', { 'tls.crt': cert }],
    ['privkey.pem does not exist', { 'fullchain.pem': cert }],
    ['tls.crt is empty', pair({ cert: '\n' })],
    ['tls.key is encrypted', pair({ key: encrypted('pkcs8') })],
    ['remove its passphrase', pair({ key: encrypted('sec1') })],
    ['tls.crt is DER, not PEM', pair({ cert: new X509Certificate(cert).raw })],
    [
      'tls.key is DER, not PEM',
      pair({ key: createPrivateKey(key).export({ type: 'pkcs8', format: 'der' }) }),
    ],
    ['tls.crt is PKCS#12, not PEM', pair({ cert: PKCS12 })],
    ['encoded as Base64 once more', pair({ cert: Buffer.from(cert).toString('base64') })],
    ['tls.crt is in the wrong order', pair({ cert: ca + cert })],
    ['tls.key belongs to another certificate', pair({ key: issued().key })],
    ['key and certificate are swapped', pair({ cert: key, key: cert })],
    ['has no private key, but a certificate', pair({ key: cert })],
    [
      'has no private key, but a public key',
      pair({ key: generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' }) }),
    ],
    ['but a certificate signing request', pair({ cert: cert.replaceAll('CERTIFICATE', '$& REQUEST') })],
    ['has no certificate in PEM format', pair({ cert: '<html>404</html>' })],
    ['tls.key is damaged or cut off', pair({ key: key.slice(0, 90) })],
    ['certificate 2 in', pair({ cert: cert + ca.slice(0, 200) })],
    ['tls.crt expired on', pair(issued([-9, -2]))],
    ['tls.crt is not yet valid', pair(issued([2, 9]))],
  ])('is refused with "%s"', async (cause, files) => {
    const problems = await ofListener(directoryWith(files));
    expect(problems).toEqual([expect.stringContaining(cause)]);
    expect(problems[0]).toMatch(/^listeners\[0\]\.tls\.directories\[0\]: /);
  });

  test('is refused with the cause if the path leads to no files', async () => {
    const directory = directoryWith({ file: cert });
    expect(String(await ofListener(join(directory, 'nowhere')))).toMatch(
      /the directory .*nowhere does not exist/,
    );
    expect(String(await ofListener(join(directory, 'file')))).toContain('file is not a directory');
    symlinkSync('../archive/fullchain1.pem', join(directory, 'fullchain.pem'));
    expect(String(await ofListener(directory))).toContain('is a symbolic link to a file that does not exist');
    mkdirSync(join(directory, 'tls.crt'));
    expect(String(await ofListener(directory))).toContain('tls.crt is a directory');
  });
});

test.each<[string, string]>([
  ['ca.crt is empty', ''],
  ['ca.crt has no certificate, but a private key', key],
  ['ca.crt is damaged or cut off', ca + ca.slice(0, 200)],
  ['ca.crt expired on', former.certificate],
])('the problem of a CA file is: %s', async (cause, text) => {
  const problems = await problemsOf({}, { tls: { caDirectory: directoryWith({ 'ca.crt': text }) } });
  expect(problems).toEqual([expect.stringContaining(cause)]);
});

test.each<[string, Files]>([
  ['password does not exist', { username: '4930123' }],
  ['username is empty: it needs the user name', { username: '\n', password: 'secret' }],
  ['password is empty: it needs the password', { username: '4930123', password: '' }],
  ['username has several lines', { username: '4930123\nsecret', password: 'secret' }],
])('the problem of credentials is: %s', async (cause, files) => {
  const problems = await problemsOf({}, { credentials: { directory: directoryWith(files) } });
  expect(problems).toEqual([expect.stringContaining(cause)]);
});

test('a CA file may have an expired certificate beside a valid one, and credentials may come from Windows', async () => {
  const directory = directoryWith({
    'ca.crt': former.certificate + ca,
    username: '\uFEFF4930123\r\n',
    password: Buffer.from('\uFEFFsecret\r\n', 'utf16le'),
  });
  expect(await problemsOf({}, { tls: { caDirectory: directory }, credentials: { directory } })).toEqual([]);
  expect(openCredentials(directory).map(({ text }) => text)).toEqual(['4930123', 'secret']);
});

test('a password in Windows-1252 is refused, and a certificate with such a remark is not', async () => {
  const directory = directoryWith({
    'ca.crt': Buffer.from(`friendlyName: Müller\n${ca}`, 'latin1'),
    username: '4930123',
    password: Buffer.from('café', 'latin1'),
  });
  expect(await problemsOf({}, { tls: { caDirectory: directory }, credentials: { directory } })).toEqual([
    expect.stringMatching(/password:1: .*save the file as UTF-8$/),
  ]);
});

test('every directory that a config names is opened, and has one problem if it does not exist', async () => {
  const directory = join(authority.directory, 'nowhere');
  const problems = await problemsOf(
    {
      transports: ['TLS'],
      tls: { directories: [directoryWith(pair({})), directory], clients: { directory } },
    },
    { credentials: { directory }, tls: { directory, caDirectory: directory } },
  );
  expect(problems.map((problem) => problem.split(':')[0])).toEqual([
    'listeners[0].tls.directories[1]',
    'listeners[0].tls.clients.directory',
    'targets[0].tls.caDirectory',
    'targets[0].tls.directory',
    'targets[0].credentials.directory',
  ]);
});
