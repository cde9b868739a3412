import { describe, expect, test } from '@jest/globals';
import type { LegIndex } from '../../../../src/dialog/record/record.ts';
import { sdpOf } from '../../../../src/sip/index.ts';
import { ANSWER, OFFER, sampleRecord } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

const LEGS: readonly LegIndex[] = [0, 1];

/** What each endpoint was offered so far; '' for an INVITE that asked for an offer. */
function offers(call: RehomedCall): string[][] {
  return LEGS.map((leg) => call.requests(leg, 'INVITE').map(({ message }) => sdpOf(message)));
}

describe('re-homing with body None', () => {
  const begin = (record = sampleRecord()): RehomedCall =>
    new RehomedCall(record, {}, { body: 'None' }).begin();

  test('answers the offer of each endpoint with what it was last sent', () => {
    const call = begin();
    expect(offers(call)).toEqual([[''], ['']]);
    call.accept(0);
    call.accept(1);
    expect(LEGS.map((leg) => call.acks(leg).map(sdpOf))).toEqual([[ANSWER], [OFFER]]);
    expect(call.job.state).toBe('done');
  });

  test('offers an endpoint the new address of the other one, but not codecs that were not in use', () => {
    const call = begin();
    call.accept(0);
    call.accept(1, ANSWER.replace('AVP 0', 'AVP 0 8'));
    expect(call.job.state).toBe('done');
    const moved = begin();
    const offer = ANSWER.replaceAll('192.0.2.', '198.51.100.');
    moved.accept(0);
    moved.accept(1, offer);
    expect(offers(moved)).toEqual([['', offer], ['']]);
  });

  test('offers what has changed, such as the address of another media relay', () => {
    const call = begin();
    call.accept(0);
    call.event({ type: 'relay', reoffers: [0] });
    expect(offers(call)[0]).toEqual(['', ANSWER]);
  });

  test('does not touch keys between the endpoints', () => {
    const record = sampleRecord();
    record.legs[1].sdpSent += 'a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:x\r\n';
    expect(offers(begin(record))).toEqual([[''], [record.legs[1].sdpSent]]);
  });
});

describe('re-homing with body Inbound', () => {
  test('offers each endpoint what the other one has sent last, even if only a pod got it', () => {
    const record = sampleRecord();
    const answer = ANSWER.replace('7 7', '7 8').replace('AVP 0', 'AVP 0 101');
    record.legs[1].sdpReceived = answer;
    const call = new RehomedCall(record, {}, { body: 'Inbound' }).begin();
    expect(offers(call)).toEqual([[answer], [OFFER]]);
    call.accept(0);
    expect(record.legs[0].sdpSent).toBe(answer);
  });
});
