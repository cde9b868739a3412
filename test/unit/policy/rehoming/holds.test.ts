import { expect, test } from '@jest/globals';
import { mergeCarried } from '../../../../src/dialog/record/carried-record.ts';
import { descriptionFor, fittedTo } from '../../../../src/dialog/sdp/continued-session.ts';
import type { DialogRecord } from '../../../../src/dialog/record/record.ts';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { directionOf, versionOf, withoutMirroredHold } from '../../../../src/sip/index.ts';
import { calleesRequest, calleesResponse, callersRequest } from '../../dialog/call-flow.ts';
import { answeredCall, type Conversation } from '../../dialog/conversation.ts';
import { ANSWER, OFFER } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

const ofCaller = (direction: string, version = 2) =>
  `${OFFER.replace('1 1', `1 ${version}`)}a=${direction}\r\n`;
const ofCallee = (direction: string, version = 8) =>
  `${ANSWER.replace('7 7', `7 ${version}`)}a=${direction}\r\n`;

function heldByCaller(offered = 'sendonly', answered = 'recvonly'): Conversation {
  const call = answeredCall();
  const { cseq } = call.request(0, callersRequest('INVITE', 103, [], ofCaller(offered)));
  call.response(1, calleesResponse('200 OK', [], { cseq: `${cseq} INVITE`, body: ofCallee(answered) }));
  call.request(0, callersRequest('ACK', 103));
  return call;
}

function takenOver({ record }: { record: DialogRecord }, epoch = 4, policy = {}): RehomedCall {
  const owner = { pod: `edge-${epoch}`, epoch, homeSince: epoch };
  return new RehomedCall(decodeRecord(encodeRecord(record)), owner, policy).begin();
}

/** The direction and version of each offer to caller and callee. */
function offers(call: RehomedCall): string[][] {
  return ([0, 1] as const).map((leg) =>
    call.requests(leg, 'INVITE').map(({ message: { body } }) => `${directionOf(body)} ${versionOf(body)}`),
  );
}

test.each([
  ['sendonly', 'recvonly'],
  ['inactive', 'inactive'],
])('an endpoint that holds with %s is offered sendrecv, and the other one the hold', (hold, mirror) => {
  const call = takenOver(heldByCaller(hold, mirror));
  call.accept(0, ofCaller(hold, 3));
  call.accept(1, ofCallee(mirror));
  expect([offers(call), call.job.state]).toEqual([[['sendrecv 9'], [`${hold} 2`]], 'done']);
  expect(call.record).toMatchObject({ callerHolds: true, calleeHolds: false });
});

test('if both endpoints hold, each is offered the hold of the other', () => {
  expect(
    offers(takenOver({ record: { ...heldByCaller('sendonly', 'inactive').record, calleeHolds: true } })),
  ).toEqual([['sendonly 9'], ['sendonly 2']]);
});

test('a direction that an endpoint has chosen itself stays', () => {
  expect(offers(takenOver(heldByCaller('sendrecv', 'recvonly')))[0]).toEqual(['recvonly 8']);
});

test.each([
  ['sendonly', 'recvonly', 'sendrecv'],
  ['inactive', 'inactive', 'sendonly'],
])(
  'an endpoint that drops its hold with %s in its answer gets the mirror after all',
  (hold, mirror, answer) => {
    const call = takenOver(heldByCaller(hold, mirror));
    call.accept(1, ofCallee(mirror));
    call.accept(0, ofCaller(answer, 3));
    call.accept(0, ofCaller(hold, 4));
    expect([offers(call), call.job.state]).toEqual([[['sendrecv 9', `${mirror} 10`], [`${hold} 2`]], 'done']);
    expect(call.record.callerHolds).toBe(true);
  },
);

test('the versions go on rising at the next owner, and in the next description of the other endpoint', () => {
  const second = takenOver(takenOver(heldByCaller()), 5);
  expect(offers(second)[0]).toEqual(['sendrecv 10']);
  expect(descriptionFor(second.record, 0, ofCallee('recvonly'))).toBe(ofCallee('recvonly', 11));
});

test('the offer of another relay to an endpoint that holds skips no version', () => {
  const before = heldByCaller();
  const moved = ofCallee('recvonly', 9).replace('5000', '6000');
  Object.assign(before.record.legs[0], { sdpSent: moved, isOfferDue: true });
  const call = takenOver(before);
  call.accept(0, ofCaller('sendonly'));
  expect([offers(call)[0], call.job.legs[0].phase]).toEqual([['sendrecv 9'], 'home']);
  expect(versionOf(descriptionFor(call.record, 0, moved))).toBe('10');
});

test('versions that a silent owner may have used are skipped, and stay so when it is back', () => {
  const carried = { ...heldByCaller().record, negotiatedMs: 1 };
  const call = new RehomedCall(heldByCaller().record, { mayBeAlive: true }).begin();
  expect(offers(call)).toEqual([['sendrecv 1009'], ['sendonly 1003']]);
  const merged = mergeCarried(call.job.record, carried);
  expect(Number(versionOf(descriptionFor(merged, 0, ofCallee('sendrecv', 9))))).toBeGreaterThan(1009);
});

test('a call without a hold keeps its versions after a silent owner', () => {
  const call = new RehomedCall(answeredCall().record, { mayBeAlive: true }).begin();
  expect([offers(call), call.record.continuedSession]).toEqual([[['sendrecv 7'], ['sendrecv 1']], undefined]);
});

test('the answer to an offer that the pod has asked for has a higher version than its own last offer', () => {
  const call = takenOver(takenOver(heldByCaller()), 5, { body: 'None' });
  call.accept(0, ofCaller('sendonly'));
  expect(call.acks(0).at(-1).body).toBe(ofCallee('recvonly', 10));
});

test('the offer does not reuse the version of one that the dead pod has passed on', () => {
  const before = heldByCaller();
  before.request(1, calleesRequest('INVITE', 1, [], ofCallee('sendonly', 9)));
  const call = takenOver(before);
  call.runUntil(1_000);
  expect(offers(call)[0]).toEqual(['sendrecv 10']);
});

test('a later change to fax keeps its streams as they are', () => {
  const fax = ANSWER.replace('audio 5000 RTP/AVP 0', 'image 5000 udptl t38');
  expect(fittedTo(takenOver(heldByCaller()).record, 0, fax)).toBe(fax);
});

test('each stream loses only what mirrors the hold of that stream', () => {
  const video = 'm=video 5002 RTP/AVP 96\r\n';
  const holding = `${ofCaller('sendonly')}${video}`;
  const mirrored = `${ANSWER.replace('m=audio', 'a=recvonly\r\nm=audio')}${video}`;
  expect(withoutMirroredHold(mirrored, holding, false)).toBe(`${ANSWER}a=sendrecv\r\n${video}a=recvonly\r\n`);
});
