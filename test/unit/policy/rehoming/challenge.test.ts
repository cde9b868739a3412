import { describe, expect, test } from '@jest/globals';
import { ANSWER, OFFER, sampleRecord } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

describe('re-homing by Challenge', () => {
  const NEW_OFFER = OFFER.replaceAll('192.0.2.', '198.51.100.');

  test('asks the caller for an offer, answers it in the ACK, and offers it to the callee', () => {
    const call = new RehomedCall(sampleRecord(), {}, { method: 'Challenge' }).begin();
    expect(call.last(0).message.body).toBe('');
    expect(call.requests(1, 'INVITE')).toEqual([]);
    const { sdpSent } = call.record.legs[0];
    call.accept(0, NEW_OFFER);
    expect(call.acks(0).map(({ body }) => body)).toEqual([sdpSent]);
    expect(call.last(1).message.body).toBe(NEW_OFFER);
    call.accept(1);
    expect(call.acks(1).map(({ body }) => body)).toEqual(['']);
    expect(call.job.state).toBe('done');
  });

  test('answers an offer in a reliable provisional response in its PRACK only', () => {
    const call = new RehomedCall(sampleRecord(), {}, { method: 'Challenge' }).begin();
    call.answer(0, '183 Session Progress', { extra: ['Require: 100rel', 'RSeq: 7'], body: NEW_OFFER });
    expect(call.last(0, 'PRACK').message.body).toBe(call.record.legs[0].sdpSent);
    call.answer(0, '200 OK', { method: 'INVITE' });
    expect(call.acks(0).map(({ body }) => body)).toEqual(['']);
    expect(call.last(1).message.body).toBe(NEW_OFFER);
  });

  test('offers the caller an answer of the callee that changes the session', () => {
    const call = new RehomedCall(sampleRecord(), {}, { method: 'Challenge' }).begin();
    call.accept(0, NEW_OFFER);
    const answer = ANSWER.replaceAll('192.0.2.', '198.51.100.');
    call.accept(1, answer);
    expect(call.last(0).message.body).toBe(answer);
    call.accept(0, NEW_OFFER);
    expect(call.job.state).toBe('done');
  });

  test('does not let the callee wait for a caller that refuses or does not respond', () => {
    for (const fail of [
      (call: RehomedCall) => call.answer(0, '488 Not Acceptable Here'),
      (call: RehomedCall) => call.silence(0),
    ]) {
      const call = new RehomedCall(sampleRecord(), {}, { method: 'Challenge' }).begin();
      fail(call);
      expect(call.last(1).message.body).toBe(call.record.legs[1].sdpSent);
    }
  });

  test('repeats the descriptions of a media relay', () => {
    const record = sampleRecord();
    record.media = { target: 'relays', relay: { address: '192.0.2.9', port: 2223 } };
    const call = new RehomedCall(record, {}, { method: 'Challenge' }).begin();
    expect(call.last(0).message.body).toBe(record.legs[0].sdpSent);
    expect(call.last(1).message.body).toBe(record.legs[1].sdpSent);
  });
});
