import { expect, test } from '@jest/globals';
import { cdrLine, cdrOfCall, cdrOfRefusal } from '../../../../src/proxy/cdr/cdr.ts';
import { cdrSchema } from '../../../../src/schema/reports/cdr.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { CALLER, message, requestText } from '../test-pod.ts';

const CONTEXT = { cluster: 'calls', pod: 'edge-0.1a2b3c4d', nowMs: 1_700_000_062_000, offsetMs: 0 };

function ofCall(caller: object): ReturnType<typeof cdrOfCall> {
  const record = sampleRecord();
  Object.assign(record.legs[0], caller);
  return cdrOfCall(record, { cause: 'bye', status: 200 }, CONTEXT);
}

test('every CDR has all fields of the reference but an unknown MOS, in its order', () => {
  const fields = cdrSchema.members?.map(({ key }) => key).filter((key) => key !== 'mos');
  const invite = message(requestText('INVITE', 'sip:c@203.0.113.1'));
  expect(Object.keys(ofCall({}))).toEqual(fields);
  expect(Object.keys(cdrOfRefusal(invite, CALLER, { id: 'x', status: 404 }, CONTEXT))).toEqual(fields);
});

test('the times of a CDR are in UTC, in whole milliseconds and on their own day', () => {
  const [start, answer, end] = [
    '2026-12-24T23:59:59.999Z',
    '2026-12-25T00:00:00.007Z',
    '2028-02-29T12:34:56.780Z',
  ];
  const record = { ...sampleRecord(), createdMs: Date.parse(start) + 0.9, answeredMs: Date.parse(answer) };
  const cdr = cdrOfCall(record, { cause: 'bye', status: 200 }, { ...CONTEXT, nowMs: Date.parse(end) });
  expect(cdr).toMatchObject({ start, answer, end });
});

test('a CDR does not contain the secret part of the token', () => {
  const record = sampleRecord();
  expect(cdrLine(ofCall({}))).not.toContain(record.id);
  expect(ofCall({}).cdr).toBe(record.id.slice(0, 27));
});

test('a withheld number is in the CDR, with the wish to withhold it', () => {
  const withheld = { remote: '"Anonymous" <sip:anonymous@anonymous.invalid>', privacy: 'id' };
  expect(ofCall(withheld)).toMatchObject({
    from: '"Anonymous" <sip:anonymous@anonymous.invalid>',
    assertedIdentity: '<sip:+4930123@example.com>',
    privacy: 'id',
  });
});

test('texts of endpoints are bounded, and their control characters escaped', () => {
  const remote = `\u001b[2J\u009b\r\n${'x'.repeat(9_000)}`;
  const line = cdrLine(ofCall({ remote }));
  expect(line).not.toMatch(/\p{Cc}/u);
  expect(line.length).toBeLessThan(2_000);
});

test('a name in UTF-8 is readable', () => {
  const remote = Buffer.from('"Jürgen Дума" <sip:j@example.com>').toString('latin1');
  expect(ofCall({ remote }).from).toBe('"Jürgen Дума" <sip:j@example.com>');
});
