import { expect, it } from '@jest/globals';
import { rewriteUri } from '../../../../src/dialog/rewriting/rewrite.ts';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { proxyConfig } from '../fakes.ts';
import { TwoPhones } from '../two-phones.ts';

const PREFIXES = [
  ...Array.from({ length: 5000 }, (_, index) => ({
    strip: String(10_000 + index),
    add: `+${String(index)}0`,
  })),
  { strip: '', add: '9' },
];
const REWRITE = { assertedIdentity: { prefixes: PREFIXES }, removeHeaders: [], setHeaders: [] };

it.each([
  ['sip:14999123@a', 'sip:+49990123@a'],
  ['sip:10000@a', 'sip:+00@a'],
  ['sip:2@a', 'sip:92@a'],
])('the first of thousands of prefixes that matches %s applies', (uri, rewritten) => {
  expect(rewriteUri(uri, [REWRITE], 'assertedIdentity')).toBe(rewritten);
});

it.each(['routes', 'targets'] as const)(
  'the copy of a call leaves out thousands of prefixes of its %s, and the next owner has them',
  (list) => {
    const plain = proxyConfig();
    const config = { ...plain, [list]: plain[list].map((each) => ({ ...each, rewrite: REWRITE })) };
    const copy = encodeRecord(new TwoPhones(config).talk().call.record);
    expect(copy.length).toBeLessThan(2000);
    const { record } = new TwoPhones(config).pod.calls.add(decodeRecord(copy) ?? sampleRecord(), {
      name: 'up',
    });
    expect(rewriteUri('sip:14999123@a', record.rewrites, 'assertedIdentity')).toBe('sip:+49990123@a');
  },
);
