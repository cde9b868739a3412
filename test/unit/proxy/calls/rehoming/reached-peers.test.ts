import { expect, test } from '@jest/globals';
import { ReachedPeers } from '../../../../../src/proxy/calls/rehoming/reached-peers.ts';
import { CALLER } from '../../test-pod.ts';

const OTHER = { ...CALLER, address: '192.0.2.2' };

test('a response counts only for other addresses of the same listener', () => {
  const peers = new ReachedPeers();
  peers.add(CALLER, 0);
  const flows = [CALLER, OTHER, { ...OTHER, listener: 'internal' }];
  expect(flows.map((flow) => peers.hasOthers(flow, 0))).toEqual([false, true, false]);
});

test('a response counts for a minute, however often another address responds after it', () => {
  const peers = new ReachedPeers();
  peers.add(OTHER, 0);
  for (const atMs of [1_000, 2_000]) peers.add(CALLER, atMs);
  expect([59_999, 60_000].map((atMs) => peers.hasOthers(CALLER, atMs))).toEqual([true, false]);
});
