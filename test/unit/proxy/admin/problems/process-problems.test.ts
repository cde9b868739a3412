import { expect, test } from '@jest/globals';
import {
  descriptorProblems,
  outputProblems,
} from '../../../../../src/proxy/admin/problems/process-problems.ts';
import { Descriptors } from '../../../../../src/runtime/descriptors.ts';

test('a low limit on descriptors is a problem only for a minute after it has cost a connection', () => {
  let nowMs = 0;
  const transports = { descriptorRefusals: 0 };
  const descriptors = new Descriptors(() => 'Max open files 1024 1024 files');
  const look = descriptorProblems('edge-0', { descriptors, monotonicMs: () => nowMs, transports });
  expect(look()).toEqual([]);
  transports.descriptorRefusals++;
  expect(look()).toMatchObject([{ kind: 'TooFewDescriptors', what: expect.stringContaining('only 768') }]);
  nowMs += 60_000;
  expect(look()).toEqual([]);
});

test.each([
  ['', 5, false, []],
  ['EPIPE', 0, false, ['warning']],
  ['EPIPE', 5, true, ['warning']],
  ['EPIPE', 5, false, ['critical']],
])(
  'an output with the trouble "%s" and %d lost CDRs, with a receiver %s, is %j',
  (trouble, cdr, hasReceiver, levels) => {
    const found = outputProblems('edge-0', { lost: { cdr, log: 0 }, trouble }, { hasReceiver });
    expect(found.map(({ severity }) => severity)).toEqual(levels);
  },
);
