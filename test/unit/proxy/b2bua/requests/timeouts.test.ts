import { describe, expect, test } from '@jest/globals';
import { decodeRingingCall, encodeRingingCall } from '../../../../../src/proxy/calls/ringing/ringing-call.ts';
import { proxyConfig, SHARD, takenOver } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const ADDRESSES = ['10.0.0.7', '10.0.0.8', '10.0.0.9'];
const [FIRST, SECOND, BACKUP] = ADDRESSES;
const BOTH = { ringing: '6s', answer: '20s' };

class TimedPod extends TestPod {
  constructor(ofTarget: object | undefined, ofRoute?: object) {
    const routes = [{ from: 'public', to: 'pbx', overflow: ['backup'], via: 'trunk', timeouts: ofRoute }];
    const targets = [
      { name: 'pbx', addresses: [FIRST, SECOND], timeouts: ofTarget },
      { name: 'backup', addresses: [BACKUP] },
    ];
    super(proxyConfig({ routes, targets }));
  }

  call(): this {
    this.receive(requestText('INVITE', 'sip:1@203.0.113.1'));
    return this;
  }

  respond(address: string, status: number): void {
    this.answer(this.sentTo(address, 'INVITE').at(-1), status, address);
  }

  /** The addresses that have got an INVITE after this further time. */
  calledAfter(ms: number): string[] {
    for (let passed = 0; passed < ms; passed += 100) this.clock.advance(100);
    return ADDRESSES.filter((address) => this.sentTo(address, 'INVITE').length > 0);
  }

  methodsAt(address: string): string[] {
    return this.sentTo(address).map(({ method }) => method);
  }
}

test.each([
  [BOTH, undefined, [100], 6_000],
  [BOTH, undefined, [100, 180], 20_000],
  [BOTH, undefined, [183], 20_000],
  [BOTH, { ringing: '2s' }, [100], 2_000],
  [BOTH, { ringing: '2s' }, [180], 20_000],
  [undefined, { answer: '5s' }, [100], 5_000],
  [{ answer: '5m' }, undefined, [180], 300_000],
  [undefined, undefined, [100], 190_000],
])(
  'with %j at the target and %j at the route, an address that says %j is cancelled after %d ms',
  (target, route, statuses, ms) => {
    const pod = new TimedPod(target, route).call();
    for (const status of statuses) pod.respond(FIRST, status);
    expect(pod.calledAfter(ms - 200)).toEqual([FIRST]);
    expect(pod.calledAfter(400 + ms / 50).slice(0, 2)).toEqual([FIRST, SECOND]);
    expect(pod.methodsAt(FIRST)).toEqual(['INVITE', 'CANCEL']);
  },
);

test('each address and target has its own time, and after the last the caller gets 408', () => {
  const pod = new TimedPod(undefined, BOTH).call();
  for (const address of ADDRESSES) {
    pod.respond(address, 180);
    pod.calledAfter(19_000);
    pod.respond(address, 180);
    expect(pod.finalStatuses).toEqual([]);
    pod.calledAfter(1_200);
  }
  expect(pod.cdrs).toMatchObject([{ status: 408, cause: 'unanswered', target: 'backup' }]);
});

test('the standbys learn of the next address at once', () => {
  const pod = new TimedPod({ ringing: '1200ms' }).call();
  pod.respond(FIRST, 100);
  pod.calledAfter(1_300);
  const [id] = pod.mesh.records.flatMap((entry) => entry.split('put ')[1] ?? []);
  expect(decodeRingingCall(pod.pod.records.read(SHARD, id)).tried.map(({ address }) => address)).toEqual([
    FIRST,
    SECOND,
  ]);
});

test('an answered call outlasts its timeouts', () => {
  const pod = new TimedPod(BOTH).call();
  pod.respond(FIRST, 200);
  expect(pod.calledAfter(25_000)).toEqual([FIRST]);
});

test('a callee whose answer crosses the CANCEL is hung up on, and its BYE does not reach the caller', () => {
  const pod = new TimedPod(BOTH).call();
  pod.respond(FIRST, 180);
  pod.calledAfter(20_200);
  pod.respond(FIRST, 200);
  const bye = requestText('BYE', pod.sentTo(FIRST)[0].contact.uri, { toTag: '1' }).replace(
    'tag=1',
    `tag=${FIRST}`,
  );
  pod.receive(bye.replaceAll('192.0.2.1', FIRST), { ...CALLER, address: FIRST, listener: 'trunk' });
  pod.respond(SECOND, 200);
  expect(pod.sentTo(CALLER.address).map(({ status, toTag }) => `${status} ${toTag}`)).toEqual([
    '100 ',
    `180 ${FIRST}`,
    `200 ${SECOND}`,
  ]);
  expect(pod.methodsAt(FIRST).slice(0, 4)).toEqual(['INVITE', 'CANCEL', 'ACK', 'BYE']);
});

describe('after a failover', () => {
  /** The second address got the call at 6 s, and has responded. */
  function takenOverAt(ms: number, status: number): TimedPod {
    const [dead, next] = [new TimedPod(BOTH).call(), new TimedPod(BOTH)];
    dead.respond(FIRST, 100);
    dead.calledAfter(6_100);
    dead.respond(SECOND, status);
    dead.calledAfter(600);
    const [id] = dead.mesh.records.flatMap((entry) => entry.split('put ')[1] ?? []);
    const call = decodeRingingCall(dead.pod.records.read(SHARD, id));
    call.record.legs[0].home.pod = 'b';
    next.calledAfter(ms);
    next.events.dispatch(
      takenOver([{ shard: SHARD, id, epoch: 1, version: 1, bytes: encodeRingingCall(call) }], {
        reason: 'dead',
      }),
    );
    next.clock.advance(10);
    next.answer(next.sentTo(SECOND, 'CANCEL')[0], 200, SECOND);
    next.clock.advance(10);
    const [question] = next.sentTo(SECOND, 'INVITE');
    next.sent.length = 0;
    next.answer(question, 481);
    return next;
  }

  test.each([
    [100, 3_000],
    [180, 17_000],
  ])('an address that has said %d has the rest of its time', (status, leftMs) => {
    const next = takenOverAt(9_000, status);
    next.respond(SECOND, status);
    expect(next.calledAfter(leftMs - 300)).toEqual([SECOND]);
    expect(next.calledAfter(600)).toEqual([SECOND, BACKUP]);
  });

  test('an address whose time is over is not called again', () => {
    expect(takenOverAt(13_000, 100).calledAfter(100)).toEqual([BACKUP]);
  });
});
