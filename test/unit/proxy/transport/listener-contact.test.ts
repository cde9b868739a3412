import { beforeEach, describe, expect, test } from '@jest/globals';
import { tokenOfUri } from '../../../../src/dialog/addresses/token.ts';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { EPOCH, POD, proxyConfig } from '../fakes.ts';
import { CALLER, callersRequest, requestText, TestPod } from '../test-pod.ts';

const [OUTSIDE, INSIDE] = ['198.51.100.7:5060', '10.96.0.20:5070'];
const PBX = '10.0.0.9';

let pod: TestPod;

function listenersWith(outside: string | undefined, more: object = {}): object[] {
  const both = { transports: ['UDP', 'TCP'], sources: ['any'], ...more };
  return [
    { ...both, name: 'public', bind: '203.0.113.1', contact: outside },
    { ...both, name: 'trunk', bind: '10.0.0.1', contact: INSIDE },
  ];
}

function start(target: object = {}, changes: object = {}): void {
  const targets = [{ name: 'pbx', addresses: [PBX], ...target }];
  pod = new TestPod(proxyConfig({ listeners: listenersWith(OUTSIDE), targets, ...changes }));
}

beforeEach(() => {
  start();
});

/** The Contact of the last message to an address, without its token. */
function contactAt(address: string): string | undefined {
  return pod.sentTo(address).at(-1)?.contact?.uri.split(';rh=')[0];
}

function answeredCall(): Call {
  pod.receive(requestText('INVITE', `sip:bob@${OUTSIDE}`));
  pod.answer(pod.sentTo(PBX)[0], 200);
  const token = tokenOfUri(pod.sentTo(CALLER.address).at(-1)?.contact?.uri ?? '');
  const call = pod.pod.calls.get(token?.id ?? '');
  if (!call) throw new Error('there is no call');
  pod.receive(callersRequest(call, 'ACK', 1));
  return call;
}

/** Re-homes the caller as after a takeover; it refuses each request. Returns the result of its leg. */
function refusedRehome(call: Call): string {
  const [caller] = call.record.legs;
  caller.home = { pod: 'former', epoch: 0 };
  caller.sdpSent = 'v=0\r\n';
  pod.pod.addresses.redirect(call.record);
  pod.pod.rehoming.begin(
    call,
    { pod: POD, epoch: EPOCH, homeSince: EPOCH, inSync: true, isStale: false },
    {},
  );
  pod.clock.advance(100);
  pod.answer(pod.sentTo(CALLER.address, 'INVITE').at(-1), 403);
  return caller.rehomeResult.state;
}

describe('the contact of a listener', () => {
  test('is in the INVITE to a callee, whose Via names the pod', () => {
    pod.receive(requestText('INVITE', 'sip:bob@example.com'));
    expect(contactAt(PBX)).toBe(`sip:a@${INSIDE}`);
    expect(pod.sentTo(PBX)[0]?.via?.host).toBe('10.0.0.1');
  });

  test.each([180, 200])('is in the %d to a caller that is no target', (status) => {
    pod.receive(requestText('INVITE', 'sip:bob@example.com'));
    pod.answer(pod.sentTo(PBX)[0], status);
    expect(contactAt(CALLER.address)).toBe(`sip:bob@${OUTSIDE}`);
  });

  test('is by default not used over TCP, where it would keep an endpoint at a connection to a lost node', () => {
    pod.receive(requestText('INVITE', 'sip:bob@example.com'), { ...CALLER, transport: 'TCP' });
    pod.answer(pod.sentTo(PBX)[0], 200);
    expect(contactAt(CALLER.address)).toBe('sip:bob@203.0.113.1:5060;transport=tcp');
  });

  test('is used over the transports in contactTransports, and no others', () => {
    start({}, { listeners: listenersWith(OUTSIDE, { contactTransports: ['TCP'] }) });
    pod.receive(requestText('INVITE', 'sip:bob@example.com'), { ...CALLER, transport: 'TCP' });
    pod.answer(pod.sentTo(PBX)[0], 200);
    expect(contactAt(CALLER.address)).toBe(`sip:bob@${OUTSIDE};transport=tcp`);
    expect(contactAt(PBX)).toBe('sip:a@10.0.0.1:5060');
    const [{ record }] = pod.pod.calls.values();
    expect(record.legs.map((leg) => leg.listenerContact)).toEqual([OUTSIDE, '']);
  });

  test('is in requests outside dialogs', () => {
    start({}, { routes: [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['MESSAGE'] } }] });
    pod.receive(requestText('MESSAGE', 'sip:bob@example.com'));
    expect(contactAt(PBX)).toBe(`sip:a@${INSIDE}`);
  });

  test.each([
    [undefined, INSIDE],
    ['pods.example:5070', 'pods.example:5070'],
  ])('is the Path of phones unless registrations.address is set: %s', (address, path) => {
    const routes = [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['REGISTER'] } }];
    start({}, { routes, registrations: { address } });
    pod.receive(requestText('REGISTER', 'sip:example.com'));
    expect(pod.sentTo(PBX)[0]?.text).toMatch(new RegExp(`\r\nPath: <sip:[^>]*${path}`));
  });

  test.each([
    [undefined, '10.0.0.1:5060'],
    ['Listener', INSIDE],
  ])('is registered at a carrier only on request: register.contact %s', (contact, address) => {
    start({ register: { address: 'account@carrier.example', via: 'trunk', contact } });
    pod.pod.targetRegistrations.start();
    expect(contactAt(PBX)).toBe(`sip:account@${address}`);
  });

  test('gives way to that of a target', () => {
    start({ contact: 'agents.example:5080' });
    pod.receive(requestText('INVITE', 'sip:bob@example.com'));
    expect(contactAt(PBX)).toBe('sip:a@agents.example:5080');
  });

  test('is not used over TLS if the listener takes none', () => {
    start({ addresses: [`${PBX}:5061;transport=tls`] });
    pod.receive(requestText('INVITE', 'sip:bob@example.com'));
    expect(contactAt(PBX)).toBe('sip:a@10.0.0.1:5060;transport=tls');
  });
});

describe('the contact of a listener counts as an address of the cluster', () => {
  test('in the Request-URI of a new call', () => {
    pod.receive(requestText('INVITE', `sip:bob@${OUTSIDE}`));
    expect(pod.sentTo(PBX)[0]?.requestUri).toBe(`sip:bob@${PBX}:5060`);
  });

  test('in the Contact of a caller, which would lead back', () => {
    pod.receive(requestText('INVITE', 'sip:bob@example.com').replace('a@192.0.2.1>', `a@${OUTSIDE}>`));
    expect(pod.finalStatuses).toEqual(['400']);
  });

  test('at pods that have another one, but as that of no single pod', () => {
    pod.mesh.setAlive('b');
    pod.pod.addresses.announce();
    const { message } = pod.mesh.sent.findLast((each) => each.message.kind === 'addresses') ?? {};
    if (message?.kind !== 'addresses') throw new Error('nothing was announced');
    const { addresses, inbox } = new TestPod().pod;
    inbox.deliver('b', message);
    expect(addresses.has('198.51.100.7', 5060)).toBe(true);
    expect(addresses.podAt('198.51.100.7', 5060)).toBeUndefined();
  });
});

describe('an endpoint that refuses its re-home', () => {
  test('is home if it has had the contact of the listener all along', () => {
    expect(refusedRehome(answeredCall())).toBe('settled');
  });

  test.each([
    ['another contact', '198.51.100.8:5060', '198.51.100.8:5060'],
    ['none', undefined, '203.0.113.1:5060'],
  ])('is not home if the new owner has %s', (_case, contact, shown) => {
    const call = answeredCall();
    pod.pod.listeners.replace(proxyConfig({ listeners: listenersWith(contact) }).listeners);
    expect(refusedRehome(call)).toBe('refused');
    expect(pod.sentTo(CALLER.address, 'INVITE').at(-1)?.contact?.uri).toContain(`@${shown};`);
  });
});
