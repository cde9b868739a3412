import { beforeEach, expect, test } from '@jest/globals';
import { encodePodMessage, type PodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import { MAX_BYTES, MAX_PER_SECOND } from '../../../../../src/proxy/b2bua/dispatch/misrouted-responses.ts';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const OTHER_POD = '203.0.113.2';
const THIS_POD = '203.0.113.1';
const STRAYS = 'rehome_drops_total{reason="stray_response"}';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  pod.mesh.setAlive('c');
  receive({ kind: 'addresses', addresses: [`${OTHER_POD}:5060`], others: [] });
});

function receive(message: PodMessage, from = 'b'): void {
  pod.events.dispatch({ kind: 'payload', from, bytes: encodePodMessage(message) });
}

/** A response to a request that was sent by `sentBy`. */
function responseTo(sentBy: string): string {
  return requestText('INFO', 'sip:a@192.0.2.1', { toTag: '2' })
    .replace(/^.*/, 'SIP/2.0 200 OK')
    .replace('UDP 192.0.2.1', `UDP ${sentBy}`);
}

function forwarded(): typeof pod.mesh.sent {
  return pod.mesh.sent.filter(({ message }) => message.kind === 'handle');
}

test.each([OTHER_POD, `${OTHER_POD}:5060`])(
  'a response to a request of %s is forwarded to that pod, and counted',
  async (sentBy) => {
    pod.receive(responseTo(sentBy));
    expect(forwarded()).toEqual([
      { pod: 'b', message: { kind: 'handle', flow: CALLER, text: responseTo(sentBy) } },
    ]);
    expect(await pod.metric('rehome_forwarded_messages_total')).toBe(1);
  },
);

test('the pod that sent the request relays the forwarded response', () => {
  pod.receive(callersRequest(pod.addCall(), 'INFO', 200));
  for (const request of pod.sentTo(BOB, 'INFO'))
    receive({ kind: 'handle', flow: CALLER, text: buildResponse(request, 200) });
  expect(pod.lines).toContain('SIP/2.0 200 OK');
});

test('a response goes to the pod that announced the address last, not to one that only knows of it', () => {
  receive({ kind: 'addresses', addresses: [], others: [{ address: `${OTHER_POD}:5060`, ageMs: 0 }] }, 'c');
  pod.receive(responseTo(OTHER_POD));
  receive({ kind: 'addresses', addresses: [`${OTHER_POD}:5060`], others: [] }, 'c');
  pod.clock.advance(15_000);
  pod.receive(responseTo(OTHER_POD));
  expect(forwarded().map((sent) => sent.pod)).toEqual(['b', 'c']);
});

test('a response that has come over a connection is forwarded, too', () => {
  pod.receive(responseTo(OTHER_POD), { ...CALLER, transport: 'TCP' });
  expect(forwarded().map((sent) => sent.pod)).toEqual(['b']);
});

test.each([THIS_POD, OTHER_POD])('a response goes to all pods if several advertise %s', (address) => {
  receive({ kind: 'addresses', addresses: [`${address}:5060`], others: [] }, 'c');
  pod.receive(responseTo(address));
  expect(forwarded().map((sent) => sent.pod)).toEqual(['b', 'c']);
});

test('the response to the CANCEL that a former process has written goes to all pods', () => {
  pod.receive(responseTo(THIS_POD).replace(' INFO', ' CANCEL'));
  expect(forwarded().map((sent) => sent.pod)).toEqual(['b', 'c']);
});

test('a response is dropped if it names no other pod or is too long', async () => {
  pod.receive(responseTo(THIS_POD));
  pod.receive(responseTo(`${OTHER_POD}:5070`));
  pod.receive(responseTo(OTHER_POD).replace('Contact:', `X-Padding: ${'x'.repeat(MAX_BYTES)}\r\nContact:`));
  expect(forwarded()).toEqual([]);
  expect(await pod.metric(STRAYS)).toBe(3);
});

test('a response is forwarded only once', async () => {
  receive({ kind: 'handle', flow: CALLER, text: responseTo(OTHER_POD) }, 'c');
  expect(forwarded()).toEqual([]);
  expect(await pod.metric(STRAYS)).toBe(1);
});

test('a flood of one source is limited, and leaves room for others', async () => {
  const { source, total } = MAX_PER_SECOND;
  for (let count = 0; count < total; count++) pod.receive(responseTo(OTHER_POD));
  expect(forwarded()).toHaveLength(source);
  expect(await pod.metric(STRAYS)).toBe(total - source);
  pod.receive(responseTo(OTHER_POD), { ...CALLER, address: BOB });
  pod.clock.advance(1_000);
  pod.receive(responseTo(OTHER_POD));
  expect(forwarded()).toHaveLength(source + 2);
});

test('a target has a higher limit, and leaves that of strangers alone', () => {
  for (let count = 0; count < MAX_PER_SECOND.named + 10; count++)
    pod.receive(responseTo(OTHER_POD), { ...CALLER, address: '10.0.0.9' });
  pod.receive(responseTo(OTHER_POD));
  expect(forwarded()).toHaveLength(MAX_PER_SECOND.named + 1);
});

test('a flood of many sources is limited', () => {
  for (let count = 0; count < 2 * MAX_PER_SECOND.total; count++)
    pod.receive(responseTo(OTHER_POD), { ...CALLER, address: `198.51.100.${String(count % 200)}` });
  expect(forwarded()).toHaveLength(MAX_PER_SECOND.total);
});

test('the address of a pod is forgotten a minute after that pod last announced it', () => {
  pod.clock.advance(60_000);
  receive({ kind: 'addresses', addresses: [], others: [] }, 'c');
  pod.receive(responseTo(OTHER_POD));
  expect(forwarded()).toEqual([]);
});
