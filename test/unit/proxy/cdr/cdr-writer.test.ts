import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { buildResponse } from '../../../../src/sip/index.ts';
import { SHARD } from '../fakes.ts';
import { BOB, callersRequest, TestPod } from '../test-pod.ts';

const LINE = '{"cdr":"of another pod"}';

let pod: TestPod;
let call: Call;

beforeEach(() => {
  pod = new TestPod();
  call = pod.addCall();
});

function close(): void {
  pod.pod.closer.close(call, 'bye');
}

/** Another pod saw the end of the call. */
function receive(): void {
  pod.pod.owners.endedElsewhere('b', { shard: SHARD, id: call.record.id, line: LINE });
}

describe('a pod that sees the end of a call', () => {
  test('writes the CDR at once if it holds the lease, whatever the log level is', () => {
    close();
    expect(pod.cdrs).toMatchObject([{ cdr: call.record.id.slice(0, 27), cause: 'bye' }]);
  });

  test('gives the CDR to the owner of the shard', () => {
    pod.mesh.lose(SHARD, 'b');
    close();
    const line = expect.stringContaining('"cause":"bye"');
    expect(pod.mesh.sent).toEqual([
      { pod: 'b', message: { kind: 'ended', shard: SHARD, id: call.record.id, line } },
    ]);
    expect(pod.cdrs).toEqual([]);
  });

  test('waits for the lease, since another pod may own the shard by now', () => {
    pod.mesh.hasLease = false;
    close();
    pod.clock.advance(1_000);
    expect(pod.cdrs).toEqual([]);
    pod.mesh.hasLease = true;
    pod.clock.advance(1_000);
    expect(pod.cdrs).toHaveLength(1);
    pod.clock.advance(100_000);
    expect(pod.cdrs).toHaveLength(1);
  });

  test('waits for a connection to the new owner', () => {
    pod.mesh.isLinked = false;
    pod.mesh.lose(SHARD, 'b');
    close();
    pod.mesh.isLinked = true;
    pod.clock.advance(600);
    expect(pod.mesh.sent).toMatchObject([{ pod: 'b', message: { kind: 'ended' } }]);
    expect(pod.cdrs).toEqual([]);
  });

  test('repeats the CDR until the owner has written it, since a stream may break', () => {
    pod.mesh.lose(SHARD, 'b');
    close();
    pod.clock.advance(1_100);
    pod.pod.inbox.deliver('b', { kind: 'written', id: call.record.id, isRefused: false });
    pod.clock.advance(100_000);
    expect([pod.mesh.sent.length, pod.cdrs]).toEqual([3, []]);
  });

  test('gives it to no later owner while the first one may have written it', () => {
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    close();
    pod.mesh.lose(SHARD, 'c');
    pod.clock.advance(600);
    pod.pod.inbox.deliver('b', { kind: 'written', id: call.record.id, isRefused: true });
    pod.clock.advance(500);
    const given = pod.mesh.sent.filter(({ message }) => message.kind === 'ended');
    expect(given.map((sent) => sent.pod)).toEqual(['b', 'b', 'c']);
  });

  test('writes the CDR itself after a minute', () => {
    pod.mesh.hasLease = false;
    close();
    pod.clock.advance(61_000);
    expect(pod.cdrs).toHaveLength(1);
  });

  test('leaves the CDR to an owner that has got it at the end of that minute', () => {
    pod.mesh.hasLease = false;
    close();
    pod.clock.advance(59_000);
    pod.mesh.lose(SHARD, 'b');
    pod.clock.advance(3_000);
    pod.pod.inbox.deliver('b', { kind: 'written', id: call.record.id, isRefused: false });
    pod.clock.advance(100_000);
    expect(pod.cdrs).toEqual([]);
  });

  test('writes the CDR itself when it stops', async () => {
    pod.mesh.hasLease = false;
    close();
    await pod.pod.stop();
    expect(pod.cdrs).toHaveLength(1);
  });

  test('does so for a call with a media relay that ends in the last batch of datagrams, too', async () => {
    call.record.media = { target: 'relays', relay: { address: '10.0.0.31', port: 2223 } };
    pod.receive(callersRequest(call, 'BYE', 200));
    pod.lastBatch.push(...pod.sentTo(BOB, 'BYE').map((bye) => buildResponse(bye, 200)));
    pod.mesh.hasLease = false;
    await pod.pod.stop();
    expect(pod.cdrs).toMatchObject([{ cause: 'bye' }]);
  });
});

describe('an owner to which another pod reports the end of a call', () => {
  test('writes the CDR of that pod instead of its own', () => {
    receive();
    close();
    expect(pod.cdrs).toEqual([JSON.parse(LINE)]);
  });

  test('writes a repeated CDR once, and confirms each', () => {
    receive();
    receive();
    expect(pod.cdrs).toHaveLength(1);
    expect(pod.mesh.sent.map(({ message }) => message.kind)).toEqual(['written', 'written']);
  });

  test('writes no second CDR for a call that it has ended itself', () => {
    call.record.formerPods = ['b'];
    close();
    receive();
    expect(pod.cdrs).toMatchObject([{ pods: ['b', 'a'] }]);
  });
});
