import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { CORDON_GRACE_MS } from '../../../../src/proxy/cluster/placement.ts';
import { encodePodMessage } from '../../../../src/proxy/cluster/pod-message.ts';
import { H, uriHeader, uriOf } from '../../../../src/sip/index.ts';
import { POD, proxyConfig, SHARD } from '../fakes.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../test-pod.ts';

const CAROL = '192.0.2.30';
const OWN_URI = 'sip:carol@203.0.113.1';
/** The second call, as its caller knows it and as Carol does. */
const AS_CALLER = 'second@a;to-tag=pod-1;from-tag=alice-2';
const AS_CAROL = 'masked@x;to-tag=carol-2;from-tag=pod-2';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod(proxyConfig({ topologyHiding: { callId: 'mask' } }));
  pod.mesh.setAlive('b');
});

/** The call to Carol that the transfer replaces. */
function addSecondCall(at: TestPod): Call {
  const record = at.newRecord();
  const [caller, callee] = record.legs;
  Object.assign(caller, { callId: 'second@a', localTag: 'pod-1', remoteTag: 'alice-2' });
  Object.assign(callee, { callId: 'masked@x', localTag: 'pod-2', remoteTag: 'carol-2' });
  callee.remoteTarget = `sip:carol@${CAROL}:5070`;
  return at.pod.calls.add(record, { name: 'up' });
}

/** Lets another pod, which has the second call, answer the question that the pod under test has asked. */
function answerQuestion(): void {
  const other = new TestPod();
  addSecondCall(other);
  const question = pod.mesh.sent.at(-1)?.message;
  if (question?.kind !== 'find') throw new Error('nothing was asked');
  other.events.dispatch({ kind: 'payload', from: 'a', bytes: encodePodMessage(question) });
  const answer = other.mesh.sent.at(-1)?.message;
  if (answer === undefined) throw new Error('nothing was answered');
  pod.events.dispatch({ kind: 'payload', from: 'b', bytes: encodePodMessage(answer) });
}

describe('a REFER to an endpoint of another call', () => {
  function refer(): void {
    const call = pod.addCall();
    const referTo = `Refer-To: "Carol" <${OWN_URI}?Require=replaces&Replaces=${encodeURIComponent(AS_CALLER)}>`;
    const request = callersRequest(call, 'REFER', 200);
    pod.receive(request.replace('Content-Length', `${referTo}\r\nContent-Length`));
  }

  /** The Refer-To that Bob gets, and its Replaces. */
  function received(): [string | undefined, string | undefined] {
    const referTo = pod.sentTo(BOB, 'REFER')[0]?.get(H.ReferTo);
    return [referTo, uriHeader(uriOf(referTo ?? ''), 'replaces')];
  }

  test('names that call as its far endpoint knows it', () => {
    addSecondCall(pod);
    refer();
    const [referTo, replaces] = received();
    expect(replaces).toBe(AS_CAROL);
    expect(referTo).toMatch(
      /^"Carol" <sip:carol@203.0.113.1\?Require=replaces&Replaces=masked%40x%3B[^>]*>$/,
    );
  });

  test('names that call as its far endpoint knows it, though another pod has the call', () => {
    refer();
    expect(received()).toEqual([undefined, undefined]);
    answerQuestion();
    expect(received()[1]).toBe(AS_CAROL);
  });

  test('is relayed as it is if no pod knows that call', () => {
    refer();
    pod.clock.advance(510);
    expect(received()[1]).toBe(AS_CALLER);
  });
});

describe('an INVITE that replaces a call', () => {
  const INVITE = requestText('INVITE', OWN_URI).replace('Content-Length', `Replaces: ${AS_CALLER}\r\n$&`);

  function invite(): void {
    pod.receive(INVITE);
  }

  /** One of three pods. It owns one shard, and pod b the other. */
  function twoShards(): TestPod {
    const created = new TestPod();
    created.pod.shards.replace([SHARD, 'other'].map((shard) => ({ shard, group: '' })));
    for (const name of ['b', 'c']) created.mesh.setAlive(name);
    created.mesh.lose('other', 'b');
    return created;
  }

  test('goes to the endpoint of that call, which knows it by other names', () => {
    addSecondCall(pod);
    invite();
    const [toCarol] = pod.sentTo(CAROL, 'INVITE');
    expect(toCarol?.requestUri).toBe(`sip:carol@${CAROL}:5070`);
    expect(toCarol?.get(H.Replaces)).toBe(AS_CAROL);
  });

  test('asks for the user that was called if the endpoint has none in its Contact, like Asterisk', () => {
    const { record } = addSecondCall(pod);
    record.requestUri = OWN_URI;
    record.legs[1].remoteTarget = `sip:${CAROL}:5070`;
    invite();
    expect(pod.sentTo(CAROL, 'INVITE')[0]?.requestUri).toBe(`sip:carol@${CAROL}:5070`);
  });

  test('cannot make that endpoint dial another number than that of its call', () => {
    const { record } = addSecondCall(pod);
    record.requestUri = 'sip:0301@203.0.113.1';
    record.legs[1].remoteTarget = `sip:${CAROL}:5070`;
    invite();
    expect(pod.sentTo(CAROL, 'INVITE')[0]?.requestUri).toBe(`sip:0301@${CAROL}:5070`);
  });

  test('goes to the pod that has that call', () => {
    invite();
    expect(pod.sent).toEqual([]);
    answerQuestion();
    expect(pod.mesh.sent.at(-1)).toMatchObject({ pod: 'b', message: { kind: 'handle', flow: CALLER } });
    expect(pod.lines).toEqual(['SIP/2.0 100 Trying']);
  });

  test('gets 503 if the pod that has that call cannot be reached', () => {
    invite();
    jest.spyOn(pod.mesh.view, 'send').mockReturnValue(false);
    answerQuestion();
    expect(pod.finalStatuses).toEqual(['503']);
  });

  test('stays at a cordoned pod that has that call, although other new calls leave it', () => {
    pod = twoShards();
    addSecondCall(pod);
    pod.pod.placement.isCordoned = true;
    pod.clock.advance(CORDON_GRACE_MS);
    invite();
    expect(pod.sentTo(CAROL, 'INVITE')).toHaveLength(1);
  });

  test.each([
    ['b', 'c'],
    ['c', 'b'],
  ])('goes from a pod without shards to %s, the new owner of that call, and not to %s', (owner, other) => {
    pod = twoShards();
    addSecondCall(pod);
    pod.mesh.lose(SHARD, owner);
    pod.mesh.lose('other', other);
    invite();
    expect(pod.mesh.sent.at(-1)).toMatchObject({ pod: owner, message: { kind: 'handle' } });
  });

  test('waits while that call is taken over', () => {
    pod = twoShards();
    pod.mesh.lose(SHARD, 'dead');
    pod.mesh.own('other');
    invite();
    pod.clock.advance(1_000);
    addSecondCall(pod);
    pod.mesh.own();
    pod.clock.advance(600);
    pod.grantClaims();
    expect(pod.sentTo(CAROL, 'INVITE')).toHaveLength(1);
  });

  test('waits at a pod that has that call, but not yet the whole shard', () => {
    pod.mesh.lose(SHARD, 'dead');
    pod.mesh.owners.set(SHARD, POD);
    addSecondCall(pod);
    invite();
    pod.mesh.own();
    pod.clock.advance(200);
    expect([pod.finalStatuses, pod.sentTo(CAROL, 'INVITE').length]).toEqual([[], 1]);
  });

  test.each([0, 700])(
    'goes to a pod that has that call after %i ms, while a shard has no owner',
    (afterMs) => {
      pod.mesh.lose(SHARD, 'dead');
      invite();
      pod.clock.advance(afterMs);
      answerQuestion();
      expect(pod.mesh.sent.at(-1)).toMatchObject({ pod: 'b', message: { kind: 'handle' } });
    },
  );

  test('follows its route if it comes back from a pod with an outdated copy of that call', () => {
    invite();
    answerQuestion();
    const bytes = encodePodMessage({ kind: 'handle', flow: { ...CALLER, via: POD }, text: INVITE });
    pod.events.dispatch({ kind: 'payload', from: 'b', bytes });
    expect(pod.sentTo('10.0.0.9', 'INVITE')).toHaveLength(1);
  });

  test('follows its route if no pod knows that call', () => {
    invite();
    pod.clock.advance(510);
    expect(pod.sentTo('10.0.0.9', 'INVITE').map((sent) => sent.get(H.Replaces))).toEqual([AS_CALLER]);
  });

  test('gets 404 if no route is open to its sender', () => {
    addSecondCall(pod);
    pod.receive(INVITE, { ...CALLER, listener: 'trunk' });
    expect(pod.lines).toEqual([expect.stringContaining('404')]);
  });
});
