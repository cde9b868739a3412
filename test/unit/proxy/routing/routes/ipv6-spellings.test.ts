import { beforeEach, expect, test } from '@jest/globals';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { proxyConfig } from '../../fakes.ts';
import { callersRequest, requestText, TestPod } from '../../test-pod.ts';

const PHONE: Flow = { listener: 'public', transport: 'UDP', address: '2001:db8::7', port: 5060 };
const PBX = 'fd00::9';

let pod: TestPod;

beforeEach(() => {
  const listeners = [
    { name: 'public', bind: '2001:DB8:0:0:0:0:0:1', sources: ['any'] },
    { name: 'trunk', bind: 'fd00::1' },
  ];
  pod = new TestPod(proxyConfig({ listeners, targets: [{ name: 'pbx', addresses: ['[FD00:0::0009]'] }] }));
});

test.each(['2001:db8::1', '2001:0db8:0::0001'])(
  'a Request-URI names the pod as %s, and the target gets its own address instead',
  (host) => {
    pod.receive(requestText('INVITE', `sip:bob@[${host}]`), PHONE);
    expect(pod.sentTo(PBX).map(({ requestUri }) => requestUri)).toEqual([`sip:bob@[${PBX}]:5060`]);
    expect(pod.pod.listeners.isOwnUri(`sip:[${host}]`)).toBe(true);
  },
);

test('a Contact that names the pod in another spelling is refused', () => {
  pod.receive(
    requestText('INVITE', 'sip:bob@example.com').replace('a@192.0.2.1>', 'a@[2001:db8:0::1]>'),
    PHONE,
  );
  expect(pod.finalStatuses).toEqual(['400']);
});

test('a request without a token may come from the address in the Contact, however that is spelt', () => {
  const call = pod.addCall();
  call.record.legs[0].remoteTarget = 'sip:alice@[2001:db8:0:0:0:0:0:7]';
  pod.receive(callersRequest(call, 'INFO', 200).replace(/;rh=\w+/, ''), PHONE);
  expect(pod.lines).toEqual([expect.stringMatching(/^INFO /)]);
});
