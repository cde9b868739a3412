import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Credentials, type ChallengeAnswer } from '../../../../../src/proxy/routing/targets/credentials.ts';
import { H, parseMessage, SipMessage } from '../../../../../src/sip/index.ts';
import { fakeRuntime, ManualClock } from '../../fakes.ts';

const TRUNK = '192.0.2.1';
const RESOLVED = '192.0.2.2';
const CALLER = '198.51.100.7';
const HEAD = 'Via: SIP/2.0/UDP b;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\nTo: <sip:a@b>;tag=2\r\n';
const REST = 'Call-ID: c\r\nCSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n';

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'credentials-'));
  writeFileSync(join(directory, 'username'), 'user\n');
  writeFileSync(join(directory, 'password'), 'secret\n');
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** What answers a challenge from this address; the target is known by the name `trunk.example`, too. */
function answerFrom(address: string, requestUri: string, realm?: string): ChallengeAnswer {
  const credentials = new Credentials(
    fakeRuntime(new ManualClock()),
    [
      {
        name: 'trunk',
        addresses: [TRUNK, 'trunk.example'].map((host) => ({ address: host, port: 5060, transport: 'UDP' })),
        credentials: { directory, ...(realm !== undefined && { realm }) },
      },
    ],
    { hostsAt: (host) => (host === RESOLVED ? [host, 'trunk.example'] : [host]) },
  );
  const response = parseMessage(
    `SIP/2.0 401 Unauthorized\r\n${HEAD}WWW-Authenticate: Digest realm="r", nonce="n"\r\n${REST}`,
  );
  if (!(response instanceof SipMessage)) throw new Error('no message');
  const flow = { listener: 'public', transport: 'UDP' as const, address, port: 5060 };
  const text = `INVITE ${requestUri} SIP/2.0\r\n${HEAD}${REST}`;
  return credentials.answer(response, { text, flow });
}

describe('a challenge', () => {
  test('of a target is answered, whatever its Contact says', () => {
    expect(answerFrom(TRUNK, 'sip:x@10.0.0.1')?.[0]?.[0]).toBe(H.Authorization);
  });

  test('of an address that the name of a target resolves to is answered', () => {
    expect(answerFrom(RESOLVED, 'sip:x@10.0.0.1')?.[0]?.[0]).toBe(H.Authorization);
  });

  test('is answered only for the realm of the credentials, if they have one', () => {
    expect(answerFrom(TRUNK, 'sip:x@10.0.0.1', 'r')?.[0]?.[1]).toContain('realm="r"');
    expect(answerFrom(TRUNK, 'sip:x@10.0.0.1', 'carrier.example')).toBeUndefined();
  });

  test('of anyone else is not answered, though the Request-URI names the target', () => {
    expect(answerFrom(CALLER, `sip:+19005550000@${TRUNK}`)).toBeUndefined();
  });
});
