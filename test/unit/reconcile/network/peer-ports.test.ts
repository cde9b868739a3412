import { expect, test } from '@jest/globals';
import { peerPorts } from '../../../../src/reconcile/network/peer-ports.ts';
import { restartHash } from '../../../../src/reconcile/pods/restart-hash.ts';
import { templateHash } from '../../../../src/reconcile/pods/template-hash.ts';
import { METADATA, specOf } from '../sample-cluster.ts';

const OBSERVED = { cluster: { metadata: METADATA }, nodes: [{ networks: ['10.1.0.11', '10.244.1.0/24'] }] };

const specWith = (addresses, settings = {}) =>
  specOf({
    listeners: [{ name: 'public', port: 5060, transports: ['UDP', 'TCP'], hostPort: true }],
    targets: [{ name: 'media', addresses }],
    ...settings,
  });

test('a pod with a hostPort names each UDP port of its outside peers once, at a loopback address of its own', () => {
  const spec = specWith(['10.0.0.21:5080', '10.0.0.22:5080', 'sip.carrier.example:5090']);
  const [first, second] = ['edge-0', 'edge-1'].map((pod) => peerPorts(spec, OBSERVED, pod));
  const hostIP = expect.stringMatching(/^127\.(?:12[89]|1[3-9]\d|2\d\d)\.\d+\.\d+$/);
  expect(first).toMatchObject([5080, 5090].map((hostPort) => ({ hostIP, hostPort, protocol: 'UDP' })));
  expect(second[0].hostIP).not.toBe(first[0].hostIP);
});

test.each([
  ['its own port', '10.0.0.21:5060', {}],
  ['the port of another of its pods', '10.0.0.21:5080', { portStep: 10 }],
  ['a port that another SipCluster has on the nodes', '10.0.0.21:5062', {}],
  ['a peer over TCP', '10.0.0.21:5080;transport=tcp', {}],
  ['a peer on a node', '10.1.0.11:5080', {}],
  ['a peer in a pod', '10.244.1.7:5080', {}],
  ['a peer behind a Service', 'pbx.voice:5080', {}],
  ['any peer with hostNetwork', '10.0.0.21:5080', { hostNetwork: true }],
  ['any peer without a hostPort', '10.0.0.21:5080', { listeners: [{ name: 'public' }] }],
])('a pod names no port for %s', (_what, address, settings) => {
  const observed = { ...OBSERVED, udpHostPorts: [5062] };
  expect(peerPorts(specWith([address], settings), observed, 'edge-0')).toEqual([]);
});

test('another port of a target replaces no pod', () => {
  const [before, after] = [5080, 5090].map((port) => specWith([`10.0.0.21:${port}`]));
  expect([templateHash(after), restartHash(after)]).toEqual([templateHash(before), restartHash(before)]);
});
