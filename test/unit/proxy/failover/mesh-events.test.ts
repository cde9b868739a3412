import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { decodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { encodePodMessage, type PodMessage } from '../../../../src/proxy/cluster/pod-message.ts';
import { copyOfRecord, SHARD, takenOver } from '../fakes.ts';
import { ALICE, BOB, CALLER, callersRequest, message, requestText, TestPod } from '../test-pod.ts';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
});

function receive(from: string, podMessage: PodMessage): void {
  pod.events.dispatch({ kind: 'payload', from, bytes: encodePodMessage(podMessage) });
}

describe('an effect of the mesh', () => {
  test('that causes an error is counted, and the next one is handled', async () => {
    jest.spyOn(pod.pod.owners, 'ownerChanged').mockImplementation(() => {
      throw new Error('injected');
    });
    for (const epoch of [2, 3]) {
      const owner = { epoch, pod: 'b', boot: 'x' };
      pod.events.dispatch({ kind: 'owner', shard: SHARD, owner });
    }
    expect(await pod.metric('rehome_drops_total{reason="internal_error"}')).toBe(2);
  });

  test('updates the view of the mesh before the calls', () => {
    pod.mesh.lose(SHARD, 'b');
    pod.receive(requestText('BYE', `sip:c@203.0.113.1;rh=${pod.newToken()}a`, { toTag: '2' }));
    expect(pod.lines).toEqual([]);
    pod.mesh.owners.set(SHARD, 'a');
    pod.events.dispatch(takenOver([]));
    expect(pod.lines).toEqual([expect.stringContaining('481')]);
  });
});

test('the mesh reads the records of answered calls, and nothing for a call that does not ring', () => {
  const { record } = pod.addCall();
  expect(decodeRecord(pod.pod.records.read(SHARD, record.id) ?? new Uint8Array())?.id).toBe(record.id);
  expect(pod.pod.records.read(SHARD, 'ringing:1')).toBeUndefined();
});

describe('while the backlog waits for its next slice', () => {
  beforeEach(() => {
    pod.pod.backlog.append(() => {
      pod.clock.sleep(100);
    });
  });

  test('a request that another pod could not send fails only after the messages before that report', () => {
    const unsent = jest.spyOn(pod.pod.transactions, 'unsent');
    receive('b', { kind: 'unsent', key: 'k' });
    expect(unsent).not.toHaveBeenCalled();
    pod.clock.advance(20);
    expect(unsent).toHaveBeenCalledWith('k', 'b');
  });
});

describe('a message of another pod', () => {
  test('the owner learns the record that comes with a request before it handles the request', () => {
    pod.events.dispatch(takenOver([]));
    const call = new TestPod().addCall();
    const text = callersRequest(call, 'INFO', 200);
    receive('b', { kind: 'handle', flow: CALLER, text, record: copyOfRecord(call.record) });
    expect(pod.mesh.records).toContain(`merge ${call.record.id}`);
    expect(pod.lines).toContainEqual(expect.stringMatching(/^INFO sip:bob@/));
  });

  test('makes this pod answer through a socket of the other one', () => {
    const text = requestText('BYE', `sip:c@203.0.113.1;rh=${pod.newToken()}a`, { toTag: '2' });
    receive('b', { kind: 'handle', flow: CALLER, text });
    expect(pod.mesh.sent).toMatchObject([{ pod: 'b', message: { kind: 'emit', flow: CALLER } }]);
    expect(pod.sent).toEqual([]);
  });

  test('makes this pod answer through its own socket if the request had come here first', () => {
    const text = callersRequest(pod.addCall(), 'INFO', 200);
    receive('b', { kind: 'handle', flow: { ...CALLER, via: 'a' }, text });
    pod.answer(pod.sentTo(BOB, 'INFO')[0], 200);
    expect(pod.sent.at(-1)).toMatchObject({ flow: CALLER, text: expect.stringMatching(/^SIP\/2.0 200/) });
    expect(pod.mesh.sent).toEqual([]);
  });

  test('that offers a request is declined if the request belongs to nothing here', () => {
    const text = requestText('INFO', 'sip:c@203.0.113.1', { toTag: '2' });
    receive('b', { kind: 'offer', offerId: 7, flow: CALLER, text });
    expect(pod.mesh.sent).toEqual([{ pod: 'b', message: { kind: 'decline', offerId: 7 } }]);
  });

  test('that offers a request gets no reply while this pod still takes over a shard', () => {
    pod.mesh.view.update({ kind: 'paused', shard: SHARD, epoch: 9, to: 'b' });
    receive('b', {
      kind: 'offer',
      offerId: 7,
      flow: CALLER,
      text: requestText('BYE', 'sip:x@y', { toTag: '2' }),
    });
    expect(pod.mesh.sent).toEqual([]);
  });

  test.each(['INFO', 'INVITE', 'BYE'])('that offers a request of a call here is accepted: %s', (method) => {
    const first = new TestPod();
    first.mesh.setAlive('b');
    const text = callersRequest(pod.addCall(), method, 200).replace(/;rh=\w+/, '');
    const body = 'v=0\r\n'.repeat(1000);
    first.receive(
      text.replace('Content-Length: 0\r\n\r\n', `Content-Length: ${String(body.length)}\r\n\r\n${body}`),
      { ...CALLER, address: ALICE },
    );
    const [offer] = first.mesh.sent;
    if (offer?.message.kind !== 'offer') throw new Error('nothing was offered');
    expect(offer.message.text.length).toBeLessThan(400);
    receive('b', offer.message);
    expect(pod.lines).toEqual([]);
    const { offerId } = offer.message;
    expect(pod.mesh.sent).toEqual([{ pod: 'b', message: { kind: 'accept', offerId } }]);

    first.pod.messenger.accepted('b', offerId);
    first.pod.messenger.accepted('c', offerId);
    const [, handed, ...more] = first.mesh.sent;
    if (handed?.message.kind !== 'handle') throw new Error('nothing was handed over');
    expect([handed.pod, more]).toEqual(['b', []]);
    receive('b', handed.message);
    expect(pod.lines).toContainEqual(expect.stringMatching(new RegExp(`^${method} sip:bob@`)));
    expect(pod.sent.at(-1)?.text).toContain(body);
  });

  test('that answers a forwarded request is sent on, and the request is no longer awaited', () => {
    const { forwarded } = pod.pod;
    const request = message(requestText('INFO', 'sip:c@203.0.113.1', { toTag: '2' }));
    forwarded.add('b', { request, flow: CALLER }, 0, { stream: pod.mesh.streamTo(), frame: 1 });
    const text = request.text.replace(/^.*\r\n/, 'SIP/2.0 200 OK\r\n');
    receive('b', { kind: 'emit', flow: CALLER, text });
    expect(pod.sent).toEqual([{ flow: CALLER, text }]);
    expect(forwarded.size).toBe(0);
  });

  test('that cannot be read is counted', async () => {
    pod.events.dispatch({ kind: 'payload', from: 'b', bytes: Uint8Array.of(99) });
    expect(await pod.metric('rehome_drops_total{reason="pod_message"}')).toBe(1);
  });
});
