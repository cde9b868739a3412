import { afterAll, describe, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildResponse } from '../../../../src/sip/index.ts';
import { OPEN_ROUTES } from '../../proxy/fakes.ts';
import { CALLER, requestText } from '../../proxy/test-pod.ts';
import { CALLEE } from '../../proxy/two-phones.ts';
import { sdp, TracedPhones } from './traced-pods.ts';

const directory = mkdtempSync(join(tmpdir(), 'trace-'));
writeFileSync(join(directory, 'username'), 'account');
writeFileSync(join(directory, 'password'), 'wrong');
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const CHALLENGE = { headers: [['Proxy-Authenticate', 'Digest realm="carrier", nonce="n"']] } as const;
const REGISTERS = { routes: [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['REGISTER'] } }] };

function challenged(): TracedPhones {
  const phones = new TracedPhones({
    routes: OPEN_ROUTES,
    targets: [{ name: 'pbx', addresses: ['10.0.0.9'], credentials: { directory } }],
  });
  phones.calleeAnswers(phones.invite(), 407, CHALLENGE);
  return phones;
}

describe('the last line of a ladder names', () => {
  test('a wrong trunk password', async () => {
    const phones = challenged();
    phones.calleeAnswers(phones.atCallee('INVITE'), 407, CHALLENGE);
    expect(await phones.lastLine()).toBe(
      'Target pbx at 10.0.0.9:5060 (UDP) rejected the user name or password in its credentials; the caller got 403 Forbidden.',
    );
  });

  test('a password that a trunk answers with 403', async () => {
    const phones = challenged();
    phones.calleeAnswers(phones.atCallee('INVITE'), 403);
    expect(await phones.lastLine()).toMatch(
      /403 Forbidden after it got credentials: the user name or password may/,
    );
  });

  test('credentials that the pod does not have', async () => {
    const phones = new TracedPhones();
    phones.calleeAnswers(phones.invite(), 407, CHALLENGE);
    expect(await phones.lastLine()).toMatch(
      /^Target pbx .* asked for credentials with 407 .*, and got none\.$/,
    );
  });

  test("a 403 over TLS, with the carrier's own words", async () => {
    const phones = new TracedPhones({
      targets: [{ name: 'pbx', addresses: ['10.0.0.9:5061;transport=tls'] }],
    });
    const refusal = buildResponse(phones.invite(), 403, {
      toTag: 'x',
      headers: [['Reason', 'Q.850;cause=21']],
    });
    phones.receive(refusal.replace('Forbidden', 'Caller ID not verified'), {
      ...CALLEE,
      transport: 'TLS',
      port: 5061,
    });
    expect(await phones.lastLine('--status', '403')).toBe(
      'Target pbx at 10.0.0.9:5061 (TLS) refused the call with 403 Caller ID not verified (Reason: Q.850;cause=21).',
    );
  });

  test('a missing ACK, while the call is up and after it has ended', async () => {
    const phones = new TracedPhones();
    const invite = phones.invite({ sdp: sdp('192.0.2.1') });
    for (let sent = 0; sent < 4; sent++) {
      phones.clock.advance(1_000);
      phones.calleeAnswers(invite, 200, { sdp: sdp('10.0.0.9') });
    }
    const missing =
      /^The ACK of the caller is missing: the 200 OK was sent 4 times to 192.0.2.1:5060, .*203.0.113.1/;
    expect(await phones.lastLine()).toMatch(missing);
    phones.clock.advance(29_000);
    phones.calleeSends('BYE', 1, invite);
    phones.callerAnswers(phones.atCaller('BYE'), 200);
    const [ladder] = await phones.ladders();
    expect(ladder?.outcome).toMatchObject({ state: 'failed', text: expect.stringMatching(missing) });
    expect(ladder?.outcome.text).toMatch(/; the callee hung up after 32 s\.$/);
  });

  test('an ACK that does not reach the callee', async () => {
    const phones = new TracedPhones();
    const { invite } = phones.talk();
    for (let sent = 0; sent < 2; sent++) {
      phones.clock.advance(1_000);
      phones.calleeAnswers(invite, 200, { sdp: 'answer' });
    }
    expect(await phones.lastLine()).toMatch(/^The ACK to 10.0.0.9:5060 does not reach the callee/);
  });

  test('no lost ACK if the repeated answers have only waited for a slow pod', async () => {
    const phones = new TracedPhones();
    const { invite } = phones.talk();
    for (let sent = 0; sent < 3; sent++) {
      phones.clock.advance(20);
      phones.calleeAnswers(invite, 200, { sdp: 'answer' });
    }
    expect(await phones.lastLine()).toMatch(/^The call is up/);
  });

  test.each([
    [
      'a route that does not match',
      { routes: [{ from: 'public', to: 'pbx', via: 'trunk', match: { requestUri: '+49*' } }] },
      'no route matches its listener, method, source, Request-URI and headers (no_route); the nearest is routes[0] (from public, requestUri +49*): match.requestUri does not take 030123@example.com; the caller got 404 Not Found.',
    ],
    [
      'a source that may not call',
      {
        listeners: ['public', 'trunk'].map((name, at) => ({
          name,
          bind: `10.0.0.${String(at + 1)}`,
          sources: ['10.9.9.9'],
        })),
      },
      'its source is not in the sources of the listener (forbidden_source); the caller got 403 Forbidden.',
    ],
  ])('%s', async (_, settings, why) => {
    const phones = new TracedPhones(settings);
    phones.receive(requestText('INVITE', 'sip:030123@example.com'));
    expect(await phones.lastLine()).toBe(
      `Pod a refuses INVITE sip:030123@example.com from 192.0.2.1 on listener public: ${why}`,
    );
  });

  test('a target that does not respond', async () => {
    const phones = new TracedPhones();
    phones.invite();
    phones.clock.advance(40_000);
    expect(await phones.lastLine()).toBe(
      'Target pbx at 10.0.0.9:5060 (UDP) did not respond; the caller got 408 Request Timeout.',
    );
  });

  test('a target that refuses the connection', async () => {
    const phones = new TracedPhones({
      targets: [{ name: 'pbx', addresses: ['10.0.0.9;transport=tcp'] }],
    });
    phones.refusing.add('10.0.0.9');
    phones.receive(requestText('INVITE', 'sip:1@example.com'));
    phones.clock.advance(100);
    expect(await phones.lastLine()).toMatch(
      /^Target pbx at 10.0.0.9:5060 \(TCP\) could not be reached; the caller got 503/,
    );
  });

  test('a caller that gives up', async () => {
    const phones = new TracedPhones();
    const invite = requestText('INVITE', 'sip:1@example.com');
    phones.receive(invite);
    phones.calleeAnswers(phones.atCallee('INVITE'), 180);
    phones.clock.advance(5_000);
    phones.receive(invite.replaceAll('INVITE ', 'CANCEL ').replace('1 INVITE', '1 CANCEL'));
    phones.calleeAnswers(phones.atCallee('INVITE'), 487);
    expect(await phones.lastLine()).toBe('The caller cancelled the call after 5 s.');
  });

  test('a banned source', async () => {
    const phones = new TracedPhones({ bans: { userAgents: ['scanner'] } });
    phones.receive(requestText('INVITE', 'sip:1@example.com').replace('CSeq', 'User-Agent: scanner\r\nCSeq'));
    expect(await phones.lastLine('--source', CALLER.address)).toBe(
      'Pod a drops the message: its source is banned.',
    );
  });

  test('the wrong password of a phone, and then its registration', async () => {
    const phones = new TracedPhones(REGISTERS);
    const register = (branch: string, status: number): void => {
      const text = requestText('REGISTER', 'sip:example.com', { branch });
      phones.receive(text.replace('CSeq', 'Authorization: Digest response="abc"\r\nCSeq'));
      phones.calleeAnswers(phones.atCallee('REGISTER'), status);
    };
    register('one', 401);
    expect(await phones.lastLine('--method', 'register')).toMatch(
      /rejected the user name or password with 401/,
    );
    register('two', 200);
    expect(await phones.lastLine()).toBe(
      'Target pbx at 10.0.0.9:5060 (UDP) accepted the REGISTER with 200 OK.',
    );
  });
});
