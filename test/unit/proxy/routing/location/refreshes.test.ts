import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { H } from '../../../../../src/sip/index.ts';
import { CONTACT, newPhonePod, PHONE, REGISTRAR, type PhonePod } from './phone-pod.ts';

const OTHER: Flow = { ...PHONE, address: '198.51.100.8' };

let pod: PhonePod;

describe('with registrations.expires', () => {
  const NONCE = 'Authorization: Digest username="alice", realm="example.com", nonce="n1", response="1"\r\n';

  /** Registers with a Contact for an hour, as the phone repeats it. */
  function refresh(flow: Flow = PHONE, headers = NONCE): void {
    pod.register(flow, { headers });
  }

  function relayed(): number {
    return pod.sentTo(REGISTRAR, 'REGISTER ').length;
  }

  beforeEach(() => {
    pod = newPhonePod({ expires: '60s', registrarExpires: '1h' });
    refresh();
    pod.registrarAnswers(200, `<${CONTACT}>;expires=3600`);
  });

  test('the registration is long at the registrar and short for the phone', () => {
    expect(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Expires)).toBe('3600');
    const [response] = pod.sentTo(PHONE.address, 'SIP/2.0 200');
    expect(response?.get(H.Contact)).toBe(`<${CONTACT}>;expires=60`);
  });

  test('the pod answers refreshes until the registrar has to know', () => {
    for (let minute = 1; minute <= 58; minute++) {
      pod.clock.advance(60_000);
      refresh(PHONE, NONCE.replace('response="1"', `response="${String(minute)}"`));
    }
    expect(relayed()).toBe(1);
    const last = pod.sentTo(PHONE.address, 'SIP/2.0 200').at(-1);
    expect([last?.get(H.Contact), last?.branch]).toEqual([
      `<${CONTACT}>;expires=60`,
      `z9hG4bKr${String(pod.lastBranch)}`,
    ]);
    pod.clock.advance(60_000);
    refresh();
    expect(relayed()).toBe(2);
  });

  test.each([
    ['another flow', OTHER, NONCE],
    ['another nonce', PHONE, NONCE.replace('n1', 'n2')],
    ['another user', PHONE, NONCE.replace('username="alice"', 'username="eve"')],
    ['no credentials over another flow', OTHER, ''],
    ['no credentials at another pod', { ...PHONE, via: 'b' }, ''],
  ])('the registrar answers a refresh with %s', (_what, flow, headers) => {
    refresh(flow, headers);
    expect(relayed()).toBe(2);
  });

  test('the pod answers a refresh without credentials, which gains nothing beyond what the registrar has granted', () => {
    for (let minute = 1; minute <= 59; minute++) {
      expect(relayed()).toBe(1);
      pod.clock.advance(60_000);
      refresh(PHONE, '');
    }
    expect(relayed()).toBe(2);
  });

  test.each([
    ['Call-ID', { callId: 'y' }],
    ['Contact', { contact: `<${CONTACT};line=2>` }],
    ['lifetime', { expires: 60 }],
    ['number of Contacts', { contact: `<${CONTACT}>, <sip:alice@192.168.1.9>` }],
  ])('the registrar answers a REGISTER without credentials that has another %s', (_what, registration) => {
    pod.register(PHONE, registration);
    expect(relayed()).toBe(2);
  });

  test('a phone gets a new token, and the registrar learns it, when the key of its token is gone', () => {
    const path = pod.lastTo(REGISTRAR, 'REGISTER').get(H.Path);
    pod.tokens.replace([{ id: 'next', secret: 'next' }]);
    refresh();
    expect(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Path)).not.toBe(path);
  });

  test('the registrar learns that a phone unregisters', () => {
    pod.register(PHONE, { expires: 0, headers: NONCE });
    expect(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Expires)).toBe('0');
  });
});
