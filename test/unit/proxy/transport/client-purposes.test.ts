import { afterAll, describe, expect, it } from '@jest/globals';
import { generateKeyPairSync } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { connect, type ConnectionOptions } from 'node:tls';
import { ListenerTls } from '../../../../src/proxy/transport/listener-tls.ts';
import type { OtherPurpose } from '../../../../src/schema/config/tls-settings.ts';
import { extensions, pemIn, TestAuthority, type CertificateOptions } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';
import { freePort, Loopback, request, until } from './loopback.ts';
import { closers } from './tcp-peers.ts';

const POD = '127.0.86.1';
const NAME = 'DNS:trunk.example';
const VALID = [-1, 1] as const;

const root = new TestAuthority();
const authorities = [root];
const directories = [root.issue('pod', `IP:${POD}`)];

afterAll(() => {
  for (const each of authorities) each.remove();
});

function authority(name: string, options: CertificateOptions, validity = VALID): TestAuthority {
  const made = new TestAuthority(name, validity, options);
  authorities.push(made);
  return made;
}

function intermediate(...more: Buffer[]): TestAuthority {
  return authority('Intermediate', { issuer: root, extensions: [extensions.ca(), ...more] });
}

interface Client {
  by?: TestAuthority;
  subject?: string;
  names?: string;
  validity?: readonly [number, number];
  more?: Buffer[];
  keys?: CertificateOptions['keys'];
}

function identity(purpose: string, client: Client = {}): ConnectionOptions {
  const { by = root, keys, more = [], names = NAME, subject = 'client', validity = VALID } = client;
  return pemIn(
    by.issue(subject, names, validity, { extensions: [extensions.purpose(purpose), ...more], keys }),
  );
}

async function startPod(
  otherPurposes?: OtherPurpose[],
  { directory } = root,
): Promise<Loopback & { port: number }> {
  const clients = { directory, names: ['trunk.example'], otherPurposes };
  const tls = new ListenerTls({ directories, clients }, fakeRuntime(new ManualClock()));
  const port = await freePort(POD);
  const pod = new Loopback([{ name: 'public', bind: POD, port, transports: ['TLS'], tls }]);
  await pod.start();
  closers.push(() => pod.transports.close());
  return Object.assign(pod, { port });
}

/** Whether the request of a client arrives, and the session that it can offer the next time. */
async function dial(
  pod: Loopback & { port: number },
  options: ConnectionOptions,
): Promise<{ isHeard: boolean; session: Buffer | undefined }> {
  const [received, drops] = [pod.received.length, pod.drops.length];
  const socket = connect({
    host: POD,
    port: pod.port,
    ca: root.certificate,
    ciphers: 'DEFAULT@SECLEVEL=0',
    ...options,
  });
  let session: Buffer | undefined;
  socket.on('error', () => undefined).on('session', (given: Buffer) => (session = given));
  socket.resume().end(request('hello'));
  await until(() => socket.closed && pod.received.length + pod.drops.length > received + drops, 'a verdict');
  return { isHeard: pod.received.length > received, session };
}

it.each<[string, OtherPurpose[] | undefined, boolean]>([
  ['clientAuth', undefined, true],
  ['serverAuth', undefined, false],
  ['sipDomain', undefined, false],
  ['clientAuth', ['serverAuth'], true],
  ['serverAuth', ['serverAuth'], true],
  ['sipDomain', ['serverAuth'], false],
  ['sipDomain', ['sipDomain'], true],
  ['serverAuth', ['sipDomain'], false],
  ['codeSigning', ['serverAuth', 'sipDomain'], false],
])(
  'a client certificate for %s with the other purposes %j is accepted: %s',
  async (purpose, others, isHeard) => {
    expect(await dial(await startPod(others), identity(purpose))).toMatchObject({ isHeard });
  },
);

// With clientAuth, the verdict is that of OpenSSL alone.
describe.each(['clientAuth', 'serverAuth'])(
  'a listener that accepts serverAuth, and a certificate for %s',
  (purpose) => {
    const isHeard = async (client: Client): Promise<boolean> =>
      (await dial(await startPod(['serverAuth']), identity(purpose, client))).isHeard;

    it.each<[string, () => Client]>([
      ['of an intermediate CA', () => ({ by: intermediate() })],
      ['of a CA for that purpose', () => ({ by: intermediate(extensions.purpose(purpose)) })],
      ['of a CA for its name', () => ({ by: intermediate(extensions.permittedName('trunk.example')) })],
      [
        'of a CA that allows no further ones',
        () => ({ by: authority('Last', { issuer: root, extensions: [extensions.ca(0)] }) }),
      ],
      ['whose key is for signatures', () => ({ more: [extensions.keyUsage(0x80)] })],
    ])('accepts one %s', async (_, client) => {
      expect(await isHeard(client())).toBe(true);
    });

    it.each<[string, () => Client]>([
      ['that has expired', () => ({ validity: [-2, -1] })],
      ['that is not yet valid', () => ({ validity: [1, 2] })],
      ['for another name', () => ({ names: 'DNS:other.example' })],
      ['of another CA', () => ({ by: authority('Other', {}) })],
      ['of another CA with the same name', () => ({ by: authority('Test Authority', {}) })],
      [
        'of an intermediate of another CA',
        () => ({ by: authority('Below', { issuer: authority('Other', {}) }) }),
      ],
      ['of an expired CA', () => ({ by: authority('Expired', { issuer: root }, [-2, -1]) })],
      [
        'of an issuer that is no CA',
        () => ({ by: authority('Server', { issuer: root, extensions: [extensions.purpose(purpose)] }) }),
      ],
      ['of a CA that may not sign certificates', () => ({ by: intermediate(extensions.keyUsage(0x80)) })],
      ['of a CA for code', () => ({ by: intermediate(extensions.purpose('codeSigning')) })],
      ['of a CA for other names', () => ({ by: intermediate(extensions.permittedName('other.example')) })],
      [
        'of a CA for other names, whose own name it has in capitals',
        () => ({ by: intermediate(extensions.permittedName('other.example')), subject: 'INTERMEDIATE' }),
      ],
      [
        'whose chain is longer than a CA allows',
        () => ({
          by: authority('Below', {
            issuer: authority('Last', { issuer: root, extensions: [extensions.ca(0)] }),
          }),
        }),
      ],
      ['with an unknown critical extension', () => ({ more: [extensions.unknownCritical()] })],
      [
        'of a CA with an unknown critical extension',
        () => ({ by: intermediate(extensions.unknownCritical()) }),
      ],
      ['whose key is only for encryption', () => ({ more: [extensions.keyUsage(0x20)] })],
      ['with a short key', () => ({ keys: generateKeyPairSync('rsa', { modulusLength: 768 }) })],
    ])('refuses one %s', async (_, client) => {
      expect(await isHeard(client())).toBe(false);
    });

    it('refuses one that is self-signed', async () => {
      const keys = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
      expect(await isHeard({ by: authority('client', { keys }), keys })).toBe(false);
    });

    it.each(['TLSv1.2', 'TLSv1.3'] as const)(
      'judges a client that offers its last session in the same way: %s',
      async (maxVersion) => {
        const pod = await startPod(['serverAuth']);
        const verdicts: boolean[] = [];
        for (const by of [intermediate(), authority('Other', {})]) {
          const options = { ...identity(purpose, { by }), maxVersion };
          const first = await dial(pod, options);
          verdicts.push(first.isHeard, (await dial(pod, { ...options, session: first.session })).isHeard);
        }
        expect(verdicts).toEqual([true, true, false, false]);
      },
    );
  },
);

describe('a client with a certificate for serverAuth', () => {
  const keys = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const stranger = authority('Stranger', {});
  const issuing = authority('Issuing', { issuer: root, keys });
  const twin = (validity = VALID, ...more) =>
    authority('Issuing', { issuer: stranger, keys, extensions: [extensions.ca(), ...more] }, validity);

  async function isHeardWith(sentAlong, by = issuing, trusted = root) {
    const { cert, key } = identity('serverAuth', { by });
    const chain = [cert, ...sentAlong.map(({ certificate }) => certificate)].join('');
    return (await dial(await startPod(['serverAuth'], trusted), { cert: chain, key })).isHeard;
  }

  it.each([
    ['that is valid', () => [twin()]],
    ['that has expired', () => [twin([-2, -1])]],
    ['that is not yet valid', () => [twin([1, 2])]],
    ['that may not sign', () => [twin(VALID, extensions.keyUsage(0x80))]],
    ['after many other certificates', () => [...Array(9).fill(stranger), twin()]],
  ])('is refused if it sends a twin of its CA %s', async (_, sentAlong) => {
    expect(await isHeardWith(sentAlong())).toBe(false);
  });

  it('may send its CA twice, the root, and a root that another CA has signed', async () => {
    expect(await isHeardWith([issuing, root, authority('Test Authority', { issuer: stranger })])).toBe(true);
  });

  it('is accepted under a renewed root, and refused under one that has expired', async () => {
    const expired = authority('Root', { keys }, [-2, -1]);
    expect(await isHeardWith([], expired, expired)).toBe(false);
    appendFileSync(`${expired.directory}/ca.crt`, authority('Root', { keys }).certificate);
    expect(await isHeardWith([], expired, expired)).toBe(true);
  });
});
