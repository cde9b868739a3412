import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildResponse, H, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig, SHARD, takenOver } from '../../fakes.ts';
import { CALLER, TestPod } from '../../test-pod.ts';

const [FIRST, SECOND] = ['198.51.100.1', '198.51.100.2'];
const OWN_CONTACT = '<sip:account@203.0.113.1:5060>';
const FORMER_POD = '<sip:account@203.0.113.2:5060>';
const REGISTER = { address: 'account@carrier.example', via: 'public', expiresSeconds: 600 };
const MINUTE_MS = 60_000;

let directory: string;
let pod: TestPod;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'registrations-'));
  writeFileSync(join(directory, 'username'), 'account');
  writeFileSync(join(directory, 'password'), 'secret');
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

beforeEach(() => {
  const target = {
    name: 'carrier',
    addresses: [FIRST, SECOND],
    credentials: { directory },
    register: REGISTER,
  };
  pod = new TestPod(proxyConfig({ targets: [{ name: 'pbx', addresses: ['10.0.0.9'] }, target] }));
});

function start(): void {
  pod.pod.targetRegistrations.start();
}

/** The REGISTERs so far, without retransmissions. */
function registers(address = FIRST): SipMessage[] {
  return pod.sentTo(address, 'REGISTER ');
}

function last(address = FIRST): SipMessage {
  const register = registers(address).at(-1);
  if (!register) throw new Error('there is no REGISTER');
  return register;
}

function answer(status: number, headers: HeaderLine[] = [], address = FIRST): void {
  pod.receive(buildResponse(last(address), status, { headers, toTag: 'r' }), { ...CALLER, address });
}

function accept(contacts = [`${OWN_CONTACT};expires=60`]): void {
  answer(
    200,
    contacts.map((contact) => [H.Contact, contact]),
  );
}

/** Refuses a REGISTER, and the question for the bindings that follows. */
function refuse(status: number, headers: HeaderLine[] = []): void {
  answer(status, headers);
  answer(status, headers);
}

const contactsSent = (): string[][] => registers().map((register) => register.list(H.Contact));
const report = (): unknown => pod.pod.targetRegistrations.reports;
const gauge = (): Promise<number> => pod.metric('rehome_target_registered{target="carrier"}');

describe('the owner of the shard', () => {
  beforeEach(start);

  test('registers with the credentials of the target, and again before the granted time is over', async () => {
    expect(last().requestUri).toBe('sip:carrier.example');
    expect(last().list(H.Contact)).toEqual([`${OWN_CONTACT};expires=600`]);
    answer(401, [[H.WWWAuthenticate, 'Digest realm="carrier", nonce="n", qop="auth"']]);
    expect(last().get(H.Authorization)).toContain('username="account"');
    expect([last().cseq, last().callId]).toEqual([2, registers()[0]?.callId]);
    accept();
    expect(report()).toEqual([{ target: 'carrier', registered: true, why: '' }]);
    expect(await gauge()).toBe(1);
    pod.clock.advance(0.49 * MINUTE_MS);
    expect(registers()).toHaveLength(2);
    pod.clock.advance(0.42 * MINUTE_MS);
    expect(registers()).toHaveLength(3);
  });

  test('asks for as long as the registrar wants, once', () => {
    answer(423, [[H.MinExpires, '3600']]);
    expect(last().get(H.Expires)).toBe('3600');
    answer(423, [[H.MinExpires, '7200']]);
    expect(registers()).toHaveLength(2);
    expect(report()).toMatchObject([{ registered: false, why: 'it answers 423 Interval Too Brief' }]);
  });

  test('tries the next address after a failure, with growing pauses', async () => {
    refuse(503);
    expect(await gauge()).toBe(0);
    pod.clock.advance(1_000);
    expect(registers(SECOND)).toHaveLength(1);
    pod.clock.advance(4_000);
    expect(report()).toMatchObject([{ registered: false, why: `it does not answer at ${SECOND}:5060` }]);
    pod.clock.advance(900);
    expect(registers()).toHaveLength(2);
    pod.clock.advance(1_100);
    expect(registers()).toHaveLength(3);
  });

  test('waits longer after a refusal, and at least as long as Retry-After says', () => {
    refuse(403, [[H.RetryAfter, '120']]);
    pod.clock.advance(2 * MINUTE_MS - 1);
    expect(registers(SECOND)).toHaveLength(0);
    pod.clock.advance(1_000);
    expect(registers(SECOND)).toHaveLength(1);
  });

  test('stays registered for the granted time if a renewal fails', () => {
    accept();
    pod.clock.advance(0.91 * MINUTE_MS);
    answer(500);
    expect(report()).toMatchObject([{ registered: true, why: 'it answers 500 Server Internal Error' }]);
    pod.clock.advance(MINUTE_MS);
    expect(report()).toMatchObject([{ registered: false }]);
  });

  test.each([
    ['again when the connection to the registrar has ended', 12_000, 2],
    ['no earlier if the registrar closes the connection after each request', 1_000, 1],
  ])('registers %s', (_, lastsMs, count) => {
    pod = new TestPod(
      proxyConfig({
        listeners: [{ name: 'public', bind: '203.0.113.1', transports: ['TCP'] }],
        routes: [],
        targets: [{ name: 'carrier', addresses: [`${FIRST};transport=tcp`], register: REGISTER }],
      }),
    );
    pod.connections.add(`${FIRST}:5060`);
    start();
    accept(['<sip:account@203.0.113.1:5060;transport=tcp>;expires=3600']);
    pod.clock.advance(lastsMs);
    pod.connections.clear();
    pod.clock.advance(16_000 - lastsMs);
    expect(registers()).toHaveLength(count);
  });

  test('removes the Contacts of other pods, and only those', () => {
    pod.pod.inbox.deliver('b', { kind: 'addresses', addresses: ['203.0.113.2:5060'], others: [] });
    accept([`${FORMER_POD};expires=500`, '<sip:account@192.0.2.99>;expires=9', `${OWN_CONTACT};expires=60`]);
    expect(last().list(H.Contact)).toEqual([`${FORMER_POD};expires=0`]);
    expect([last().get(H.Expires), last().callId === registers()[0].callId]).toEqual(['0', false]);
    accept([`${FORMER_POD};expires=500`, `${OWN_CONTACT};expires=60`]);
    expect(registers()).toHaveLength(2);
  });

  test.each([
    '<SIP:%61ccount@203.0.113.1:5060>',
    '<sip:account@203.0.113.1:5060;line=7>',
    '<sip:account@203.0.113.1>',
    '<sip:account@203.0.113.1:5060;transport=UDP>',
    '<sip:ACCOUNT@203.0.113.1:5060;user=phone>',
    '<sip:account@203.0.113.1:5060;transport=tcp>',
    '<sip:4930123@10.0.0.1:5060>',
    '"<sip:a@b>, c" <sip:account@203.0.113.1:5060>;q=1',
    'sip:account@203.0.113.1:5060',
    '<sip:account@192.0.2.99>;expires=9000, <sip:account@203.0.113.1:5060;ob>',
    '<sip:account@203.0.113.1;x=1>;expires=60, <sip:account@203.0.113.1:5060>',
  ])('keeps its Contact, and renews it in time, if the registrar lists it as %s', (listed) => {
    accept([`${listed};expires=60`]);
    expect(registers()).toHaveLength(1);
    pod.clock.advance(0.91 * MINUTE_MS);
    expect(registers()[1]?.list(H.Contact)).toEqual([`${OWN_CONTACT};expires=600`]);
  });

  test('removes its own Contact of another transport if the current one is listed beside it', () => {
    const former = '<sip:account@203.0.113.1:5060;transport=tcp>';
    accept([`${former};expires=500`, `${OWN_CONTACT};expires=60`]);
    expect(last().list(H.Contact)).toEqual([`${former};expires=0`]);
  });

  test.each([[[]], [[`${OWN_CONTACT};expires=0`]]])(
    'registers again, and removes nothing any more, if a removal leaves the Contacts %j',
    async (left) => {
      const both = [`${FORMER_POD};expires=500`, `${OWN_CONTACT};expires=60`];
      pod.pod.inbox.deliver('b', { kind: 'addresses', addresses: ['203.0.113.2:5060'], others: [] });
      accept(both);
      accept(left);
      expect(report()).toMatchObject([{ registered: true, why: '' }]);
      expect(last().list(H.Contact)).toEqual([`${OWN_CONTACT};expires=600`]);
      accept(both);
      expect([await gauge(), registers().length]).toEqual([1, 3]);
    },
  );

  test.each([[[`${OWN_CONTACT};expires=0`]], [['<sip:account@192.0.2.99>;expires=600']]])(
    'is not registered by a 200 with the Contacts %j, and tries again',
    async (listed) => {
      accept(listed);
      expect(report()).toMatchObject([{ registered: false, why: 'it lists no Contact of this pod' }]);
      expect(await gauge()).toBe(0);
      pod.clock.advance(15_100);
      expect(registers(SECOND)).toHaveLength(1);
    },
  );

  test.each([400, 403, 503, 0])('stays registered if a removal gets %i', (status) => {
    pod.pod.inbox.deliver('b', { kind: 'addresses', addresses: ['203.0.113.2:5060'], others: [] });
    accept([`${FORMER_POD};expires=500`, `${OWN_CONTACT};expires=600`]);
    if (status > 0) answer(status);
    pod.clock.advance(MINUTE_MS);
    expect(report()).toMatchObject([{ registered: true, why: '' }]);
    expect(pod.pod.gateways.registered.podFor('carrier')).toBe(pod.pod.mesh.pod);
    expect([registers().length, registers(SECOND).length]).toEqual([2, 0]);
  });

  describe('at a registrar that allows one binding', () => {
    const [OWN, REMOVAL] = [[`${OWN_CONTACT};expires=600`], [`${FORMER_POD};expires=0`]];
    beforeEach(() => {
      pod.pod.inbox.deliver('b', { kind: 'addresses', addresses: ['203.0.113.2:5060'], others: [] });
    });

    test.each([403, 503])(
      'removes the Contact of the former pod after a %i, and registers at once',
      (status) => {
        answer(status);
        accept([`${FORMER_POD};expires=500`]);
        accept([]);
        accept();
        expect(contactsSent()).toEqual([OWN, [], REMOVAL, OWN]);
        expect(report()).toMatchObject([{ registered: true, why: '' }]);
      },
    );

    test('does the same after a 200 that lists only that Contact', () => {
      accept([`${FORMER_POD};expires=500`]);
      accept([]);
      expect(contactsSent()).toEqual([OWN, REMOVAL, OWN]);
    });

    test('leaves a Contact of another device, and reports the refusal', () => {
      answer(403);
      accept(['<sip:account@192.0.2.99>;expires=500']);
      expect(contactsSent()).toEqual([OWN, []]);
      expect(report()).toMatchObject([{ registered: false, why: 'it answers 403 Forbidden' }]);
    });

    test('backs off if it is refused after the removal, too', () => {
      answer(403);
      accept([`${FORMER_POD};expires=500`]);
      accept([`${FORMER_POD};expires=500`]);
      answer(403);
      expect(contactsSent()).toEqual([OWN, [], REMOVAL, OWN]);
      expect(report()).toMatchObject([{ registered: false, why: 'it answers 403 Forbidden' }]);
    });

    test('does not repeat a refused question with the next attempt', () => {
      refuse(403);
      pod.clock.advance(15_100);
      answer(403, [], SECOND);
      expect(registers(SECOND)).toHaveLength(1);
    });
  });

  test('is registered by a registrar that lists no Contacts at all', async () => {
    answer(200, [[H.Expires, '600']]);
    expect(await gauge()).toBe(1);
  });

  test('is registered if the registrar lists the address of a NAT that it has named in Via', () => {
    const headers: HeaderLine[] = [[H.Contact, '<sip:account@192.0.2.50:1035>;expires=60']];
    const response = buildResponse(last(), 200, { headers, toTag: 'r' });
    pod.receive(response.replace(';rport', ';rport=1035;received=192.0.2.50'), { ...CALLER, address: FIRST });
    expect(report()).toMatchObject([{ registered: true }]);
  });

  test('shows no credentials twice when it has to ask for a longer time', () => {
    answer(401, [[H.WWWAuthenticate, 'Digest realm="carrier", nonce="n", qop="auth"']]);
    answer(423, [[H.MinExpires, '3600']]);
    answer(401, [[H.WWWAuthenticate, 'Digest realm="carrier", nonce="m", qop="auth"']]);
    expect(registers().map((each) => each.has(H.Authorization))).toEqual([false, true, false, true]);
  });

  test('leaves the Contact of a phone with the same account', () => {
    accept([`${OWN_CONTACT};expires=60`, `<sip:account@203.0.113.1:5060;rh=${pod.newToken()}c>;expires=60`]);
    expect(registers()).toHaveLength(1);
  });

  test('leaves the registration to the next owner, and only asks for the bindings meanwhile', () => {
    accept();
    pod.mesh.owners.set(SHARD, 'b');
    pod.events.dispatch({ kind: 'lost', shard: SHARD, epoch: 10, owner: { pod: 'b', epoch: 10, boot: 'x' } });
    expect(report()).toMatchObject([{ registered: true, handover: 'Pending' }]);
    pod.clock.advance(10 * MINUTE_MS);
    expect(registers().map((each) => each.has(H.Contact))).toEqual([true, false]);
    expect(report()).toEqual([]);
  });

  test('sends nothing while it has no lease', () => {
    accept();
    pod.mesh.hasLease = false;
    pod.clock.advance(MINUTE_MS);
    expect(registers()).toHaveLength(1);
    pod.mesh.hasLease = true;
    pod.clock.advance(1_000);
    expect(registers()).toHaveLength(2);
  });
});

test('a pod waits for a slow registrar if there is no other', () => {
  pod = new TestPod(proxyConfig({ targets: [{ name: 'pbx', addresses: [FIRST], register: REGISTER }] }));
  start();
  pod.clock.advance(30_000);
  accept();
  expect([registers().length, report()]).toMatchObject([1, [{ registered: true }]]);
});

test('a pod registers as soon as it has taken over the shard', () => {
  pod.mesh.lose(SHARD, 'b');
  start();
  expect(registers()).toHaveLength(0);
  pod.mesh.owners.set(SHARD, 'a');
  pod.events.dispatch(takenOver([]));
  expect(registers()).toHaveLength(1);
});
