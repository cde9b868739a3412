import { expect, test } from '@jest/globals';
import type { NewOwner } from '../../../../src/policy/rehoming/job.ts';
import { sdpOf } from '../../../../src/sip/index.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

const RELAY_WAIT_MS = 3_000;
const NEW = 'v=0\r\nm=audio 5000 RTP/AVP 8\r\n';

function begin(owner: Partial<NewOwner> = {}): RehomedCall {
  const record = sampleRecord();
  record.media = { target: 'relays', relay: { address: '10.0.0.31', port: 2223 } };
  return new RehomedCall(record, owner).begin();
}

/** What each endpoint was offered so far. */
function offers(call: RehomedCall): string[][] {
  return ([0, 1] as const).map((leg) =>
    call.requests(leg, 'INVITE').map((request) => sdpOf(request.message)),
  );
}

test('a call that is about to get another media relay gets one re-INVITE for pod and relay', () => {
  const call = begin({ awaitsRelay: true });
  expect(offers(call)).toEqual([[], []]);
  for (const leg of call.record.legs) leg.sdpSent = NEW;
  call.event({ type: 'relay', reoffers: [0, 1] });
  call.accept(0);
  call.accept(1);
  call.runUntil(RELAY_WAIT_MS);
  expect(offers(call)).toEqual([[NEW], [NEW]]);
  expect(call.job.state).toBe('done');
});

test('a call that gets no other media relay in time is re-homed with the one that it has', () => {
  const call = begin({ awaitsRelay: true });
  const known = call.record.legs.map(({ sdpSent }) => [sdpSent]);
  call.runUntil(RELAY_WAIT_MS - 1);
  expect(offers(call)).toEqual([[], []]);
  call.runUntil(RELAY_WAIT_MS);
  expect(offers(call)).toEqual(known);
});

test('a call that keeps its media relay is re-homed at once', () => {
  const call = begin({ awaitsRelay: true });
  const known = call.record.legs.map(({ sdpSent }) => [sdpSent]);
  call.event({ type: 'relay' });
  expect(offers(call)).toEqual(known);
});

test('an endpoint that did not respond gets the description of another media relay at once', () => {
  const call = begin();
  call.accept(0);
  call.silence(1);
  call.record.legs[1].sdpSent = NEW;
  call.event({ type: 'relay', reoffers: [1] });
  expect(offers(call)[1]?.at(-1)).toBe(NEW);
  expect(offers(call)[0]).toHaveLength(1);
});
