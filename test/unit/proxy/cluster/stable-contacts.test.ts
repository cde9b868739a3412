import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Flow } from '../../../../src/proxy/transport/flow.ts';
import { EPOCH, POD, proxyConfig } from '../fakes.ts';
import { ALICE, callersRequest, requestText, TestPod } from '../test-pod.ts';

const STABLE = '10.96.0.20:5070';
const [AGENT, SPARE, CARRIER] = ['10.0.0.9', '10.0.0.8', '192.0.2.5'];
const FROM_AGENT: Flow = { listener: 'trunk', transport: 'UDP', address: AGENT, port: 40_000 };

let pod: TestPod;

function start(agent = AGENT): void {
  const config = proxyConfig({
    routes: [
      { from: 'public', to: 'agents', overflow: ['spare'], via: 'trunk' },
      { from: 'trunk', to: 'carrier', via: 'public' },
    ],
    targets: [
      { name: 'agents', addresses: [agent], contact: STABLE },
      { name: 'spare', addresses: [SPARE, `${AGENT}:5080`] },
      { name: 'carrier', addresses: [CARRIER] },
    ],
  });
  pod = new TestPod(config);
}

beforeEach(() => {
  start();
});

/** The Contact of the last message to an address, without its token. */
function contactAt(address: string): string | undefined {
  return pod.sentTo(address).at(-1)?.contact?.uri.split(';rh=')[0];
}

describe('a target with a stable Contact', () => {
  test.each([
    ['', ''],
    [';transport=tcp', ';transport=tcp'],
    [':5061;transport=tls', ';transport=tls'],
  ])('gets it in an INVITE, with the transport of its address: %s', (address, parameter) => {
    start(AGENT + address);
    pod.receive(requestText('INVITE', 'sip:agent@203.0.113.1'));
    expect(contactAt(AGENT)).toBe(`sip:a@${STABLE}${parameter}`);
    expect(pod.sentTo(AGENT)[0]?.via?.host).toBe('10.0.0.1');
  });

  test('does not pass it on to the next target of the route', () => {
    pod.receive(requestText('INVITE', 'sip:agent@203.0.113.1'));
    pod.answer(pod.sentTo(AGENT)[0], 500);
    expect(contactAt(SPARE)).toBe('sip:a@10.0.0.1:5060');
  });
});

test.each([
  ['from any port of the target', {}, STABLE],
  ['over a connection of the target', { transport: 'TCP' }, `${STABLE};transport=tcp`],
  ['from the port of another target on that host', { port: 5080 }, '10.0.0.1:5060'],
  ['from another host', { address: '10.0.0.77' }, '10.0.0.1:5060'],
  ['at a listener that does not lead to the target', { listener: 'public' }, '203.0.113.1:5060'],
] as const)('the answer to a call %s has the right Contact', (_case, differences, contact) => {
  const flow = { ...FROM_AGENT, ...differences };
  const invite = requestText('INVITE', 'sip:bob@example.com').replace(';branch', ';rport;branch');
  pod.receive(invite, flow);
  const sent = pod.sent.find(({ text }) => text.startsWith('INVITE'));
  pod.answer(pod.sentTo(sent?.flow.address ?? '', 'INVITE')[0], 200);
  expect(contactAt(flow.address)).toBe(`sip:bob@${contact}`);
});

describe('a stable Contact counts as an address of the cluster', () => {
  test('in the Request-URI of a new call', () => {
    pod.receive(requestText('INVITE', `sip:bob@${STABLE}`), FROM_AGENT);
    expect(pod.sentTo(CARRIER)[0]?.requestUri).toBe(`sip:bob@${CARRIER}:5060`);
  });

  test('in the Contact of a caller, which would lead back', () => {
    pod.receive(requestText('INVITE', 'sip:bob@example.com').replace('a@192.0.2.1>', `a@${STABLE}>`));
    expect(pod.finalStatuses).toEqual(['400']);
  });

  test('until no target has it any more', () => {
    const { addresses } = pod.pod;
    expect(addresses.has('10.96.0.20', 5070)).toBe(true);
    pod.pod.knownTargets.replace(proxyConfig());
    expect(addresses.has('10.96.0.20', 5070)).toBe(false);
  });
});

test('an endpoint that leaves its re-INVITE unanswered is home when it sends to its stable Contact', () => {
  const call = pod.addCall();
  call.record.legs[0].stableContact = STABLE;
  const ignore = (): void => undefined;
  const observer = { requestSent: ignore, leg: ignore, ended: ignore, settled: ignore };
  const owner = { pod: POD, epoch: EPOCH, homeSince: EPOCH, inSync: true, isStale: false };
  pod.pod.rehoming.begin(call, owner, observer);
  pod.clock.advance(100);
  expect(contactAt(ALICE)).toBe(`sip:bob@${STABLE}`);
  pod.receive(callersRequest(call, 'INFO', 200).replace('203.0.113.1:5060', STABLE));
  expect(call.record.legs[0].home.pod).toBe(POD);
});
