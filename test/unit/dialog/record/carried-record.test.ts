import { describe, expect, it } from '@jest/globals';
import { mergeCarried } from '../../../../src/dialog/record/carried-record.ts';
import type { DialogRecord, Leg } from '../../../../src/dialog/record/record.ts';
import { sampleRecord } from '../sample-record.ts';

function recordWith(changes: Partial<DialogRecord>, callee: Partial<Leg>): DialogRecord {
  const record = { ...sampleRecord(), ...changes };
  Object.assign(record.legs[1], callee);
  return record;
}

describe('mergeCarried', () => {
  const own = { sdpSent: 'own', localCSeq: 1_001_005, remoteCSeq: 3 };
  const carried = (): DialogRecord =>
    recordWith(
      { epoch: 3, version: 40, negotiatedMs: 2_000 },
      { sdpSent: 'carried', localCSeq: 9, remoteCSeq: 7 },
    );

  it.each([
    [1_000, 'carried'],
    [3_000, 'own'],
  ])('takes the session that was agreed last, and the highest CSeq numbers', (negotiatedMs, sdpSent) => {
    const merged = mergeCarried(recordWith({ epoch: 4, version: 20, negotiatedMs }, own), carried());
    expect(merged).toMatchObject({ epoch: 4, version: 41 });
    expect(merged.legs[1]).toMatchObject({
      sdpSent,
      localCSeq: 1_001_005,
      remoteCSeq: 7,
      home: { epoch: 0 },
    });
  });

  it.each([
    [3, 'reported'],
    [4, 'own'],
  ])('takes a later server from the report, unless its own has accepted it (epoch %d)', (epoch, callId) => {
    const reported = recordWith(
      { epoch: 3, replacement: { formerServers: ['10.0.0.1:5060'], leaving: [] } },
      { callId: 'reported' },
    );
    const stale = recordWith({ epoch: 4 }, { callId: 'own', home: { pod: 'a', epoch } });
    expect(mergeCarried(stale, reported).legs[1].callId).toBe(callId);
  });

  it('gives up its own server if the report owes it a BYE', () => {
    const replacement = { formerServers: ['10.0.0.1:5060'], leaving: [{ callId: 'own' }] };
    const reported = recordWith({ epoch: 3, replacement }, { callId: 'reported' });
    const rehomed = recordWith({ epoch: 4 }, { callId: 'own', home: { pod: 'a', epoch: 4 } });
    expect(mergeCarried(rehomed, reported).legs[1].callId).toBe('reported');
  });

  it.each([
    ['tag 7', 486],
    ['tag 6', 0],
  ])('keeps its own result of a transfer that the report still waits for (%s)', (lastRefer, status) => {
    const transferring = (refer, result) => ({
      replacement: { formerServers: [], lastRefer: refer },
      transfer: { leg: 1, status: result },
    });
    const reported = { ...carried(), ...transferring('tag 7', 0) };
    const present = recordWith({ negotiatedMs: 1_000, ...transferring(lastRefer, 486) }, own);
    expect(mergeCarried(present, reported).transfer.status).toBe(status);
  });

  it('continues after the highest SDP version that either pod has shown the caller', () => {
    const continuedSession = { payloadTypes: [], callerVersion: '', calleeVersion: '' };
    const [replaced, reported] = [recordWith({ continuedSession }, { callId: 'new server' }), carried()];
    replaced.legs[0].sdpSent = 'v=0\r\no=- 1 5 IN IP4 192.0.2.1\r\n';
    reported.legs[0].sdpSent = 'v=0\r\no=- 1 8 IN IP4 192.0.2.1\r\n';
    expect(mergeCarried(replaced, reported).continuedSession.callerVersion).toBe('8');
  });

  it('keeps the session with a server that has replaced the one of the report', () => {
    const replaced = recordWith({ negotiatedMs: 0 }, { ...own, callId: 'new server' });
    expect(mergeCarried(replaced, carried()).legs[1]).toEqual(replaced.legs[1]);
  });
});
