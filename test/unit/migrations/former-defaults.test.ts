import { expect, test } from '@jest/globals';
import { restartHash } from '../../../src/reconcile/pods/restart-hash.ts';
import { templateHash } from '../../../src/reconcile/pods/template-hash.ts';
import { parseSipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';

function specWith(limits) {
  return parseSipClusterSpec({ listeners: [{ name: 'public' }], limits }).value;
}

test('the stored default of limits.messageBytes counts as unset, and replaces no pod', () => {
  const [stored, unset] = [specWith({ messageBytes: 16_384 }), specWith({})];
  expect(stored.limits).not.toHaveProperty('messageBytes');
  expect([templateHash(stored), restartHash(stored)]).toEqual([templateHash(unset), restartHash(unset)]);
});

test('any other limits.messageBytes of a SipCluster stays', () => {
  expect(specWith({ messageBytes: 16_000 }).limits.messageBytes).toBe(16_000);
});
