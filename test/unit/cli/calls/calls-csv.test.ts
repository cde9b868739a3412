import { expect, test } from '@jest/globals';
import { endedCallsCsv } from '../../../../src/cli/calls/calls-csv.ts';

const CDR = {
  cdr: 'a',
  from: '<sip:+4930123456@a>',
  to: '<sip:0301234@b>',
  durationMs: 1500,
  pods: ['a', 'b'],
  revision: 0,
  attempts: [],
  headers: {},
  fields: {},
};
const linesOf = (...cdrs) => endedCallsCsv([{ cdrs: cdrs.map((cdr) => ({ ...CDR, ...cdr })) }]).split('\r\n');

test('telephone numbers are text, and durations are numbers', () => {
  expect(linesOf({})).toEqual([
    expect.stringMatching(/^\ufeffcaller,callee,cdr,/),
    expect.stringMatching(/^'\+4930123456,'0301234,a,.*,1500,.*,a b,/),
    '',
  ]);
});

test.each([
  ['=cmd|x', "'=cmd|x"],
  [' @SUM(1)', "' @SUM(1)"],
  ['-1+1', "'-1+1"],
  ['12e45', "'12e45"],
  ['\t=1\r\n\0', '\\x09=1\\x0d\\x0a\\x00'],
  ['a;=1', `"a;'=1"`],
  ['"=cmd", b', `"'""=cmd"", b"`],
])('%j becomes %s', (callId, cell) => {
  expect(linesOf({ callId })[1]).toContain(`,${cell},`);
});

test('only the last revision of a CDR is listed', () => {
  expect(linesOf({ revision: 2, callId: 'truth' }, { revision: 1, callId: 'guess' }).slice(1)).toEqual([
    expect.stringContaining('truth'),
    '',
  ]);
});
