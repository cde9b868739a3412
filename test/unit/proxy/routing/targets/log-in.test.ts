import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { buildResponse, H, type SipMessage } from '../../../../../src/sip/index.ts';
import { OPEN_ROUTES, EPOCH, proxyConfig } from '../../fakes.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const TRUNK = '10.0.0.9';
const NEXT_TRUNK = '10.0.0.10';
const INVITE = requestText('INVITE', 'sip:+4930123@203.0.113.1');
const CHALLENGES = { 401: 'WWW-Authenticate', 407: 'Proxy-Authenticate' } as const;

let directory: string;
let pod: TestPod;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'log-in-'));
  writeFileSync(join(directory, 'username'), 'account\n');
  writeFileSync(join(directory, 'password'), 'secret\n');
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

beforeEach(() => {
  const targets = [{ name: 'pbx', addresses: [TRUNK, NEXT_TRUNK, BOB], credentials: { directory } }];
  pod = new TestPod(proxyConfig({ routes: OPEN_ROUTES, targets }));
});

/** A trunk challenges a request. */
function challenge(
  request: SipMessage | undefined,
  { nonce = 'n1', realm = 'carrier', status = 407, more = '' }: Partial<Challenge> = {},
): void {
  if (request === undefined) throw new Error('there is no request to challenge');
  const value = `Digest realm="${realm}", nonce="${nonce}", qop="auth"${more}`;
  const text = buildResponse(request, status, { toTag: 'challenge', headers: [[CHALLENGES[status], value]] });
  pod.receive(text, { ...CALLER, listener: 'trunk' });
}

interface Challenge {
  nonce: string;
  realm: string;
  status: 401 | 407;
  more: string;
}

function invites(address = TRUNK): SipMessage[] {
  return pod.sentTo(address, 'INVITE');
}

function parameter(credentials: string | undefined, name: string): string {
  return new RegExp(`\\b${name}="?([^",]*)`).exec(credentials ?? '')?.[1] ?? '';
}

/** Whether the last Proxy-Authorization of a request is correct (RFC 7616 §3.4.1, with MD5). */
function isRight({ method, requestUri }: SipMessage, credentials: string | undefined): boolean {
  const md5 = (text: string): string => hash('md5', text);
  const [realm, nonce, nc, cnonce] = ['realm', 'nonce', 'nc', 'cnonce'].map((name) =>
    parameter(credentials, name),
  );
  const middle = [nonce, nc, cnonce, 'auth'].join(':');
  const expected = md5(`${md5(`account:${realm ?? ''}:secret`)}:${middle}:${md5(`${method}:${requestUri}`)}`);
  return parameter(credentials, 'response') === expected;
}

/** Status of each final response to the caller. */
function finals(): number[] {
  const responses = pod.sentTo(CALLER.address, 'SIP/2.0 ');
  return responses.map(({ status }) => status).filter((status) => status >= 200);
}

describe('a trunk that challenges a new call', () => {
  test('leaves a CDR with the cause unauthorized if it rejects the password', () => {
    pod.receive(INVITE);
    for (const address of [TRUNK, NEXT_TRUNK, BOB]) {
      challenge(invites(address)[0]);
      challenge(invites(address)[1]);
    }
    expect(pod.cdrs).toMatchObject([
      {
        statusLine: '403 Forbidden',
        calleeStatusLine: '407 Proxy Authentication Required',
        cause: 'unauthorized',
        rule: 'credentials_rejected',
      },
    ]);
  });

  test('gets the INVITE again with credentials and the next CSeq, and the caller notices nothing', () => {
    pod.receive(INVITE);
    challenge(invites()[0]);
    const [first, second] = invites();
    expect([first?.cseq, second?.cseq]).toEqual([4, 5]);
    expect([second?.callId, second?.fromTag, second?.toTag]).toEqual([first?.callId, first?.fromTag, '']);
    expect(second?.branch).not.toBe(first?.branch);
    expect(second && isRight(second, second.get(H.ProxyAuthorization))).toBe(true);
    expect(pod.sentTo(TRUNK, 'ACK').map(({ cseq }) => cseq)).toEqual([4]);
    pod.answer(second, 200);
    expect(finals()).toEqual([200]);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 200')[0]?.cseq).toBe(1);
  });

  test('gets the ACK of the 200 with the same CSeq and credentials, also from the next owner of the call', () => {
    pod.receive(INVITE);
    challenge(invites()[0]);
    pod.answer(invites()[1], 200);
    const [call] = pod.pod.calls.values();
    if (!call) throw new Error('no call');
    const copy = decodeRecord(encodeRecord(call.record));
    if (!copy) throw new Error('no copy');
    Object.assign(call.record, copy);
    const [caller] = call.record.legs;
    pod.receive(callersRequest(call, 'ACK', 1));
    const ack = pod.sent.at(-1)?.text ?? '';
    expect(caller.remoteCSeq).toBe(1);
    expect(ack).toContain('CSeq: 5 ACK');
    expect(ack).toContain(`Proxy-Authorization: ${invites()[1]?.get(H.ProxyAuthorization) ?? '?'}`);
  });

  test('may let a nonce expire, and may have a proxy in front that challenges, too', () => {
    pod.receive(INVITE);
    challenge(invites()[0], { realm: 'proxy' });
    challenge(invites()[1], { realm: 'proxy', nonce: 'n2', more: ', stale=true' });
    challenge(invites()[2], { realm: 'carrier', nonce: 'n3', status: 401 });
    const last = invites()[3];
    expect(last?.all(H.ProxyAuthorization).map((value) => parameter(value, 'nonce'))).toEqual(['n2']);
    expect(last?.all(H.Authorization).map((value) => parameter(value, 'nonce'))).toEqual(['n3']);
    expect(finals()).toEqual([]);
  });

  test('is not asked again if it rejects the credentials: the next one is tried, and the caller gets 403 at last', async () => {
    pod.receive(INVITE);
    for (const address of [TRUNK, NEXT_TRUNK, BOB]) {
      challenge(invites(address)[0]);
      challenge(invites(address)[1], { nonce: 'n2' });
      expect(invites(address)).toHaveLength(2);
    }
    expect(finals()).toEqual([403]);
    expect(pod.pod.calls.size).toBe(0);
    const refused = 'rehome_target_challenges_total{target="pbx",result="refused"}';
    expect(await pod.metric(refused)).toBe(3);
  });

  test('cannot make the pod repeat the INVITE endlessly with nonces that expire at once', () => {
    pod.receive(INVITE);
    for (let times = 0; times < 4; times++)
      challenge(invites().at(-1), { nonce: `n${String(times)}`, more: ', stale=true' });
    expect(invites()).toHaveLength(4);
    expect(invites(NEXT_TRUNK)).toHaveLength(1);
  });

  test('gets no second INVITE after a CANCEL of the caller, who gets 487', () => {
    pod.receive(INVITE);
    pod.answer(invites()[0], 100);
    pod.receive(requestText('CANCEL', 'sip:+4930123@203.0.113.1', { branch: 'INVITE' }));
    challenge(invites()[0]);
    expect(invites()).toHaveLength(1);
    expect(finals()).toEqual([200, 487]);
  });

  test('gets a CANCEL for the second INVITE if the caller hangs up while it rings', () => {
    pod.receive(INVITE);
    challenge(invites()[0]);
    pod.answer(invites()[1], 180);
    pod.receive(requestText('CANCEL', 'sip:+4930123@203.0.113.1', { branch: 'INVITE' }));
    const [cancel] = pod.sentTo(TRUNK, 'CANCEL');
    expect([cancel?.cseq, cancel?.branch]).toEqual([5, invites()[1]?.branch]);
  });

  test('gets an unused CSeq when the caller sends another INVITE after a refusal', () => {
    pod.receive(INVITE);
    challenge(invites()[0]);
    pod.answer(invites()[1], 422);
    pod.receive(INVITE.replace('branch=z9hG4bKINVITE', 'branch=z9hG4bKnext').replace('CSeq: 1', 'CSeq: 2'));
    challenge(invites()[2]);
    expect(new Set(invites().map(({ callId }) => callId)).size).toBe(1);
    expect(invites().map(({ cseq }) => cseq)).toEqual([4, 5, 8, 9]);
  });

  test('is answered by the caller itself if the target has no credentials', () => {
    pod = new TestPod();
    pod.receive(INVITE);
    challenge(invites()[0]);
    expect(invites()).toHaveLength(1);
    expect(finals()).toEqual([407]);
  });
});

describe('a trunk that challenges a request outside calls', () => {
  const match = { methods: ['MESSAGE', 'REGISTER'] };

  /** Sends a request to the trunk, which challenges it; returns what the trunk has got. */
  function challenged(method: string): SipMessage[] {
    pod.pod.routes.replace({
      routes: proxyConfig({ routes: [{ from: 'public', match, to: 'pbx', via: 'trunk' }] }).routes,
      targets: pod.config.targets,
    });
    pod.receive(requestText(method, 'sip:+4930123@203.0.113.1'));
    challenge(pod.sentTo(TRUNK, method)[0]);
    return pod.sentTo(TRUNK, method);
  }

  test('gets a MESSAGE again with credentials and the next CSeq, and the sender notices nothing', () => {
    const [first, second] = challenged('MESSAGE');
    expect([first?.cseq, second?.cseq]).toEqual([4, 5]);
    expect(second && isRight(second, second.get(H.ProxyAuthorization))).toBe(true);
    pod.answer(second, 202);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 ').map(({ cseq, status }) => [status, cseq])).toEqual([
      [202, 1],
    ]);
  });

  test('that rejects the credentials for a MESSAGE is followed by the next one', () => {
    challenge(challenged('MESSAGE')[1], { nonce: 'n2' });
    expect(pod.sentTo(TRUNK, 'MESSAGE')).toHaveLength(2);
    expect(pod.sentTo(NEXT_TRUNK, 'MESSAGE')).toHaveLength(1);
  });

  test('gets no credentials for a phone that registers, and that has its own', () => {
    expect(challenged('REGISTER')).toHaveLength(1);
    expect(finals()).toEqual([407]);
  });
});

describe('a trunk that challenges a request within a call', () => {
  let call: Call;

  beforeEach(() => {
    call = pod.addCall({ epoch: EPOCH });
  });

  test.each(['INVITE', 'UPDATE', 'BYE', 'INFO'])('gets the %s again with credentials', (method) => {
    pod.receive(callersRequest(call, method, 200));
    challenge(pod.sentTo(BOB, method)[0], { status: 401 });
    const [first, second] = pod.sentTo(BOB, method);
    expect(second && isRight(second, second.get(H.Authorization))).toBe(true);
    expect((second?.cseq ?? 0) - (first?.cseq ?? 0)).toBe(1);
    expect(finals()).toEqual([]);
    pod.answer(second, 200);
    expect(finals()).toEqual([200]);
    expect(call.phase.name).toBe(method === 'BYE' ? 'ended' : 'up');
  });

  test('that rejects the credentials ends the call at a BYE, and refuses anything else', () => {
    pod.receive(callersRequest(call, 'INVITE', 200));
    challenge(pod.sentTo(BOB, 'INVITE')[0]);
    challenge(pod.sentTo(BOB, 'INVITE')[1], { nonce: 'n2' });
    expect(finals()).toEqual([403]);
    expect(call.record.open).toEqual([]);
    pod.receive(callersRequest(call, 'BYE', 201));
    challenge(pod.sentTo(BOB, 'BYE')[0]);
    challenge(pod.sentTo(BOB, 'BYE')[1], { nonce: 'n2' });
    expect(finals()).toEqual([403, 200]);
    expect(call.phase.name).toBe('ended');
  });

  test('gets no second re-INVITE after a CANCEL', () => {
    pod.receive(callersRequest(call, 'INVITE', 200));
    pod.receive(callersRequest(call, 'CANCEL', 200).replace('CANCEL200', 'INVITE200'));
    challenge(pod.sentTo(BOB, 'INVITE')[0]);
    expect(pod.sentTo(BOB, 'INVITE')).toHaveLength(1);
    expect(finals()).toEqual([200, 487]);
  });
});

test('a redirected call logs in with the credentials of its new target', () => {
  const targets = [
    { name: 'pbx', addresses: [TRUNK], redirects: { to: ['gateway'] } },
    { name: 'gateway', addresses: [NEXT_TRUNK], credentials: { directory } },
  ];
  pod = new TestPod(proxyConfig({ routes: OPEN_ROUTES, targets }));
  pod.receive(INVITE);
  const [first] = invites();
  if (!first) throw new Error('no INVITE');
  const redirect = buildResponse(first, 302, {
    toTag: 'far',
    headers: [[H.Contact, `<sip:1@${NEXT_TRUNK}>`]],
  });
  pod.receive(redirect, { ...CALLER, listener: 'trunk' });
  challenge(invites(NEXT_TRUNK)[0]);
  const logsIn = invites(NEXT_TRUNK).map((each) => isRight(each, each.get(H.ProxyAuthorization)));
  expect(logsIn).toEqual([false, true]);
});
