import { beforeEach, describe, expect, test } from '@jest/globals';
import { encodePodMessage, type PodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import {
  ALICE,
  BOB,
  CALLER,
  callersRequest,
  endpointsRequest,
  requestText,
  TestPod,
} from '../../test-pod.ts';

/** The caller's connection, to one pod or another. */
const CONNECTION: Flow = { ...CALLER, transport: 'TCP', address: ALICE, port: 40_000 };
const BOBS: Flow = { ...CALLER, listener: 'trunk', address: BOB };

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
});

function receive(message: PodMessage): void {
  pod.events.dispatch({ kind: 'payload', from: 'b', bytes: encodePodMessage(message) });
}

/** What was sent to the other pod, of one kind. */
function toOtherPod<K extends PodMessage['kind']>(kind: K): (PodMessage & { kind: K })[] {
  const messages = pod.mesh.sent.map(({ message }) => message);
  return messages.filter((message): message is PodMessage & { kind: K } => message.kind === kind);
}

describe('the owner of a call whose caller has connected to another pod', () => {
  beforeEach(() => {
    const call = pod.addCall();
    call.record.legs[0].transport = 'TCP';
    receive({ kind: 'handle', flow: CONNECTION, text: callersRequest(call, 'INFO', 200) });
    pod.answer(pod.sentTo(BOB, 'INFO')[0], 200);
    pod.receive(endpointsRequest(call, 1, 'INFO', 300), BOBS);
  });

  test('sends the requests of the callee over the connection of that pod, and gets the response', () => {
    const request = toOtherPod('emit').at(-1);
    expect(request).toMatchObject({ flow: CONNECTION, text: expect.stringMatching(/^INFO sip:alice@/) });
    const response = request?.text.replace(/^.*/, 'SIP/2.0 200 OK') ?? '';
    receive({ kind: 'handle', flow: CONNECTION, text: response });
    expect(pod.sentTo(BOB, 'SIP/2.0 200')).toHaveLength(1);
  });

  test('tries the Contact of the caller if that connection has ended', () => {
    const branch = /branch=([^;]+)/.exec(toOtherPod('emit').at(-1)?.text ?? '')?.[1] ?? '';
    expect(pod.sentTo(ALICE, 'INFO')).toEqual([]);
    receive({ kind: 'unsent', key: `${branch}\nINFO` });
    expect(pod.sentTo(ALICE, 'INFO')).toHaveLength(1);
  });
});

describe('a pod to which an endpoint has connected', () => {
  const request = requestText('INFO', 'sip:alice@192.0.2.10', { toTag: '2' });
  const response = request.replace(/^.*/, 'SIP/2.0 200 OK');

  test('sends the requests of the owner of its call, and passes the responses back', () => {
    pod.connections.add(`${ALICE}:40000`);
    receive({ kind: 'emit', flow: CONNECTION, text: request });
    expect(pod.sent).toEqual([{ flow: CONNECTION, text: request }]);
    pod.receive(response, CONNECTION);
    expect(toOtherPod('handle')).toMatchObject([{ text: response }]);
  });

  test('tells the owner if the connection has ended', () => {
    receive({ kind: 'emit', flow: CONNECTION, text: request });
    expect(pod.sent).toEqual([]);
    expect(toOtherPod('unsent')).toEqual([{ kind: 'unsent', key: 'z9hG4bKINFO\nINFO' }]);
  });

  test('tells the owner as soon as the endpoint has opened the connection again from the same port', () => {
    receive({ kind: 'emit', flow: CONNECTION, text: request });
    pod.clock.advance(2_000);
    expect(toOtherPod('connected')).toEqual([]);
    pod.connections.add(`${ALICE}:40000`);
    pod.clock.advance(2_100);
    expect(toOtherPod('connected')).toEqual([{ kind: 'connected', flow: CONNECTION }]);
  });

  test('passes on no response that no pod waits for', async () => {
    pod.connections.add(`${ALICE}:40000`);
    receive({ kind: 'emit', flow: CONNECTION, text: request });
    pod.receive(response.replace('z9hG4bK', 'z9hG4bKother'), CONNECTION);
    pod.clock.advance(240_000);
    receive({ kind: 'emit', flow: CONNECTION, text: request.replace('z9hG4bK', 'z9hG4bKnext') });
    pod.receive(response, CONNECTION);
    expect(toOtherPod('handle')).toEqual([]);
    expect(await pod.metric('rehome_drops_total{reason="stray_response"}')).toBe(2);
  });
});
