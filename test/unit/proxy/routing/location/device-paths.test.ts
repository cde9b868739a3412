import { beforeEach, describe, expect, test } from '@jest/globals';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { callersRequest, endpointsRequest } from '../../test-pod.ts';
import { CONTACT, FROM_REGISTRAR, newPhonePod, PHONE, type PhonePod } from './phone-pod.ts';

const INSTANCE = ';+sip.instance="<urn:uuid:00000000-0000-4000-8000-00000000000A>"';

let pod: PhonePod;

beforeEach(() => {
  pod = newPhonePod();
});

function connect(port, transport = 'TCP') {
  pod.connections.add(`${PHONE.address}:${port}`);
  return { ...PHONE, transport, port };
}

function portsOf(method) {
  return pod.sent
    .filter(({ flow, text }) => flow.address === PHONE.address && text.startsWith(method))
    .map(({ flow }) => flow.port);
}

describe.each([
  ['with', INSTANCE],
  ['without', ''],
])('a phone %s an instance that has used a second connection in its call', (_has, instance) => {
  const contact = `<${CONTACT}>${instance}`;
  let call;

  beforeEach(() => {
    pod.refusing.add(`${PHONE.address}:5062`);
    pod.call(pod.registered(connect(40_000, 'TLS'), { contact }));
    const invite = pod.lastTo(PHONE.address, 'INVITE');
    pod.receive(
      buildResponse(invite, 200, { toTag: 'p', headers: [['Contact', contact]] }),
      connect(40_000, 'TLS'),
    );
    [call] = pod.pod.calls.values();
    pod.receive(callersRequest(call, 'ACK', 1), FROM_REGISTRAR);
    pod.receive(endpointsRequest(call, 1, 'OPTIONS', 1), connect(40_001, 'TLS'));
    pod.connections.delete(`${PHONE.address}:40001`);
  });

  function hangUp() {
    pod.receive(callersRequest(call, 'BYE', 2), FROM_REGISTRAR);
    pod.clock.advance(3_000);
  }

  test('gets the BYE over the connection of its registration', () => {
    hangUp();
    expect(portsOf('BYE')).toEqual([40_000]);
  });

  test('gets the BYE when it has lost both connections, and registers again', () => {
    pod.connections.clear();
    hangUp();
    pod.registered(connect(40_002, 'TLS'), { contact });
    pod.clock.advance(3_000);
    expect(portsOf('BYE')).toEqual([40_002]);
  });

  test.each([
    ['another account at its address', 'TLS', { contact, account: 'bob@example.com' }],
    ['another device of its account', 'TLS', { contact: '<sip:alice@192.168.1.6>', callId: 'other' }],
    ['its own connection without TLS', 'TCP', { contact }],
  ])('is not taken for %s', (_case, transport, registration) => {
    pod.connections.clear();
    pod.refusing.add(`${PHONE.address}:40000`);
    for (const port of [40_002, 40_003]) pod.registered(connect(port, transport), registration);
    hangUp();
    expect(portsOf('BYE')).toEqual([]);
  });
});

describe('a PBX whose connection has ended', () => {
  function callAfterLoss(host) {
    const path = pod.registered(connect(40_000), { contact: `<sip:alice@${host}:5080;transport=tcp>` });
    pod.connections.clear();
    pod.call(path);
    pod.clock.advance(200);
  }

  test('gets new calls at its Contact', () => {
    callAfterLoss(PHONE.address);
    pod.receive(buildResponse(pod.lastTo(PHONE.address, 'OPTIONS'), 200, { toTag: 'p' }), connect(5080));
    pod.clock.advance(200);
    expect(portsOf('INVITE')).toEqual([5080]);
  });

  test('cannot have another host called', () => {
    callAfterLoss('198.51.100.66');
    pod.clock.advance(11_000);
    expect([pod.sentTo('198.51.100.66'), portsOf('OPTIONS'), pod.finals()]).toEqual([[], [], [480]]);
  });
});

describe('a phone over UDP whose REGISTER shows no NAT', () => {
  const flow = { ...PHONE, address: '192.168.1.5', port: 5062 };
  const answer = (ping) => pod.receive(buildResponse(ping, 200, { toTag: 'p' }), flow);

  beforeEach(() => {
    pod.mesh.setAlive('b');
    pod.registered(flow);
    pod.clock.advance(2_200);
  });

  test('gets no keep-alives once another pod has reached it', () => {
    answer(pod.emitted('OPTIONS')[0].request);
    pod.registered(flow);
    pod.clock.advance(50_000);
    expect([pod.sentTo(flow.address, 'OPTIONS'), pod.emitted('OPTIONS').length]).toEqual([[], 1]);
  });

  test('counts as behind NAT if it answers only along its flow, also after its next REGISTER', () => {
    pod.clock.advance(1_200);
    answer(pod.lastTo(flow.address, 'OPTIONS'));
    expect(pod.mesh.sent.map(({ message }) => message.kind)).toContain('openNat');
    pod.registered(flow);
    expect(pod.bindings()).toMatchObject([{ isBehindNat: true }]);
  });
});
