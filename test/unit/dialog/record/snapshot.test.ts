import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { emptyLeg, emptyOpenRequest, emptyRecord } from '../../../../src/dialog/record/empty-record.ts';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import fc from '../../../fast-check.ts';
import {
  ANSWER,
  sampleAfterHangUp,
  sampleRecord,
  sampleSubscription,
  sampleWithCredentials,
  sampleWithFocus,
  sampleWithMediaRelay,
  sampleWithOpenInvite,
  sampleWithPrivacy,
} from '../sample-record.ts';

const KEPT_BYTES = new URL('../../../wire/dialog-snapshots/', import.meta.url);

/** A copy of a value in which all texts, numbers and flags have the value that a snapshot leaves out. */
function blank(value: unknown, name = ''): unknown {
  if (['method', 'state', 'transport'].includes(name)) return value;
  if (Array.isArray(value)) return value.map((item) => blank(item));
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, blank(member, key)]));
  return ['', 0, false].find((absent) => typeof absent === typeof value);
}

describe('decodeRecord', () => {
  test('starts from a record whose members have the values that a snapshot leaves out', () => {
    const record = { ...emptyRecord([emptyLeg(), emptyLeg()]), open: [emptyOpenRequest()] };
    expect(record).toEqual(blank(record));
  });

  test.each([
    ['a confirmed call', sampleRecord()],
    ['a call with an open INVITE', sampleWithOpenInvite()],
  ])('returns the encoded record of %s', (_, record) => {
    expect(decodeRecord(encodeRecord(record))).toEqual(record);
  });

  test('returns any strings and numbers unchanged', () => {
    // SIP messages are read as Latin-1, so that no byte is lost.
    const latin1 = fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('latin1'));
    fc.assert(
      fc.property(latin1, latin1, fc.array(latin1), fc.maxSafeNat(), (one, other, routeSet, number) => {
        const record = sampleWithOpenInvite();
        Object.assign(record.legs[0], {
          callId: one,
          local: other,
          sdpSent: one,
          aliases: one,
          firstContact: other,
          routeSet,
          localCSeq: number,
        });
        Object.assign(record.legs[1], { callId: other, remote: other, sdpReceived: one, sdpSent: other });
        record.createdMs = number;
        expect(decodeRecord(encodeRecord(record))).toEqual(record);
      }),
    );
  });

  test('returns undefined for truncated bytes, and for a record without its id or a leg', () => {
    const encoded = encodeRecord(sampleWithOpenInvite());
    for (let length = 0; length < encoded.length; length++)
      expect(decodeRecord(encoded.subarray(0, length))).toBeUndefined();
    const record = sampleRecord();
    expect(decodeRecord(encodeRecord({ ...record, id: '' }))).toBeUndefined();
    record.legs.pop();
    expect(decodeRecord(encodeRecord(record))).toBeUndefined();
  });

  test.each([
    ['v1-confirmed.hex', sampleRecord()],
    ['v1-open-invite.hex', sampleWithOpenInvite()],
    ['v1-contact-params.hex', sampleWithFocus()],
    ['v1-privacy.hex', sampleWithPrivacy()],
    ['v1-hang-up.hex', sampleAfterHangUp()],
    ['v1-credentials.hex', sampleWithCredentials()],
    ['v1-media-relay.hex', sampleWithMediaRelay()],
    ['v1-subscription.hex', sampleSubscription()],
  ])('still reads the kept bytes in %s', (file, record) => {
    const hex = readFileSync(new URL(file, KEPT_BYTES), 'utf8').replace(/\s/g, '');
    expect(decodeRecord(Buffer.from(hex, 'hex'))).toEqual(record);
  });
});

describe('encodeRecord', () => {
  test('writes a session description only once, although both legs have it', () => {
    const text = new TextDecoder().decode(encodeRecord(sampleRecord()));
    expect(text.split(ANSWER)).toHaveLength(2);
  });

  test('needs less than 1.5 kB for an ordinary call', () => {
    expect(encodeRecord(sampleRecord()).length).toBeLessThan(1_500);
  });
});
