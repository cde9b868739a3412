import { beforeEach, describe, expect, test } from '@jest/globals';
import { buildLocator } from '../../../../../src/proxy/b2bua/dispatch/services.ts';
import { ENTER } from '../../../../../src/proxy/base/edit-key.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { RequestLocator } from '../../../../../src/proxy/b2bua/dispatch/locate-request.ts';
import type { RequestLocation } from '../../../../../src/proxy/b2bua/dispatch/request-location.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { proxyConfig, SHARD } from '../../fakes.ts';
import { ALICE, BOB, CALLER, callersRequest, message, requestText, TestPod } from '../../test-pod.ts';

const FROM_B: Flow = { ...CALLER, via: 'b' };
const OWN_URI = 'sip:c@203.0.113.1';

/** Longer than between two attempts to locate a held request. */
const RETRIED_MS = 110;

let pod: TestPod;
let locator: RequestLocator;

beforeEach(() => {
  const config = proxyConfig({ limits: { maxDialogs: 2 } });
  pod = new TestPod(config);
  locator = newLocator();
});

function newLocator(): RequestLocator {
  return buildLocator({ ...pod.pod, config: pod.config }, pod.pod);
}

function locate(text: string, flow = CALLER): RequestLocation {
  return locator.locate(message(text), flow);
}

/** Status of the pod's own response; undefined if there is none. */
function statusOf(location: RequestLocation): number | undefined {
  return 'answer' in location ? location.answer.status : undefined;
}

/** A BYE with a token, of a call that this pod does not have. */
function byeOf(token: string): string {
  return requestText('BYE', `${OWN_URI};rh=${token}a`, { toTag: '2' });
}

describe('a request outside any dialog', () => {
  test.each([
    ['OPTIONS', 200],
    ['REGISTER', 405],
    ['SUBSCRIBE', 405],
    ['PUBLISH', 405],
    ['BYE', 481],
  ])('%s is answered by the pod with %i', (method, status) => {
    expect(statusOf(locate(requestText(method, OWN_URI)))).toBe(status);
  });

  test('is dropped if it is an ACK', () => {
    expect(locate(requestText('ACK', OWN_URI))).toEqual({ kind: 'drop', reason: 'stray_ack' });
  });

  test('is answered without a transaction if it is malformed', () => {
    const location = locate(requestText('INVITE', OWN_URI).replace('CSeq: 1 INVITE', 'CSeq: 1 BYE'));
    expect([location.kind, statusOf(location)]).toEqual(['refuse', 400]);
  });

  test('may require any extension of the far end, but not of the pod', () => {
    const requiring = (method: string, header: string): string =>
      requestText(method, OWN_URI).replace('Content-Length', `${header}\r\nContent-Length`);
    expect(locate(requiring('INVITE', 'Require: siprec')).kind).toBe('newCall');
    expect(statusOf(locate(requiring('INVITE', 'Proxy-Require: sec-agree')))).toBe(420);
    expect(statusOf(locate(requiring('OPTIONS', 'Require: siprec')))).toBe(420);
  });

  test('gets 513 if it is longer than the limit', () => {
    const long = (toTag: string): string =>
      requestText('INVITE', OWN_URI, { toTag }).replace(
        'Contact:',
        `Subject: ${'x'.repeat(8000)}\r\n`.repeat(5) + 'Contact:',
      );
    expect(statusOf(locate(long('')))).toBe(513);
    expect(locate(long('2')).kind).toBe('offer');
  });

  test('is accepted by default with the 21 kB of an offer with two video streams, unless the limit is lower', () => {
    const offer = 'a=rtcp-fb:96 nack pli\r\n'.repeat(920);
    const invite = requestText('INVITE', OWN_URI).replace(
      'Content-Length: 0\r\n\r\n',
      `Content-Type: application/sdp\r\nContent-Length: ${offer.length}\r\n\r\n${offer}`,
    );
    expect(locate(invite).kind).toBe('newCall');
    pod = new TestPod(proxyConfig({ limits: { messageBytes: 16_384 } }));
    locator = newLocator();
    expect(statusOf(locate(invite))).toBe(513);
  });

  test('follows its route if it is an INVITE or a MESSAGE', () => {
    const addressee = { kind: 'route', route: { target: 'pbx', via: 'trunk' } };
    expect(locate(requestText('INVITE', OWN_URI))).toMatchObject({
      kind: 'newCall',
      addressee,
      shard: SHARD,
    });
    expect(locate(requestText('MESSAGE', OWN_URI))).toMatchObject({ kind: 'standalone', addressee });
  });

  test('follows a route that names its method, unless it is an OPTIONS for the pod itself', () => {
    const match = { methods: ['OPTIONS', 'PUBLISH'] };
    pod.pod.routes.replace(proxyConfig({ routes: [{ from: 'public', match, to: 'pbx', via: 'trunk' }] }));
    expect(locate(requestText('PUBLISH', OWN_URI)).kind).toBe('standalone');
    expect(locate(requestText('OPTIONS', OWN_URI)).kind).toBe('standalone');
    expect(locate(requestText('OPTIONS', 'sip:example.com')).kind).toBe('standalone');
    expect(statusOf(locate(requestText('OPTIONS', 'sip:203.0.113.1')))).toBe(200);
    const lastHop = requestText('OPTIONS', OWN_URI).replace('Max-Forwards: 70', 'Max-Forwards: 0');
    expect(statusOf(locate(lastHop))).toBe(200);
  });

  test('gets 404 if no route matches', () => {
    expect(statusOf(locate(requestText('INVITE', OWN_URI), { ...CALLER, listener: 'trunk' }))).toBe(404);
  });
});

describe('a new call', () => {
  test('waits for a moment if no pod owns a shard, and then gets 503 with Retry-After', () => {
    pod.mesh.owners.clear();
    pod.receive(requestText('INVITE', OWN_URI));
    expect(pod.finalStatuses).toEqual([]);
    pod.clock.advance(2_500);
    expect(pod.sent.at(-1).text).toMatch(/^SIP\/2\.0 503 [^]*Retry-After/);
  });

  test('gets 503 if the pod has its maximum of calls', () => {
    pod.addCall();
    pod.addCall();
    expect(statusOf(locate(requestText('INVITE', OWN_URI)))).toBe(503);
  });

  test('goes to a pod that owns a shard, or is held if that pod cannot be reached', () => {
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    expect(locate(requestText('INVITE', OWN_URI))).toEqual({
      kind: 'pod',
      pod: 'b',
      call: undefined,
      otherwise: { kind: 'hold', shard: SHARD },
    });
  });

  test('to the token of a call here is for the endpoint that the token names, if a route leads to its target', () => {
    const { record } = pod.addCall();
    record.legs[1].target = 'pbx';
    expect(locate(requestText('INVITE', `${OWN_URI};rh=${record.id}b`))).toMatchObject({
      kind: 'newCall',
      addressee: { kind: 'endpoint', record, leg: 1 },
    });
  });

  test('to the token of a call elsewhere goes to the owner of that call', () => {
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    expect(locate(requestText('INVITE', `${OWN_URI};rh=${pod.newToken()}b`))).toMatchObject({
      kind: 'pod',
      pod: 'b',
    });
  });
});

describe('a request inside a call', () => {
  test.each([
    ['up', 'call'],
    ['ending', 'call'],
    ['finishing', 'call'],
    ['relayed', 'call'],
  ] as const)('belongs here while the call is %s and this pod owns its shard', (name, kind) => {
    const call = pod.addCall();
    call[ENTER]({ name });
    expect(locate(callersRequest(call, 'INFO', 200))).toEqual({ kind, call });
  });

  test('is held while the former owner finishes an exchange of the call', () => {
    const call = pod.addCall();
    call[ENTER]({ name: 'awaited', pod: 'b', untilMs: 1 });
    expect(locate(callersRequest(call, 'INFO', 200))).toEqual({ kind: 'hold', shard: SHARD });
  });

  test('at the wrong pod goes to the owner, with the record of the call', () => {
    const call = pod.addCall();
    call[ENTER]({ name: 'relayed' });
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    expect(locate(callersRequest(call, 'INFO', 200))).toEqual({
      kind: 'pod',
      pod: 'b',
      call,
      otherwise: { kind: 'hold', shard: SHARD },
    });
  });

  test('belongs to this pod while it finishes an exchange, though another pod owns the shard', () => {
    const call = pod.addCall();
    call[ENTER]({ name: 'finishing' });
    pod.mesh.lose(SHARD, 'b');
    expect(locate(callersRequest(call, 'INFO', 200))).toEqual({ kind: 'call', call });
  });

  test('is found by Call-ID and tags if its sender drops the token', () => {
    const call = pod.addCall();
    const text = callersRequest(call, 'INFO', 200).replace(/;rh=\w+/, '');
    call.record.legs[0].peer = { address: '198.51.100.7', port: 40_000 };
    expect(locate(text, { ...CALLER, address: '198.51.100.7' })).toEqual({ kind: 'call', call });
    expect(locate(text, { ...CALLER, address: ALICE })).toEqual({ kind: 'call', call });
  });

  test('is refused if it has no token and does not come from the address of its endpoint', () => {
    const call = pod.addCall();
    const text = callersRequest(call, 'BYE', 200).replace(/;rh=\w+/, '');
    expect(locate(text, { ...CALLER, address: BOB })).toMatchObject({
      kind: 'refuse',
      reason: 'unknown_source',
    });
  });
});

describe('a request with a token of an unknown call', () => {
  test('gets 481 from the owner of the shard', () => {
    expect(statusOf(locate(byeOf(pod.newToken())))).toBe(481);
  });

  test('gets 481 from any pod if no pod of the cluster made the token', () => {
    const token = pod.newToken();
    pod.mesh.owners.clear();
    const forged = token.slice(0, -1) + (token.endsWith('0') ? '1' : '0');
    expect(statusOf(locate(byeOf(forged)))).toBe(481);
  });

  test.each([
    [
      'no owner is known',
      () => {
        pod.mesh.owners.clear();
      },
    ],
    [
      'the owner is dead',
      () => {
        pod.mesh.lose(SHARD, 'b');
      },
    ],
    [
      'this pod is elected but does not have all copies yet',
      () => {
        pod.mesh.view.update({ kind: 'paused', shard: SHARD, epoch: 9, to: 'b' });
      },
    ],
  ])('is held while %s', (_why, arrange) => {
    arrange();
    expect(locate(byeOf(pod.newToken()))).toEqual({ kind: 'hold', shard: SHARD });
  });

  test('is held by a pod that has just started, until it knows the shard and its owner', () => {
    const { held } = pod.pod;
    const { shards } = pod.pod;
    const bye = byeOf(pod.newToken('later'));
    shards.replace([]);
    pod.receive(bye);
    expect([held.size, pod.lines]).toEqual([1, []]);
    shards.replace([{ shard: 'later', group: '' }]);
    pod.mesh.setAlive('b');
    pod.mesh.lose('later', 'b');
    pod.clock.advance(RETRIED_MS);
    expect(pod.mesh.sent).toMatchObject([{ pod: 'b', message: { kind: 'handle', text: bye } }]);
  });

  test('is offered to the other pods if this one does not know its shard', () => {
    expect(locate(byeOf(pod.newToken('newer')))).toEqual({ kind: 'offer' });
  });

  test('is held if this pod has just woken from a pause in which its lease ended', () => {
    const request = callersRequest(pod.addCall(), 'INFO', 200);
    pod.mesh.isFreshlyAwake = true;
    expect(locate(request).kind).toBe('call');
    pod.mesh.hasLease = false;
    expect(locate(request)).toEqual({ kind: 'hold', shard: SHARD });
  });

  test('is relayed by a pod that has lost its lease but has not slept', () => {
    const request = callersRequest(pod.addCall(), 'INFO', 200);
    pod.mesh.hasLease = false;
    expect(locate(request).kind).toBe('call');
  });

  test.each(['b', 'c'])('is forwarded a second time, to pod %s, only after it was held', (owner) => {
    pod.mesh.setAlive(owner);
    pod.mesh.lose(SHARD, owner);
    const request = message(byeOf(pod.newToken()));
    expect(locator.locate(request, FROM_B).kind).toBe('hold');
    pod.pod.held.add(request, { kind: 'hold', shard: SHARD }, 0);
    expect(locator.locate(request, FROM_B)).toMatchObject({ kind: 'pod', pod: owner });
  });
});

describe('a request without a token that matches nothing here', () => {
  test.each(['INFO', 'CANCEL'])('is offered to the other pods if it is a %s', (method) => {
    expect(locate(requestText(method, OWN_URI, { toTag: '2' }))).toEqual({ kind: 'offer' });
  });

  test('is held until every shard has an owner', () => {
    const request = requestText('INFO', OWN_URI, { toTag: '2' });
    pod.mesh.owners.clear();
    expect(locate(request)).toEqual({ kind: 'hold', shard: SHARD, isUnknown: true });
  });

  test('is held by a new owner that is still fetching copies', () => {
    const request = requestText('INFO', OWN_URI, { toTag: '2' });
    pod.mesh.view.update({ kind: 'paused', shard: SHARD, epoch: 1, to: 'b' });
    expect(locate(request, FROM_B)).toEqual({ kind: 'hold', shard: SHARD, isUnknown: true });
  });

  test('is not offered again by a pod that it was offered to', () => {
    const location = locate(requestText('INFO', OWN_URI, { toTag: '2' }), FROM_B);
    expect(location).toEqual({ kind: 'drop', reason: 'unknown_forwarded' });
  });

  test.each([
    [
      'knows no owner yet, as right after its start',
      () => {
        pod.mesh.owners.clear();
      },
    ],
    [
      'knows only a dead owner',
      () => {
        pod.mesh.lose(SHARD, 'b');
      },
    ],
    [
      'still fetches copies',
      () => {
        pod.mesh.view.update({ kind: 'paused', shard: SHARD, epoch: 9, to: 'b' });
      },
    ],
  ])('is held while this pod %s', (_why, arrange) => {
    arrange();
    for (const flow of [CALLER, FROM_B])
      expect(locate(requestText('BYE', OWN_URI, { toTag: '2' }), flow)).toEqual({
        kind: 'hold',
        shard: SHARD,
        isUnknown: true,
      });
  });
});

describe('a request of an open transaction', () => {
  test('belongs to it if it is a retransmission', () => {
    pod.receive(requestText('INVITE', OWN_URI));
    expect(locate(requestText('INVITE', OWN_URI)).kind).toBe('transaction');
  });

  test('cancels the INVITE with the same branch', () => {
    pod.receive(requestText('INVITE', OWN_URI));
    expect(locate(requestText('CANCEL', OWN_URI, { branch: 'INVITE' })).kind).toBe('cancel');
  });
});

describe('a pod whose calls use all the memory that they may have', () => {
  const body = 'x'.repeat(40_000);
  const long = (call: Call): string =>
    callersRequest(call, 'INVITE', 200).replace(
      'Content-Length: 0\r\n\r\n',
      `Content-Length: 40000\r\n\r\n${body}`,
    );

  test('accepts no new calls, and no long messages that would make its calls grow', () => {
    const config = proxyConfig({ limits: { callBytes: 1_000_000 } });
    pod = new TestPod(config);
    locator = newLocator();
    const call = pod.addCall();
    expect([locate(requestText('INVITE', OWN_URI)).kind, locate(long(call)).kind]).toEqual([
      'newCall',
      'call',
    ]);
    call.record.legs[0].sdpReceived = 'x'.repeat(1_000_000);
    call.measure();
    expect([statusOf(locate(requestText('INVITE', OWN_URI))), statusOf(locate(long(call)))]).toEqual([
      503, 503,
    ]);
    expect(locate(callersRequest(call, 'BYE', 201)).kind).toBe('call');
    pod.pod.calls.end(call);
    call.measure();
    expect([pod.pod.calls.bytes, locate(requestText('INVITE', OWN_URI)).kind]).toEqual([0, 'newCall']);
  });
});
