import { beforeEach, describe, expect, test } from '@jest/globals';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { buildCancel } from '../../../../src/dialog/messages/cancel.ts';
import { buildResponse } from '../../../../src/sip/index.ts';
import { copyOfRecord, takenOver } from '../fakes.ts';
import { message, requestText } from '../test-pod.ts';
import { CALLEE, TwoPhones } from '../two-phones.ts';

/** The address in the Contact of the server, which the pod does not reach. */
const PUBLIC = '198.51.100.99';

let pod, success;

function answer() {
  const headers = [['Contact', `<sip:server@${PUBLIC}>`]];
  const body = { type: 'application/sdp', text: 'answer' };
  pod.clock.advance(1);
  success = buildResponse(pod.atCallee('INVITE'), 200, { toTag: 'callee', headers, body });
  pod.receive(success, CALLEE);
}

function countsOf(method, at = pod) {
  return [PUBLIC, CALLEE.address].map((address) => at.sentTo(address, `${method} `).length);
}

const callerSends = (method, cseq) => pod.callerSends(method, cseq, pod.atCaller('SIP/2.0 200'));

function repeatAnswer(from = CALLEE) {
  pod.clock.advance(500);
  pod.receive(success, from);
  callerSends('ACK', 1);
  pod.clock.advance(50);
}

describe('a server whose Contact names another address than it answers from', () => {
  beforeEach(() => {
    pod = new TwoPhones();
    pod.invite({ sdp: 'offer' });
    answer();
    callerSends('ACK', 1);
  });

  test('gets the ACK and the BYE only at its Contact if it does not repeat its 2xx', () => {
    callerSends('BYE', 2);
    pod.clock.advance(20_000);
    expect([countsOf('ACK'), countsOf('BYE')]).toEqual([
      [1, 0],
      [1, 0],
    ]);
  });

  test.each([CALLEE.address, '10.0.0.77'])(
    'gets the ACK also at %s, from where it repeats its 2xx',
    (address) => {
      repeatAnswer({ ...CALLEE, address });
      expect([pod.sentTo(PUBLIC, 'ACK ').length, pod.sentTo(address, 'ACK ').length]).toEqual([2, 1]);
    },
  );

  test('gets that ACK from the pod if the caller does not repeat its own', () => {
    pod.clock.advance(7_500);
    pod.receive(success, CALLEE);
    expect(countsOf('ACK')).toEqual([2, 1]);
  });

  test('gets a BYE there, long after the answer', () => {
    repeatAnswer();
    pod.clock.advance(600_000);
    callerSends('BYE', 2);
    pod.clock.advance(1_100);
    pod.calleeAnswers(pod.atCallee('BYE'), 200);
    expect(pod.cdrs).toMatchObject([{ cause: 'bye' }]);
  });

  test('gets the re-INVITE of the next owner there, and its ACK', () => {
    repeatAnswer();
    const [{ record }] = pod.pod.calls.values();
    expect(pod.mesh.records.at(-1)).toBe(`put ${record.id}`);
    const next = new TwoPhones();
    next.mesh.epoch++;
    const copy = copyOfRecord(decodeRecord(encodeRecord(record)));
    next.events.dispatch(takenOver([copy], { epoch: next.mesh.epoch }));
    next.clock.advance(3_000);
    const headers = [['Contact', `<sip:server@${PUBLIC}>`]];
    const body = { type: 'application/sdp', text: 'answer' };
    next.receive(buildResponse(next.atCallee('INVITE'), 200, { headers, body }), CALLEE);
    expect(countsOf('ACK', next)).toEqual([0, 1]);
  });

  test('gets requests only at its Contact while it responds there, since only an ACK was lost', () => {
    repeatAnswer();
    callerSends('INFO', 2);
    pod.receive(buildResponse(pod.sentTo(PUBLIC, 'INFO')[0], 200), { ...CALLEE, address: PUBLIC });
    pod.clock.advance(10_000);
    expect(countsOf('INFO')).toEqual([1, 0]);
  });

  test('keeps its call if it is slow, and another server behind that source denies the dialog', () => {
    repeatAnswer();
    callerSends('INFO', 2);
    pod.clock.advance(1_100);
    pod.calleeAnswers(pod.atCallee('INFO'), 481);
    pod.receive(buildResponse(pod.sentTo(PUBLIC, 'INFO')[0], 200), { ...CALLEE, address: PUBLIC });
    expect([pod.finalStatuses.at(-1), pod.cdrs]).toEqual(['200', []]);
  });
});

test('such a server gets the BYE at its source if its answer has crossed the CANCEL of the caller', () => {
  pod = new TwoPhones();
  const invite = requestText('INVITE', 'sip:callee@203.0.113.1');
  pod.receive(invite);
  pod.receive(buildCancel(message(invite), []));
  answer();
  pod.clock.advance(500);
  pod.receive(success, CALLEE);
  pod.clock.advance(4_000);
  expect([countsOf('ACK'), countsOf('BYE')]).toEqual([
    [2, 1],
    [1, 1],
  ]);
});
