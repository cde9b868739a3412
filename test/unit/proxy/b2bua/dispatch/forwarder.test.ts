import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { FloodGuard } from '../../../../../src/proxy/b2bua/admission/flood-guard.ts';
import { encodePodMessage, type PodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import { buildResponse, serverKey } from '../../../../../src/sip/index.ts';
import { proxyConfig, SHARD } from '../../fakes.ts';
import { CALLER, callersRequest, message, requestText, TestPod } from '../../test-pod.ts';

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

test.each([180, 486])('a pod answers a forwarded INVITE with 100, and repeats it until the %i', (status) => {
  pod.receive(INVITE);
  expect([pod.lines, timesForwarded()]).toEqual([['SIP/2.0 100 Trying'], 1]);
  pod.clock.advance(2_000);
  expect(timesForwarded()).toBe(3);
  respond(status);
  pod.clock.advance(30_000);
  expect(timesForwarded()).toBe(3);
});

test.each(['UDP', 'TCP'])(
  'an INVITE over %s gets 503 within seconds if the other pod does not hear this one',
  (transport) => {
    pod.receive(INVITE, { ...CALLER, transport });
    pod.clock.advance(7_000);
    expect([timesForwarded(), pod.finalStatuses]).toEqual([4, []]);
    pod.clock.advance(1_700);
    expect(pod.finalStatuses[0]).toBe('503');
    // Its copies may still arrive there.
    pod.clock.advance(10_000);
    receiveFromPod({ kind: 'claim', key: serverKey(message(INVITE)), isRinging: false });
    expect(pod.mesh.sent.at(-1).message).toMatchObject({ kind: 'claimed', isTaken: true });
  },
);

test('a pod that hears this one may hold a forwarded INVITE for longer', () => {
  pod.receive(INVITE);
  pod.clock.advance(1_000);
  receiveFromPod({ kind: 'caughtUp', question: 1_000 });
  pod.clock.advance(10_500);
  expect(pod.finalStatuses).toEqual([]);
  pod.clock.advance(1_800);
  expect(pod.finalStatuses[0]).toBe('503');
});

test('a REGISTER gets 503 if its shard stays without an owner', () => {
  pod = new TestPod(
    proxyConfig({ routes: [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['REGISTER'] } }] }),
  );
  pod.mesh.lose(SHARD, 'b');
  pod.receive(requestText('REGISTER', 'sip:203.0.113.1'));
  pod.clock.advance(10_300);
  expect(pod.finalStatuses).toEqual(['503']);
});

test('an INVITE over TCP is sent again to a pod that is back, since its final response may be lost', () => {
  pod.receive(INVITE, { ...CALLER, transport: 'TCP' });
  respond(100);
  pod.pod.dispatcher.retryForwarded('b', true);
  expect(timesForwarded()).toBe(2);
});

test('a CANCEL over TCP waits while the pod with its INVITE stalls, because nobody would repeat it', () => {
  const overTcp = { ...CALLER, transport: 'TCP' };
  pod.receive(INVITE, overTcp);
  pod.mesh.silent = ['b'];
  pod.events.dispatch({ kind: 'member', pod: 'b', alive: false, reason: '' });
  pod.receive(requestText('CANCEL', 'sip:c@203.0.113.1', { branch: 'INVITE' }), overTcp);
  pod.clock.advance(2_000);
  pod.mesh.setAlive('b');
  pod.clock.advance(200);
  expect(pod.mesh.sent.map((sent) => sent.message.kind)).toContain('offer');
});

test('a CANCEL that no pod wants waits while its INVITE is on the way', () => {
  const offers = () => pod.mesh.sent.filter((sent) => sent.message.kind === 'offer');
  pod.receive(INVITE);
  pod.receive(requestText('CANCEL', 'sip:c@203.0.113.1', { branch: 'INVITE' }));
  pod.pod.messenger.declined('b', offers()[0].message.offerId);
  pod.clock.advance(150);
  expect([pod.finalStatuses, offers().length]).toEqual([[], 2]);
});

describe('a request within a call that was forwarded', () => {
  let info: string;

  function handledBy(): string[] {
    return pod.mesh.sent.filter(({ message: sent }) => sent.kind === 'handle').map((sent) => sent.pod);
  }

  function fallSilent(): void {
    pod.mesh.silent = ['b'];
    pod.events.dispatch({ kind: 'member', pod: 'b', alive: false, reason: '' });
  }

  beforeEach(() => {
    info = callersRequest({ record: pod.newRecord() }, 'INFO', 200);
    pod.receive(info);
    pod.mesh.setAlive('c');
    pod.mesh.lose(SHARD, 'c');
  });

  test('is repeated to the same pod after its response, though the shard has another owner', () => {
    receiveFromPod({ kind: 'emit', flow: CALLER, text: buildResponse(message(info), 200) });
    pod.receive(info);
    expect(handledBy()).toEqual(['b', 'b']);
  });

  test('goes to no other pod while that one may only have stalled', () => {
    fallSilent();
    pod.clock.advance(4_000);
    pod.receive(info);
    pod.mesh.setAlive('b');
    pod.clock.advance(100);
    receiveFromPod({ kind: 'caughtUp', question: 1_000 });
    expect(handledBy()).toEqual(['b', 'b']);
  });

  test('goes to the next owner if that pod stays silent', () => {
    fallSilent();
    pod.clock.advance(5_500);
    expect(handledBy()).toEqual(['b', 'c']);
  });
});

describe('the requests of one endpoint keep their order', () => {
  let infos: string[];

  function handled(): string[] {
    const all = pod.mesh.sent.filter((sent) => sent.message.kind === 'handle');
    return all.map((sent) => `${message(sent.message.text).cseq} to ${sent.pod}`);
  }

  function breakStream(): void {
    jest.spyOn(pod.mesh, 'streamTo').mockReturnValue(2);
  }

  beforeEach(() => {
    const record = pod.newRecord();
    infos = [200, 201, 202].map((cseq) => callersRequest({ record }, 'INFO', cseq));
  });

  test('if the last one comes before the held ones have had their next turn', () => {
    pod.mesh.lose(SHARD, 'c');
    pod.receive(infos[1]);
    pod.receive(infos[0]);
    pod.mesh.setAlive('c');
    pod.receive(infos[2]);
    pod.clock.advance(150);
    expect(handled()).toEqual(['200 to c', '201 to c', '202 to c']);
  });

  test('if the first one is still at the former owner', () => {
    pod.receive(infos[0]);
    pod.mesh.setAlive('c');
    pod.mesh.lose(SHARD, 'c');
    pod.receive(infos[1]);
    pod.clock.advance(2_000);
    receiveFromPod({ kind: 'handle', flow: { ...CALLER, via: pod.mesh.view.pod }, text: infos[0] });
    pod.clock.advance(150);
    expect(handled()).toEqual(['200 to b', '200 to c', '201 to c']);
  });

  test('and a copy does not tell the owner again to pass a used CSeq on', () => {
    const flow = { ...CALLER, transport: 'TCP' };
    receiveFromPod({
      kind: 'handle',
      flow: { ...flow, via: pod.mesh.view.pod },
      text: infos[0],
      isResumed: true,
    });
    breakStream();
    pod.receive(infos[1], flow);
    expect([handled().length, pod.mesh.sent.filter((sent) => sent.message.isResumed).length]).toEqual([3, 1]);
  });

  test('if the stream to the owner has lost the first one', () => {
    pod.receive(infos[0]);
    breakStream();
    pod.receive(infos[1]);
    pod.receive(infos[2]);
    expect(handled()).toEqual(['200 to b', '200 to b', '201 to b', '202 to b']);
  });

  test('without more copies for an owner that is only slow', () => {
    pod.receive(infos[0]);
    pod.clock.advance(2_000);
    pod.receive(infos[1]);
    expect(handled()).toEqual(['200 to b', '201 to b']);
  });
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
    expect([pod.pod.calls.size, timesForwarded()]).toEqual([1, 1]);
  });

  test('starts no second call if a copy of it rings elsewhere, unless that pod has died', () => {
    respond(180);
    sendBack();
    expect([pod.pod.calls.size, timesForwarded()]).toEqual([0, 1]);
    sendBack(true);
    expect(pod.pod.calls.size).toBe(1);
  });

  test('starts no second call if a copy of it is on its way to a third pod', () => {
    pod.mesh.setAlive('c');
    pod.mesh.lose(SHARD, 'c');
    sendBack();
    pod.receive(INVITE);
    pod.mesh.own();
    sendBack();
    expect([pod.pod.calls.size, pod.mesh.sent.at(-1)?.pod]).toEqual([0, 'c']);
  });

  test('is dropped and counted if a copy of it was answered', async () => {
    respond(200);
    sendBack();
    expect(pod.pod.calls.size).toBe(0);
    expect(await pod.metric('rehome_drops_total{reason="returned_late"}')).toBe(1);
  });

  test('starts its call if the pod had no room to remember it', () => {
    pod = new TestPod(proxyConfig({ limits: { heldMessages: 0 } }));
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    pod.receive(INVITE);
    pod.mesh.own();
    sendBack();
    expect([pod.pod.calls.size, timesForwarded()]).toEqual([1, 1]);
  });

  test('counts only once towards a ban of its source', () => {
    const admits = jest.spyOn(FloodGuard.prototype, 'admits');
    sendBack();
    expect(admits).not.toHaveBeenCalled();
  });

  test('differs from a retransmission of the caller, which goes to the other pod again', () => {
    pod.receive(INVITE);
    expect([pod.pod.calls.size, timesForwarded()]).toEqual([0, 2]);
  });
});

test('an INVITE does not follow the claim of a pod that has restarted since', () => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  receiveFromPod({ kind: 'claim', key: serverKey(message(INVITE)), isRinging: false });
  jest.spyOn(pod.mesh, 'bootOf').mockReturnValue('next process');
  pod.receive(INVITE);
  expect([timesForwarded(), pod.pod.calls.size]).toEqual([0, 1]);
});
