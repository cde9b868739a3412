import { beforeEach, describe, expect, test } from '@jest/globals';
import { CONTACT, newPhonePod, PHONE, REGISTRAR } from '../../routing/location/phone-pod.ts';
import { endpointsRequest, message, requestText } from '../../test-pod.ts';

describe.each(['TCP', 'UDP'])('a phone over %s that loses its flow while it calls', (transport) => {
  const former = { ...PHONE, transport };
  const next = { ...former, port: 41_000 };
  let pod;

  const calleeSays = (status) => pod.answer(pod.lastTo(REGISTRAR, 'INVITE'), status);
  const phoneSends = (method, cseq) =>
    pod.receive(endpointsRequest([...pod.pod.calls.values()][0], 0, method, cseq), former);

  function registerAgain(flow = next, registration = {}) {
    pod.registered(flow, registration);
    pod.clock.advance(300);
  }

  function statusesOnNewFlow(sent = pod.sent) {
    const messages = sent
      .filter(({ flow, text }) => text && flow.port === next.port)
      .map(({ text }) => message(text));
    return messages
      .filter(({ isRequest, method }) => !isRequest && method === 'INVITE')
      .map(({ status }) => status);
  }

  beforeEach(() => {
    pod = newPhonePod();
    pod.registered(former);
    const invite = requestText('INVITE', `sip:bob@${REGISTRAR}`)
      .replace('sip:a@b', 'sip:alice@example.com')
      .replace('sip:a@192.0.2.1', CONTACT)
      .replace(';branch', ';rport;branch');
    pod.receive(invite, former);
    calleeSays(180);
    pod.clock.advance(1_000);
  });

  test.each([200, 486])('gets a %i that comes after it has registered again', (status) => {
    registerAgain();
    calleeSays(status);
    expect(statusesOnNewFlow()).toEqual([180, status]);
  });

  test.each([200, 486])('gets the %i that it has missed', (status) => {
    calleeSays(status);
    pod.clock.advance(2_000);
    registerAgain();
    expect(statusesOnNewFlow()).toEqual([status]);
  });

  test('gets the answer through the pod that has its new flow', () => {
    pod.mesh.setAlive('b');
    registerAgain({ ...next, via: 'b' });
    calleeSays(200);
    expect(statusesOnNewFlow(pod.mesh.sent.map((each) => each.message))).toEqual([180, 200]);
  });

  test('gets the answer to its re-INVITE, but none that it has acknowledged', () => {
    calleeSays(200);
    phoneSends('ACK', 1);
    phoneSends('INVITE', 2);
    registerAgain();
    calleeSays(200);
    expect(statusesOnNewFlow()).toEqual([100, 200]);
  });

  test('is not taken for a phone of another account', () => {
    registerAgain(next, { account: 'mallory@example.com' });
    calleeSays(200);
    expect(statusesOnNewFlow()).toEqual([]);
  });
});
