import { expect, test } from '@jest/globals';
import { CONFIG_MAPS, PODS } from '../../../src/kube/kinds.ts';
import { OwnWrites } from '../../../src/operator/own-writes.ts';

const object = (resourceVersion: string): Parameters<OwnWrites['record']>[1] => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'edge-0', resourceVersion },
});

test('own writes are seen when the cache of their kind has reached their version', () => {
  const writes = new OwnWrites();
  const reached: Record<string, string> = { pods: '98', configmaps: '9' };
  const hasSeen = (plural: string, version: string): boolean => Number(reached[plural]) >= Number(version);
  expect(writes.areSeen(hasSeen)).toBe(true);
  writes.record(PODS, object('101'));
  writes.record(PODS, object('99'));
  writes.record(CONFIG_MAPS, object('8'));
  expect(writes.areSeen(hasSeen)).toBe(false);
  reached['pods'] = '101';
  expect(writes.areSeen(hasSeen)).toBe(true);
  reached['pods'] = '';
  // A write that was seen once is not checked again.
  expect(writes.areSeen(hasSeen)).toBe(true);
});
