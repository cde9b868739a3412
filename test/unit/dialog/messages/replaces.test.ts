import { describe, expect, test } from '@jest/globals';
import { findReplaced } from '../../../../src/dialog/messages/replaces.ts';
import { sampleRecord } from '../sample-record.ts';

function masked(): ReturnType<typeof sampleRecord> {
  const record = sampleRecord();
  Object.assign(record.legs[1], { callId: 'masked', localTag: 'mtag' });
  record.legs[0].localTag = 'mtag.1';
  return record;
}

const TO_CALLEE = 'masked;to-tag=bob-tag;from-tag=mtag';
const TO_CALLER = 'call-1@192.0.2.10;to-tag=alice-tag;from-tag=mtag.1';

describe('findReplaced', () => {
  test.each([
    ['the caller', 'call-1@192.0.2.10;from-tag=alice-tag;to-tag=mtag.1', { leg: 1, value: TO_CALLEE }],
    ['the callee', 'masked;to-tag=mtag;from-tag=bob-tag', { leg: 0, value: TO_CALLER }],
  ])('translates a dialog that %s names', (_who, value, expected) => {
    expect(findReplaced(value, masked())).toEqual(expected);
    expect(findReplaced(`${value};early-only`, masked())?.value).toBe(`${expected.value};early-only`);
  });

  test.each([
    [1, TO_CALLEE],
    [0, TO_CALLER],
  ])('leaves a value unchanged that leg %i already understands', (leg, value) => {
    expect(findReplaced(value, masked())).toEqual({ leg, value });
  });

  test.each(['call-1@192.0.2.10;to-tag=x;from-tag=alice-tag', 'call-1@192.0.2.10', ''])(
    'returns undefined for another dialog: %j',
    (value) => {
      expect(findReplaced(value, masked())).toBeUndefined();
    },
  );
});
