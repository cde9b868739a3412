import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { H } from '../../../../../src/sip/index.ts';
import { ONE, sdpAt, takingCalls, TWO } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';
import { CARRIER, TransferringPod } from './transferring-pod.ts';

const STRANGER = '10.0.0.99';

test.each([
  ['a stranger', { address: STRANGER }, 403],
  ['another server of the target', { address: TWO }, 403],
  ['a stranger over TCP', { address: STRANGER, transport: 'TCP' }, 403],
  ['the server', {}, 202],
  ['a new connection of the server', { transport: 'TCP', port: 40_000 }, 202],
])('a REFER with the token of the call from %s is carried out only for the server', (_, source, status) => {
  const pod = new TransferringPod();
  pod.talk();
  expect([pod.refer('030123456', { source }), pod.callsAt(CARRIER).length]).toEqual([
    status,
    Number(status === 202),
  ]);
});

test.each([
  [STRANGER, false],
  [ONE, true],
])('a REFER from %s that another pod has forwarded begins a transfer: %s', (address, begins) => {
  const pod = new TransferringPod();
  pod.talk();
  pod.mesh.setAlive('b');
  pod.refer('030123456', { source: { address, via: 'b' } });
  expect(pod.call.record.transfer !== undefined).toBe(begins);
});

test.each(['INFO', 'UPDATE'])(
  'a stranger that has moved the leg by %s is still not the server, also for a standby',
  (method) => {
    const pod = new TransferringPod();
    const source = { address: STRANGER };
    pod.talk();
    expect(pod.serverSends(ONE, method, { source })).toBe(200);
    pod.restoreFromCopy();
    expect([pod.refer('030123456', { source }), pod.callsAt(CARRIER)]).toEqual([403, []]);
  },
);

test('a stranger cannot name the server in maddr', () => {
  const pod = new TransferringPod();
  pod.talk();
  pod.refer('030123456', { source: { address: STRANGER }, via: `;maddr=${ONE}` });
  expect([pod.sentTo(STRANGER, 'SIP/2.0 403').length, pod.callsAt(CARRIER)]).toEqual([1, []]);
});

test('the REFER of a stranger is not passed on either', () => {
  const pod = new TransferringPod();
  pod.talkWith();
  expect(pod.refer('030123456', { source: { address: STRANGER } })).toBe(403);
  expect(pod.sentTo(CALLER.address, 'REFER')).toEqual([]);
});

test('a server behind a Service may send from the address that its answer has named', () => {
  const pod = new TransferringPod();
  const source = { address: '10.0.7.7' };
  const headers = [[H.RecordRoute, `<sip:${source.address};lr>`]];
  pod.behaviours.set(ONE, takingCalls({ status: 200, sdp: sdpAt(ONE), headers }));
  pod.talk();
  expect(pod.refer('030123456', { source })).toBe(202);
});

test('of a target with a host name, only the server that has the call may transfer it', async () => {
  const resolve = () => Promise.resolve([ONE, TWO]);
  const pod = new TransferringPod({ agents: { addresses: ['agents.example:5060'] }, resolve });
  await setImmediate();
  pod.run(1_100);
  pod.talk();
  const [own, other] = pod.callsAt(ONE).length > 0 ? [ONE, TWO] : [TWO, ONE];
  expect(pod.refer('030123456', { source: { address: other } }, own)).toBe(403);
  expect(pod.refer('030123456', {}, own)).toBe(202);
});
