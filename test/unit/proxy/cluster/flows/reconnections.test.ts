import { beforeEach, expect, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import {
  CONTACT,
  FROM_REGISTRAR,
  newPhonePod,
  PHONE,
  type PhonePod,
} from '../../routing/location/phone-pod.ts';
import { endpointsRequest } from '../../test-pod.ts';

const FIRST: Flow = { ...PHONE, transport: 'TCP' };
/** The next connection of the phone, to another pod. */
const NEXT: Flow = { ...FIRST, port: 40_001, via: 'b' };

let pod: PhonePod;
let call: Call;

/** A phone has registered over TCP, and talks. */
beforeEach(() => {
  pod = newPhonePod();
  pod.mesh.setAlive('b');
  call = pod.callThenDisconnect(FIRST);
});

/** The flows of the requests that the other pod has to send. */
function byOtherPod(): Flow[] {
  return pod.mesh.sent.flatMap(({ message }) =>
    message.kind === 'emit' && message.text.startsWith('INFO') ? [message.flow] : [],
  );
}

function sendInfo(): void {
  pod.receive(endpointsRequest(call, 0, 'INFO', 200), FROM_REGISTRAR);
}

test('a phone gets the requests of its call over the connection on which it has registered again', () => {
  pod.registered(NEXT);
  sendInfo();
  expect(byOtherPod()).toMatchObject([{ address: NEXT.address, port: NEXT.port }]);
  const told = pod.mesh.sent.filter(({ message }) => message.kind === 'reconnected');
  expect(told).toMatchObject([{ pod: 'b', message: { from: { ...FIRST, via: 'a' }, to: NEXT } }]);
});

test('a phone without an instance is known by the Call-ID of its REGISTER', () => {
  pod.connections.add(`${FIRST.address}:${String(FIRST.port)}`);
  pod.registered(NEXT, { contact: '<sip:alice@192.168.1.5:49152>' });
  sendInfo();
  expect(byOtherPod()).toHaveLength(1);
});

test.each([
  ['a phone of the same account whose Contact is the same behind another NAT', 200, { callId: 'y' }],
  ['another instance', 200, { callId: 'y', contact: `<${CONTACT}>;+sip.instance="<urn:uuid:2>"` }],
  ['whom the registrar does not accept', 403, {}],
])('%s gets none of them', (_who, status, registration) => {
  pod.register(NEXT, registration);
  pod.registrarAnswers(status);
  sendInfo();
  expect(byOtherPod()).toEqual([]);
});

test.each(['*', `<${CONTACT}>`])('a phone may unregister %s before it registers again', (contact) => {
  pod.register(NEXT, { contact, expires: 0 });
  pod.registrarAnswers(200);
  expect(pod.bindings()).toEqual([]);
  pod.registered(NEXT, { contact: '<sip:alice@192.168.1.5:49152>' });
  sendInfo();
  expect(byOtherPod()).toMatchObject([{ port: NEXT.port }]);
});

test('a phone that connects twice gets the requests of its call over its last connection', () => {
  const last = { ...NEXT, port: 40_002 };
  pod.registered(NEXT, { contact: '<sip:alice@192.168.1.5:49152>' });
  pod.registered(last, { contact: '<sip:alice@192.168.1.5:49153>' });
  sendInfo();
  expect(byOtherPod()).toMatchObject([{ port: last.port }]);
});

test('the next owner of a call learns the connection of its phone from the record', () => {
  pod.pod.timers.start();
  const { version } = call.record;
  pod.registered(NEXT);
  pod.clock.advance(2_000);
  expect(call.record).toMatchObject({ version: version + 1, legs: [{}, { connectedTo: 'b' }] });
  expect(pod.mesh.records.at(-1)).toBe(`put ${call.record.id}`);
});

test('a phone that returns to its first connection gets the requests of its call there', () => {
  pod.registered(NEXT);
  pod.connections.add(`${FIRST.address}:${String(FIRST.port)}`);
  pod.registered(FIRST);
  sendInfo();
  expect(byOtherPod()).toEqual([]);
  expect(pod.sentTo(FIRST.address, 'INFO')).toHaveLength(1);
});

test('a phone over UDP whose NAT has given it another port gets the requests of its call there', () => {
  const byUdp = newPhonePod();
  byUdp.call(byUdp.registered(PHONE));
  byUdp.answer(byUdp.lastTo(PHONE.address, 'INVITE'), 200);
  const [talking] = [...byUdp.pod.calls.values()];
  if (!talking) throw new Error('no call');
  byUdp.registered({ ...PHONE, port: 40_001 });
  byUdp.receive(endpointsRequest(talking, 0, 'INFO', 200), FROM_REGISTRAR);
  expect(byUdp.sent.at(-1)).toMatchObject({ flow: { address: PHONE.address, port: 40_001 } });
});
