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

describe.each(['TCP', 'UDP'])('a caller over %s with a number in From', (transport) => {
  const former = { ...PHONE, transport };
  const next = { ...former, port: 41_000 };
  let pod;

  beforeEach(() => {
    pod = newPhonePod();
    if (transport === 'TCP') pod.connections.add(`${former.address}:${former.port}`);
    pod.registered(former);
  });

  /** Calls, and returns how many answers arrive over the next flow of the registered phone. */
  function answersAfterCall(contact = CONTACT, registerAgain = () => pod.registered(next)) {
    const invite = requestText('INVITE', `sip:bob@${REGISTRAR}`)
      .replace('sip:a@b', 'sip:5550100@example.com')
      .replace('sip:a@192.0.2.1', contact)
      .replace(';branch', ';rport;branch');
    pod.receive(invite, former);
    registerAgain();
    pod.clock.advance(300);
    pod.answer(pod.lastTo(REGISTRAR, 'INVITE'), 200);
    const onNext = pod.sent.filter(({ flow }) => flow.port === next.port).map(({ text }) => message(text));
    return onNext.filter(({ method, status }) => method === 'INVITE' && status === 200).length;
  }

  test('gets the answer where it has registered again', () => {
    expect(answersAfterCall()).toBe(1);
  });

  test('gets the answer if another line of the phone registers again after its own', () => {
    const line = { account: 'line2@example.com', callId: 'line2', contact: '<sip:line2@192.168.1.5:5062>' };
    pod.registered(former, line);
    pod.registered(former);
    expect(answersAfterCall(CONTACT, () => [pod.registered(next), pod.registered(next, line)])).toBe(1);
  });

  test('is not taken for the phone whose port its NAT has given it', () => {
    pod.pod.connections.connectionTo = (flow) => (flow.transport === 'TCP' ? pod : undefined);
    expect(answersAfterCall('sip:carol@192.168.1.6:5062')).toBe(0);
  });
});

test('a forged REGISTER from the address of a phone over UDP does not tie its calls to another account', () => {
  const pod = newPhonePod();
  const mallory = { account: 'mallory@example.com', callId: 'm' };
  pod.registered(PHONE);
  pod.registered(PHONE, mallory);
  pod.receive(
    requestText('INVITE', `sip:bob@${REGISTRAR}`)
      .replace('sip:a@192.0.2.1', CONTACT)
      .replace(';branch', ';rport$&'),
    PHONE,
  );
  pod.registered({ ...PHONE, address: '198.51.100.66' }, mallory);
  pod.clock.advance(300);
  pod.answer(pod.lastTo(REGISTRAR, 'INVITE'), 200);
  expect(pod.sentTo('198.51.100.66').map(({ method }) => method)).toEqual(['REGISTER']);
});
