import { describe, expect, test } from '@jest/globals';
import type { RehomePolicy } from '../../../../src/policy/rehoming/policy.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { NEW_OWNER, RehomedCall } from './rehomed-call.ts';

const HOUR_MS = 3_600_000;

/** The caller has a stable Contact, and has got its first request. The callee is home. */
function begun(policy: Partial<RehomePolicy> = {}): RehomedCall {
  const record = sampleRecord();
  Object.assign(record.legs[0], {
    stableContact: 'edge.example:5060',
    allow: 'INVITE, UPDATE',
    userAgent: '',
  });
  record.legs[1].home = { pod: NEW_OWNER.pod, epoch: NEW_OWNER.epoch };
  return new RehomedCall(record, {}, policy).begin();
}

describe('a leg with a stable Contact', () => {
  test('is home although its endpoint refuses the re-INVITE', () => {
    const call = begun();
    call.answer(0, '501 Not Implemented');
    call.runUntil(HOUR_MS);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    expect([call.job.state, call.record.legs[0].home.pod, call.of('kept')]).toEqual(['done', 'edge-1', []]);
  });

  test('is tried again only while its endpoint may be waiting for the dead pod', () => {
    const call = begun();
    call.chance = 0.5;
    while (call.job.state === 'active' && call.nowMs < HOUR_MS) {
      call.answer(0, '488 Not Acceptable Here');
      call.runUntil(Math.min(HOUR_MS, call.job.wakeAtMs));
    }
    expect(call.job.state).toBe('done');
    expect(Math.floor(call.last(0).atMs / 5_000)).toBe(7);
  });

  test('is tried again if its endpoint refuses the offer of another media relay', () => {
    const call = begun();
    call.event({ type: 'relay', reoffers: [0] });
    call.answer(0, '403 Forbidden');
    call.runUntil(call.job.wakeAtMs);
    expect(call.requests(0, 'INVITE')).toHaveLength(2);
  });

  test('gets no re-INVITE after an UPDATE', () => {
    const call = begun({ method: 'Auto' });
    call.answer(0, '200 OK', { method: 'UPDATE' });
    call.runUntil(HOUR_MS);
    expect([call.job.state, call.requests(0, 'INVITE')]).toEqual(['done', []]);
  });

  test('ends the call if its endpoint does not know it any more', () => {
    const call = begun();
    call.answer(0, '481 Call/Transaction Does Not Exist');
    expect(call.of('ended')).toMatchObject([{ leg: 0, status: 481 }]);
  });
});
