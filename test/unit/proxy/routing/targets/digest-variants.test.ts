import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { hash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildResponse, H, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { OPEN_ROUTES, EPOCH, proxyConfig } from '../../fakes.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const FUNCTIONS = { MD5: 'md5', 'SHA-256': 'sha256', 'SHA-512-256': 'sha512-256' };
const USER = 'jürgen';
/** Its umlaut has two code points, unlike that in NFC. */
const PASSWORD = 'gehe\u0308im';
/** Not UTF-8, so that only the bytes as they are sent give the right hash. */
const BODY = 'v=0\r\ns=\xe4\xff\r\n';

let directory: string;
let pod: TestPod;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'digest-variants-'));
  writeFileSync(join(directory, 'username'), USER);
  writeFileSync(join(directory, 'password'), PASSWORD);
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

function newPod(): void {
  pod = new TestPod(
    proxyConfig({
      routes: OPEN_ROUTES,
      targets: [{ name: 'pbx', addresses: [BOB], credentials: { directory } }],
    }),
  );
}

function withBody(request: string): string {
  return (
    request.replace(
      'Content-Length: 0',
      `Content-Type: text/plain\r\nContent-Length: ${String(BODY.length)}`,
    ) + BODY
  );
}

/** The target challenges the last request of this method; returns its last one after that. */
function challenged(method: string, status: number, headers: HeaderLine[]): SipMessage {
  const last = (): SipMessage => {
    const request = pod.sentTo(BOB, method).at(-1);
    if (!request) throw new Error('there is no request');
    return request;
  };
  pod.receive(buildResponse(last(), status, { headers, toTag: 'x' }), { ...CALLER, listener: 'trunk' });
  return last();
}

function challengedCall(status: number, headers: HeaderLine[]): SipMessage {
  newPod();
  pod.receive(withBody(requestText('INVITE', 'sip:100@carrier.example')));
  return challenged('INVITE', status, headers);
}

function digest(realm: string, more = 'qop="auth"'): string {
  return `Digest realm="${realm}", nonce="n-${realm}", ${more}`;
}

function parameter(credentials: string | undefined, name: string): string {
  return new RegExp(`\\b${name}="?([^",]*)`).exec(credentials ?? '')?.[1] ?? '';
}

/** Checks credentials as a server does (RFC 7616 §3.4.1 to §3.4.3). */
function isRight(request: SipMessage, credentials: string | undefined, password = PASSWORD): boolean {
  const of = (name: string): string => parameter(credentials, name);
  const algorithm = FUNCTIONS[of('algorithm').replace('-sess', '') as 'MD5'];
  const h = (text: string): string => hash(algorithm, Buffer.from(text, 'latin1'));
  const bytes = (text: string): string => Buffer.from(text).toString('latin1');
  let a1 = h(`${bytes(USER)}:${of('realm')}:${bytes(password)}`);
  if (of('algorithm').endsWith('-sess')) a1 = h(`${a1}:${of('nonce')}:${of('cnonce')}`);
  const a2 = h(
    `${request.method}:${request.requestUri}${of('qop') === 'auth-int' ? `:${h(request.body)}` : ''}`,
  );
  return of('response') === h(`${a1}:${of('nonce')}:${of('nc')}:${of('cnonce')}:${of('qop')}:${a2}`);
}

describe.each(['auth', 'auth-int'])('a challenge with qop=%s', (qop) => {
  test.each(Object.keys(FUNCTIONS).flatMap((name) => [name, `${name}-sess`]))(
    'and %s is answered',
    (algorithm) => {
      const invite = challengedCall(401, [
        [H.WWWAuthenticate, digest('b\xc3\xbcro', `qop="${qop}", algorithm=${algorithm}`)],
      ]);
      const credentials = invite.get(H.Authorization);
      expect(credentials).toContain(`algorithm=${algorithm}, qop=${qop},`);
      expect([invite.body, isRight(invite, credentials)]).toEqual([BODY, true]);
    },
  );
});

describe('auth-int', () => {
  const headers: HeaderLine[] = [[H.WWWAuthenticate, digest('r', 'qop="auth-int"')]];

  test('covers the body of a request within a call', () => {
    newPod();
    pod.receive(withBody(callersRequest(pod.addCall({ epoch: EPOCH }), 'INFO', 200)));
    const info = challenged('INFO', 401, headers);
    expect([info.body, isRight(info, info.get(H.Authorization))]).toEqual([BODY, true]);
  });

  test("covers the empty body of the pod's own BYE, which also answers a proxy", () => {
    newPod();
    pod.pod.legService.hangUp(pod.addCall({ epoch: EPOCH }).record, 1);
    const bye = challenged('BYE', 407, [...headers, [H.ProxyAuthenticate, digest('proxy')]]);
    expect([H.Authorization, H.ProxyAuthorization].map((id) => isRight(bye, bye.get(id)))).toEqual([
      true,
      true,
    ]);
  });
});

describe('of several challenges in one response', () => {
  const ranked = [
    'Bearer realm="r"',
    ...['SHA-1', 'SHA-256', 'MD5'].map((name) => digest('r', `qop=auth, algorithm=${name}`)),
  ];

  test.each([[ranked], [[ranked.join(', ')]]])(
    'the topmost known one of a realm is answered: %j',
    (values) => {
      const invite = challengedCall(
        401,
        values.map((value) => [H.WWWAuthenticate, value]),
      );
      expect(invite.all(H.Authorization).map((value) => parameter(value, 'algorithm'))).toEqual(['SHA-256']);
    },
  );

  test.each([401, 407])('those of proxies and of the endpoint are all answered after a %i', (status) => {
    const invite = challengedCall(status, [
      [H.ProxyAuthenticate, digest('a')],
      [H.WWWAuthenticate, digest('a')],
      [H.ProxyAuthenticate, digest('b')],
    ]);
    const all = [...invite.all(H.Authorization), ...invite.all(H.ProxyAuthorization)];
    expect(all.filter((value) => isRight(invite, value)).map((value) => parameter(value, 'realm'))).toEqual([
      'a',
      'a',
      'b',
    ]);
  });

  test('those of four realms are answered at most', () => {
    const headers = Array.from({ length: 50 }, (_, at): HeaderLine => [
      H.WWWAuthenticate,
      digest(String(at)),
    ]);
    expect(challengedCall(401, headers).all(H.Authorization)).toHaveLength(4);
  });

  test('the caller gets those that the pod cannot answer', () => {
    challengedCall(401, [[H.WWWAuthenticate, digest('r', 'algorithm=AKAv1-MD5')]]);
    expect(pod.finalStatuses).toEqual(['401']);
  });
});

test('after a second challenge, the first one is answered anew: with the next nonce count, in the same session and charset', () => {
  const proxy = digest('proxy', 'qop=auth, algorithm=MD5-sess, charset=UTF-8');
  const first = challengedCall(407, [[H.ProxyAuthenticate, proxy]]).get(H.ProxyAuthorization);
  const invite = challenged('INVITE', 401, [[H.WWWAuthenticate, digest('endpoint')]]);
  const second = invite.get(H.ProxyAuthorization);
  expect([first, second].map((value) => parameter(value, 'nc'))).toEqual(['00000001', '00000002']);
  expect(parameter(second, 'cnonce')).toBe(parameter(first, 'cnonce'));
  expect(isRight(invite, second, PASSWORD.normalize('NFC'))).toBe(true);
});
