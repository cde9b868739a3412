import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { FloodGuard } from '../../../../src/proxy/admission/flood-guard.ts';
import { encodePodMessage, type PodMessage } from '../../../../src/proxy/cluster/pod-message.ts';
import { buildResponse } from '../../../../src/sip/index.ts';
import { proxyConfig, SHARD } from '../fakes.ts';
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

function receiveFromPod(sent: PodMessage): void {
  pod.events.dispatch({ kind: 'payload', from: 'b', bytes: encodePodMessage(sent) });
}

function respond(status: number): void {
  const text = buildResponse(message(INVITE), status, { toTag: 'b' });
  receiveFromPod({ kind: 'emit', flow: CALLER, text });
}

test.each([180, 486])(
  'a pod that is leaving its Service answers a forwarded INVITE with 100, and repeats it until the %i',
  (status) => {
    pod.pod.cluster.placement.isCordoned = true;
    pod.receive(INVITE);
    expect([pod.lines, timesForwarded()]).toEqual([['SIP/2.0 100 Trying'], 1]);
    pod.clock.advance(2_000);
    expect(timesForwarded()).toBe(3);
    respond(status);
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
  function sendBack(isResumed = false): void {
    const flow = { ...CALLER, via: pod.mesh.view.pod };
    receiveFromPod({ kind: 'handle', flow, text: INVITE, isResumed });
  }

  beforeEach(() => {
    pod.receive(INVITE);
    pod.mesh.own();
  });

  test('starts its call here', () => {
    sendBack();
    expect([pod.pod.calls.table.size, timesForwarded()]).toEqual([1, 1]);
  });

  test('starts no second call if a copy of it rings elsewhere, unless that pod has died', () => {
    respond(180);
    sendBack();
    expect([pod.pod.calls.table.size, timesForwarded()]).toEqual([0, 1]);
    sendBack(true);
    expect(pod.pod.calls.table.size).toBe(1);
  });

  test('starts no second call if a copy of it is on its way to a third pod', () => {
    pod.mesh.setAlive('c');
    pod.mesh.lose(SHARD, 'c');
    sendBack();
    pod.receive(INVITE);
    pod.mesh.own();
    sendBack();
    expect([pod.pod.calls.table.size, pod.mesh.sent.at(-1)?.pod]).toEqual([0, 'c']);
  });

  test('is dropped and counted if a copy of it was answered', async () => {
    respond(200);
    sendBack();
    expect(pod.pod.calls.table.size).toBe(0);
    expect(await pod.metric('rehome_drops_total{reason="returned_late"}')).toBe(1);
  });

  test('starts its call if the pod had no room to remember it', () => {
    pod = new TestPod(proxyConfig({ limits: { heldMessages: 0 } }));
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    pod.receive(INVITE);
    pod.mesh.own();
    sendBack();
    expect([pod.pod.calls.table.size, timesForwarded()]).toEqual([1, 1]);
  });

  test('counts only once towards a ban of its source', () => {
    const admits = jest.spyOn(FloodGuard.prototype, 'admits');
    sendBack();
    expect(admits).not.toHaveBeenCalled();
  });

  test('differs from a retransmission of the caller, which goes to the other pod again', () => {
    pod.receive(INVITE);
    expect([pod.pod.calls.table.size, timesForwarded()]).toEqual([0, 2]);
  });
});
