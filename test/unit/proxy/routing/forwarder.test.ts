import { beforeEach, describe, expect, test } from '@jest/globals';
import { encodePodMessage } from '../../../../src/proxy/shards/pod-message.ts';
import { buildResponse } from '../../../../src/sip/index.ts';
import { SHARD } from '../fakes.ts';
import { CALLER, message, requestText, TestPod } from '../test-pod.ts';

const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  pod.mesh.lose(SHARD, 'b');
});

function timesForwarded(): number {
  return pod.mesh.sent.filter((sent) => sent.message.kind === 'handle').length;
}

test.each([180, 486])(
  'a pod that is leaving its Service answers a forwarded INVITE with 100, and repeats it until the %i',
  (status) => {
    pod.pod.routing.placement.isCordoned = true;
    pod.receive(INVITE);
    expect([pod.lines, timesForwarded()]).toEqual([['SIP/2.0 100 Trying'], 1]);
    pod.clock.advance(2_000);
    expect(timesForwarded()).toBe(3);
    const text = buildResponse(message(INVITE), status, { toTag: 'b' });
    pod.events.dispatch({
      kind: 'payload',
      from: 'b',
      bytes: encodePodMessage({ kind: 'emit', flow: CALLER, text }),
    });
    pod.clock.advance(30_000);
    expect(timesForwarded()).toBe(3);
  },
);

test('any other pod leaves retransmissions to the caller', () => {
  pod.receive(INVITE);
  pod.clock.advance(2_000);
  expect([pod.lines, timesForwarded()]).toEqual([[], 1]);
});

describe('an INVITE that comes back, because the other pod has handed over its shards', () => {
  function sendBack(): void {
    const flow = { ...CALLER, via: pod.mesh.view.pod };
    pod.events.dispatch({
      kind: 'payload',
      from: 'b',
      bytes: encodePodMessage({ kind: 'handle', flow, text: INVITE }),
    });
  }

  beforeEach(() => {
    pod.receive(INVITE);
    pod.mesh.own();
  });

  test('starts its call here', () => {
    sendBack();
    expect([pod.pod.calls.table.size, timesForwarded()]).toEqual([1, 1]);
  });

  test('differs from a retransmission of the caller, which goes to the other pod again', () => {
    pod.receive(INVITE);
    expect([pod.pod.calls.table.size, timesForwarded()]).toEqual([0, 2]);
  });
});
