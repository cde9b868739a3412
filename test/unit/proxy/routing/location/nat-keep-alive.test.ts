import { beforeEach, describe, expect, test } from '@jest/globals';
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

describe('the NAT is opened for a spare pod', () => {
  beforeEach(() => {
    pod.mesh.setAlive('b');
  });

  test('by a request that names this one in maddr, and leaves through the pod with the flow', () => {
    register({ ...PHONE, via: 'b' });
    pod.clock.advance(2_200);
    answer(pod.emitted('OPTIONS')[0]?.request);
    const sent = pod.emitted('OPTIONS').map(({ flow, request }) => [flow, request.via?.maddr]);
    expect(sent).toEqual([
      [PHONE, ''],
      [PHONE, '203.0.113.1'],
    ]);
  });

  test('by that pod, if this one has the flow', () => {
    register();
    pod.clock.advance(2_200);
    answer();
    const message = { kind: 'openNat', contact: CONTACT, flow: { ...PHONE, via: 'a' } };
    expect(pod.mesh.sent.at(-1)).toEqual({ pod: 'b', message });
  });

  test('which has the flow of an idle phone after the death of its pod', () => {
    register({ ...PHONE, via: 'b' });
    pod.mesh.setAlive('b', false);
    pod.clock.advance(2_200);
    answer();
    expect(pod.bindings()).toMatchObject([{ pod: 'a' }]);
  });
});
