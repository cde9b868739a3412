import { beforeEach, describe, expect, test } from '@jest/globals';
import { CHOICE_LIMIT_MS } from '../../../../../src/proxy/b2bua/requests/target-choices.ts';
import { EPOCH, proxyConfig, SHARD } from '../../fakes.ts';
import { requestText, TestPod } from '../../test-pod.ts';

const [PBX, SALES, SUPPORT] = ['10.0.0.9', '10.0.0.10', '10.0.0.11'];
const URI = 'sip:c@203.0.113.1';
const INVITE = requestText('INVITE', URI);
const CONFIG = {
  shards: [SHARD, 'other'],
  limits: { callsPerSource: 2 },
  targets: [
    { name: 'pbx', addresses: [PBX] },
    { name: 'sales', addresses: [SALES], maxCalls: 1 },
    { name: 'support', addresses: [SUPPORT] },
  ],
};

let pod: TestPod;
/** What answers each question that the hook has got. */
let asked: ((answer: object) => void)[];

function podWith(changes = {}, post = remember) {
  const { routes = [{ from: 'public', to: 'pbx', via: 'trunk' }] } = changes;
  const hook = { url: 'http://router.example', timeout: '10s', onFailure: 'Reject' };
  const config = proxyConfig({ ...CONFIG, ...changes, routes: routes.map((route) => ({ ...route, hook })) });
  return new TestPod(config, undefined, undefined, { hookClient: { post } });
}

function remember(_hook, _json, use) {
  asked.push((answer) => use(JSON.stringify(answer)));
  return () => undefined;
}

function otherInvite(id: string): string {
  return requestText('INVITE', URI, { branch: id }).replace('Call-ID: x', `Call-ID: ${id}`);
}

function handOver(): void {
  pod.pod.ringing.withdraw(SHARD);
  pod.mesh.lose(SHARD, 'b');
}

function called(): string[] {
  return [PBX, SALES, SUPPORT].filter((address) => pod.sentTo(address, 'INVITE').length > 0);
}

beforeEach(() => {
  asked = [];
  pod = podWith();
});

describe('while the targets of a call are being chosen', () => {
  test('the caller gets 100, and a repeated INVITE does not ask again', () => {
    pod.receive(INVITE);
    expect(pod.lines).toEqual(['SIP/2.0 100 Trying']);
    pod.receive(INVITE);
    expect(asked).toHaveLength(1);
  });

  test('a CANCEL ends the call, and the late choice calls nobody', () => {
    pod.receive(INVITE);
    pod.receive(requestText('CANCEL', URI, { branch: 'INVITE' }));
    asked[0]({});
    expect(pod.finalStatuses).toEqual(['200', '487']);
    expect(called()).toEqual([]);
    expect(pod.cdrs).toMatchObject([{ status: 487, cause: 'cancelled', endedBy: 'caller' }]);
  });

  test('the caller gets 503 if that takes too long', () => {
    pod.receive(INVITE);
    pod.clock.advance(9_900);
    expect(pod.finalStatuses).toEqual([]);
    pod.clock.advance(200);
    asked[0]({});
    expect(pod.finalStatuses).toEqual(['503']);
    expect(called()).toEqual([]);
  });

  test('it counts towards the limit of its source, until it is refused', () => {
    for (const id of ['a', 'b', 'c']) pod.receive(otherInvite(id));
    expect([asked.length, pod.finalStatuses]).toEqual([2, ['503']]);
    asked[0]({ reject: { status: 404 } });
    pod.receive(otherInvite('d'));
    expect(asked).toHaveLength(3);
  });

  test.each([
    ['target', { routes: [{ from: 'public', to: 'sales', via: 'trunk' }] }],
    ['route', { routes: [{ from: 'public', to: 'pbx', via: 'trunk', maxCalls: 1 }] }],
    ['pod', { limits: { maxDialogs: 1 } }],
  ])('another call may fill the %s: the caller gets 503', (_what, changes) => {
    pod = podWith(changes);
    for (const id of ['a', 'b']) pod.receive(otherInvite(id));
    for (const use of asked) use({});
    expect([asked.length, pod.pod.calls.size, pod.finalStatuses]).toEqual([2, 1, ['503']]);
  });

  test('a pod that shuts down stays until the caller has a final response', async () => {
    pod = podWith({ drain: { relayWait: '1s' } });
    pod.receive(INVITE);
    let finals;
    void pod.pod
      .newDrain(() => [])
      .run()
      .then(() => (finals = pod.finalStatuses));
    for (let step = 0; step < 1_000 && !finals; step++) {
      pod.clock.advance(100);
      await new Promise(setImmediate);
    }
    expect(finals).toContain('503');
  });

  test('the pod may lose its shard: the call gets another one', () => {
    pod.receive(INVITE);
    handOver();
    pod.mesh.own('other');
    asked[0]({});
    expect([...pod.pod.calls.values()].map(({ record }) => record.shard)).toEqual(['other']);
  });

  test('the pod may lose its last shard: it finishes the call in its former epoch, and gives it to the new owner', () => {
    pod.receive(INVITE);
    handOver();
    asked[0]({});
    expect([...pod.pod.calls.values()].map(({ record }) => record.epoch)).toEqual([EPOCH]);
    pod.answer(pod.sentTo(PBX, 'INVITE')[0], 200);
    expect(pod.finalStatuses).toEqual(['200']);
    expect(pod.mesh.sent).toContainEqual(
      expect.objectContaining({ pod: 'b', message: expect.objectContaining({ kind: 'adopt' }) }),
    );
  });
});

describe('the choice', () => {
  test('leads the call to its targets in order, instead of those of the route', () => {
    pod.receive(INVITE);
    asked[0]({ targets: ['support', 'sales'] });
    expect(called()).toEqual([SUPPORT]);
    pod.answer(pod.sentTo(SUPPORT, 'INVITE')[0], 503);
    pod.answer(pod.sentTo(SALES, 'INVITE')[0], 200);
    expect([called(), pod.finalStatuses]).toEqual([[SALES, SUPPORT], ['200']]);
    expect(pod.pod.calls.countOf('sales')).toBe(1);
  });

  test('passes over a target that is full', () => {
    for (const id of ['a', 'b']) pod.receive(otherInvite(id));
    for (const use of asked) use({ targets: ['sales', 'support'] });
    expect([SALES, SUPPORT].map((to) => pod.sentTo(to, 'INVITE').length)).toEqual([1, 1]);
  });

  test('counts once, and no timer answers the call afterwards', () => {
    pod.receive(INVITE);
    asked[0]({});
    asked[0]({ targets: ['sales'] });
    pod.answer(pod.sentTo(PBX, 'INVITE')[0], 180);
    pod.clock.advance(2 * CHOICE_LIMIT_MS);
    expect([called(), pod.finalStatuses]).toEqual([[PBX], []]);
  });

  test('gives the caller 503 if it names no known target', () => {
    pod.receive(INVITE);
    asked[0]({ targets: ['unknown'] });
    expect([pod.finalStatuses, called()]).toEqual([['503'], []]);
  });

  test.each([180, 200, 700])('cannot answer with %i: the caller gets 403', (status) => {
    pod.receive(INVITE);
    asked[0]({ reject: { status } });
    expect(pod.lines.slice(1)).toEqual(['SIP/2.0 403 Forbidden']);
  });

  test('applies to a MESSAGE, too', () => {
    pod.receive(requestText('MESSAGE', URI));
    asked[0]({ targets: ['support'] });
    expect(pod.sent.map(({ flow }) => flow.address)).toEqual([SUPPORT]);
  });
});

test('an error of the chooser is counted, and the caller gets 503', async () => {
  pod = podWith({}, () => {
    throw new Error('injected');
  });
  pod.receive(INVITE);
  expect(pod.finalStatuses).toEqual(['503']);
  expect(await pod.metric('rehome_drops_total{reason="internal_error"}')).toBe(1);
});
