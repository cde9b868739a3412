import { beforeEach, describe, expect, test } from '@jest/globals';
import type { PodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { buildResponse, uriOf, H, type SipMessage } from '../../../../../src/sip/index.ts';
import { CONTACT, newPhonePod, PHONE, REGISTRAR, type PhonePod } from './phone-pod.ts';

let pod: PhonePod;

beforeEach(() => {
  pod = newPhonePod();
});

/** Registers for ten minutes, and returns the Path. */
function register(flow: Flow = PHONE, contact = `<${CONTACT}>`): string {
  pod.register(flow, { contact });
  pod.registrarAnswers(200, contact);
  return uriOf(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Path) ?? '');
}

function pings(): SipMessage[] {
  return pod.sentTo(PHONE.address, 'OPTIONS ');
}

function answer(ping: SipMessage | undefined = pings().at(-1)): void {
  if (!ping) throw new Error('no keep-alive');
  pod.receive(buildResponse(ping, 405, { toTag: 'p' }), PHONE);
}

test.each([
  [{}, 3],
  [{ keepAlive: '10s' }, 6],
  [{ keepAlive: 0 }, 0],
])('with %j, a phone behind NAT gets %d OPTIONS in a minute', (settings, count) => {
  pod = newPhonePod(settings);
  register();
  pod.clock.advance(60_000);
  expect(pings().map(({ requestUri }) => requestUri)).toEqual(new Array(count).fill(CONTACT));
});

test.each<[string, Flow]>([
  ['is where it says', { ...PHONE, address: '192.168.1.5', port: 5062 }],
  ['has a connection', { ...PHONE, transport: 'TCP' }],
])('a phone that %s gets none', (_what, flow) => {
  register(flow);
  pod.clock.advance(60_000);
  expect(pod.sentTo(flow.address, 'OPTIONS ')).toEqual([]);
});

test('a phone whose Via alone shows its NAT gets them until it unregisters', () => {
  const contact = `<sip:alice@${PHONE.address}:${String(PHONE.port)}>`;
  register(PHONE, contact);
  pod.clock.advance(3_000);
  pod.registered(PHONE, { contact, expires: 0 });
  pod.clock.advance(60_000);
  expect(pings()).toHaveLength(1);
});

test('phones that are due at once get them at a limited pace', () => {
  register();
  const [binding] = pod.bindings();
  for (let at = 1; at < 400; at++) pod.pod.registrations.save({ ...binding, id: String(at) });
  pod.clock.advance(2_200);
  expect(pings().length).toBeLessThanOrEqual(300);
  pod.clock.advance(1_000);
  expect(pings()).toHaveLength(400);
});

describe('a phone that has missed two keep-alives', () => {
  let path: string;

  beforeEach(() => {
    path = register();
    pod.clock.advance(2_500);
  });

  test('counts as gone, and its caller gets 480 at once', async () => {
    answer();
    pod.clock.advance(45_000);
    pod.call(path);
    expect(pod.finals()).toEqual([480]);
    expect(await pod.metric('rehome_registrations_silent')).toBe(1);
  });

  test.each([answer, register])('is called again when it is back (%p)', async (comeBack) => {
    answer();
    pod.clock.advance(61_000);
    comeBack();
    pod.call(path);
    expect(pod.sentTo(PHONE.address, 'INVITE ')).toHaveLength(1);
    expect(await pod.metric('rehome_registrations_silent')).toBe(0);
  });

  test('is called if it has never answered one', () => {
    pod.clock.advance(90_000);
    pod.call(path);
    expect(pod.sentTo(PHONE.address, 'INVITE ')).toHaveLength(1);
  });
});

test('a keep-alive has no transaction, and is retransmitted until it is answered', () => {
  const sent = (): number => pod.sent.filter(({ text }) => text.startsWith('OPTIONS ')).length;
  register();
  pod.clock.advance(33_000);
  expect([pings().length, sent()]).toEqual([2, 8]);
  pod.clock.advance(10_000);
  expect(pod.pod.transactions.count).toBe(0);
  answer();
  pod.clock.advance(10_000);
  expect([pings().length, sent()]).toEqual([3, 10]);
});

/** Pod b announces itself. */
function announce(): void {
  const vias = [{ listener: 'public', sentBy: '203.0.113.2:5062' }];
  const clock = pod.runtime.clock.read();
  pod.pod.inbox.deliver('b', { kind: 'addresses', addresses: [], others: [], clock, vias });
}

function told(...kinds: string[]): PodMessage[] {
  return pod.mesh.sent.map(({ message }) => message).filter(({ kind }) => kinds.includes(kind));
}

describe('the NAT is opened for a spare pod', () => {
  beforeEach(() => {
    pod.mesh.setAlive('b');
  });

  test('by a request that names it in Via and maddr, and whose response any pod drops in silence', async () => {
    announce();
    register();
    pod.clock.advance(2_200);
    answer();
    pod.clock.advance(100);
    expect(pings().at(-1)?.via).toMatchObject({ host: '203.0.113.2', port: 5062, maddr: '203.0.113.2' });
    answer();
    expect(told('openNat', 'handle')).toEqual([]);
    expect(await pod.metric('rehome_drops_total{reason="stray_response"}')).toBe(0);
  });

  test('by that pod, if the keep-alive had to be retransmitted', () => {
    announce();
    register();
    pod.clock.advance(2_800);
    answer();
    pod.clock.advance(100);
    expect(told('openNat')).toEqual([{ kind: 'openNat', contact: CONTACT, flow: { ...PHONE, via: 'a' } }]);
  });

  test('which has the flow of an idle phone after the death of its pod', () => {
    register({ ...PHONE, via: 'b' });
    pod.mesh.setAlive('b', false);
    pod.clock.advance(2_200);
    answer();
    expect(pod.bindings()).toMatchObject([{ pod: 'a' }]);
  });
});

describe('the owner of a binding whose flow another pod has', () => {
  beforeEach(() => {
    pod.mesh.setAlive('b');
    register({ ...PHONE, via: 'b' });
  });

  test('asks that pod once, and again only when it has dropped the flow', () => {
    pod.clock.advance(60_000);
    register({ ...PHONE, via: 'b' });
    pod.clock.advance(10_000);
    expect([told('keepFlow').length, pod.emitted('OPTIONS'), pings()]).toEqual([1, [], []]);
    pod.pod.inbox.deliver('b', { kind: 'flowState', id: pod.bindings()[0].id, state: 'dropped' });
    pod.clock.advance(2_200);
    expect(told('keepFlow')).toHaveLength(2);
  });
});
