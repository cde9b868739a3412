import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { SessionTimer } from '../../../../../src/dialog/record/record.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { CallTimers } from '../../../../../src/proxy/calls/keep-alive/call-timers.ts';
import { buildResponse, H, type SipMessage } from '../../../../../src/sip/index.ts';
import { EPOCH, POD, proxyConfig, SHARD } from '../../fakes.ts';
import { refuseToMove } from '../rehoming/refusing-caller.ts';
import { ALICE, BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

/** Half of the shortest interval, and its end less the margin of RFC 4028 §10. */
const HALF_MS = 45_000;
const END_MS = 60_000;
/** The rounds that review calls are a second apart. */
const ROUND_MS = 1_100;

let pod: TestPod;
let call: Call;

function begin(config: Record<string, unknown> = {}): void {
  pod = new TestPod(proxyConfig(config));
  call = addCall();
  pod.pod.timers.start();
}

/** A call that was answered now and whose endpoints send to this pod. */
function addCall(): Call {
  const added = pod.addCall({ answeredMs: pod.runtime.wallMs() + 1 });
  for (const leg of added.record.legs)
    Object.assign(leg, { session: undefined, home: { pod: POD, epoch: EPOCH } });
  return added;
}

/** Session timers of the caller's and of the callee's leg: who refreshes them. */
function setTimers(...refreshers: (SessionTimer['refresher'] | undefined)[]): void {
  refreshers.forEach((refresher, leg) => {
    const session = refresher && { intervalSeconds: 90, refresher, refreshedAtMs: pod.runtime.wallMs() };
    Object.assign(call.record.legs[leg] ?? {}, { session });
  });
}

function accept(request: SipMessage | undefined, sessionExpires = '90;refresher=uac'): void {
  if (!request) throw new Error('there is no request to accept');
  const headers = [
    [H.Contact, `<${request.requestUri}>`],
    [H.SessionExpires, sessionExpires],
  ] as const;
  pod.receive(buildResponse(request, 200, { headers }), { ...CALLER, listener: 'trunk' });
}

/** Reason of each BYE to the caller and to the callee. */
function byes(): (string | undefined)[] {
  return [ALICE, BOB].flatMap((address) => pod.sentTo(address, 'BYE').map((bye) => bye.get(H.Reason)));
}

test('a pod without calls sets no timer for them, and checks its next call again', () => {
  begin({ calls: { maxDuration: '60s' } });
  pod.pod.calls.end(call);
  pod.clock.advance(10 * ROUND_MS);
  expect(pod.runtime.wheel.size).toBe(0);
  addCall();
  pod.clock.advance(END_MS + ROUND_MS);
  expect(byes()).not.toEqual([]);
});

test('the rounds do not ask for the lease while nothing is due', () => {
  begin({ calls: { keepAlive: { every: '1h' } } });
  setTimers('endpoint', 'pod');
  const mayAct = jest.spyOn(pod.mesh, 'mayAct');
  pod.clock.advance(5 * ROUND_MS);
  expect(mayAct).not.toHaveBeenCalled();
  pod.clock.advance(END_MS);
  expect(mayAct).toHaveBeenCalled();
});

describe('among many calls at rest', () => {
  const CALLS = 200;
  let errors: jest.Spied<typeof pod.runtime.log.error>;

  beforeEach(() => {
    begin({ calls: { checkLongCalls: false } });
    for (let more = 1; more < CALLS; more++) addCall();
    pod.clock.advance(2 * ROUND_MS);
    errors = jest.spyOn(pod.runtime.log, 'error');
  });

  test('a round looks only at the few that the sweep passes', () => {
    const dueMs = jest.spyOn(CallTimers.prototype, 'dueMs');
    pod.clock.advance(10 * ROUND_MS);
    expect(dueMs).toHaveBeenCalled();
    expect(dueMs.mock.calls.length).toBeLessThan(CALLS);
    dueMs.mockRestore();
  });

  test('an edit of a record brings its deadline forward', () => {
    pod.pod.writer.edit(call, () => {
      setTimers('endpoint', 'pod');
    });
    pod.clock.advance(END_MS + ROUND_MS);
    expect([byes().length, errors.mock.calls]).toEqual([2, []]);
  });

  test('a shorter calls.maxDuration ends them all', () => {
    const { live } = pod.pod;
    live.replace({ ...live.current, calls: { ...live.current.calls, maxDurationMs: 5_000 } });
    pod.clock.advance(15_000);
    expect([pod.pod.calls.size, errors.mock.calls]).toEqual([0, []]);
  });

  test('the sweep ends and reports a call whose deadline no event has announced', () => {
    setTimers('endpoint', 'pod');
    pod.clock.advance(2 * END_MS);
    expect(byes()).toHaveLength(2);
    expect(errors.mock.calls).toMatchObject([[expect.any(String), { code: 'CALL_OVERLOOKED' }]]);
  });
});

describe('a session that nobody refreshes', () => {
  beforeEach(() => {
    begin();
    setTimers('endpoint', 'pod');
  });

  test('ends the call with a BYE to both sides shortly before its interval is over', async () => {
    pod.clock.advance(END_MS - 100);
    expect(byes()).toEqual([]);
    pod.clock.advance(ROUND_MS);
    const reason = 'SIP;cause=408;text="Session expired"';
    expect(byes()).toEqual([reason, reason]);
    expect(pod.pod.calls.size).toBe(0);
    expect(await pod.metric('rehome_calls_ended_total{cause="session_expired"}')).toBe(1);
    expect(pod.sentTo(BOB, 'INVITE')).toEqual([]);
  });

  test('ends nothing while the pod may not act for the call', () => {
    pod.mesh.hasLease = false;
    pod.clock.advance(END_MS + ROUND_MS);
    expect([byes(), pod.pod.calls.size]).toEqual([[], 1]);
    pod.mesh.hasLease = true;
    pod.clock.advance(ROUND_MS);
    expect(byes()).toHaveLength(2);
  });
});

test('a refresh of the caller that the callee accepts restarts the sessions of both legs', () => {
  begin();
  setTimers('endpoint', 'pod');
  pod.clock.advance(HALF_MS);
  pod.receive(callersRequest(call, 'UPDATE', 200));
  accept(pod.sentTo(BOB, 'UPDATE')[0]);
  pod.clock.advance(END_MS - 100);
  expect(byes()).toEqual([]);
  expect(pod.sentTo(BOB, 'INVITE')).toEqual([]);
  pod.clock.advance(ROUND_MS);
  expect(pod.pod.calls.size).toBe(0);
});

test('a session that was due before this pod took the call over counts in full from the takeover', () => {
  pod = new TestPod();
  call = addCall();
  setTimers('endpoint', 'pod');
  pod.clock.advance(2 * END_MS);
  pod.pod.timers.start();
  pod.clock.advance(END_MS - 100);
  expect(byes()).toEqual([]);
  pod.clock.advance(ROUND_MS);
  expect(byes()).toHaveLength(2);
});

describe('a session that only the pod can refresh', () => {
  beforeEach(() => {
    begin();
    setTimers(undefined, 'pod');
    pod.clock.advance(HALF_MS - 100);
  });

  test('gets a re-INVITE at half of each interval, and the other leg none', async () => {
    expect(pod.sent).toEqual([]);
    pod.clock.advance(ROUND_MS);
    const [first] = pod.sentTo(BOB, 'INVITE');
    expect(first?.get(H.SessionExpires)).toBe('90;refresher=uac');
    expect(first?.get(H.Supported)).toContain('timer');
    accept(first);
    pod.clock.advance(HALF_MS + ROUND_MS);
    accept(pod.sentTo(BOB, 'INVITE')[1]);
    pod.clock.advance(HALF_MS - ROUND_MS);
    expect(pod.sentTo(BOB, 'INVITE')).toHaveLength(2);
    expect([pod.sentTo(ALICE), byes()]).toEqual([[], []]);
    expect(await pod.metric('rehome_session_refreshes_total{result="accepted"}')).toBe(2);
  });

  test('gets its re-INVITE though the caller refuses to be re-homed, which is tried again and again', () => {
    refuseToMove(pod, call);
    pod.clock.advance(ROUND_MS);
    accept(pod.sentTo(BOB, 'INVITE')[0]);
    pod.clock.advance(HALF_MS);
    expect(byes()).toEqual([]);
  });

  test('ends the call if the endpoint does not respond', () => {
    pod.clock.advance(END_MS - HALF_MS + ROUND_MS);
    expect(byes()).toHaveLength(2);
  });

  test('ends the call at once if the endpoint does not know it', () => {
    pod.clock.advance(ROUND_MS);
    pod.answer(pod.sentTo(BOB, 'INVITE')[0], 481);
    pod.clock.advance(600);
    expect([pod.sentTo(ALICE, 'BYE').length, pod.pod.calls.size]).toEqual([1, 0]);
  });
});

test('the pod leaves an exchange alone that is open when a refresh is due', () => {
  begin();
  setTimers(undefined, 'pod');
  pod.clock.advance(HALF_MS - 100);
  pod.receive(callersRequest(call, 'INVITE', 200));
  pod.answer(pod.sentTo(BOB, 'INVITE')[0], 180);
  pod.clock.advance(5_000);
  expect(pod.sentTo(BOB, 'INVITE')).toHaveLength(1);
  const statuses = pod.sentTo(CALLER.address, 'SIP/2.0').map(({ status }) => status);
  expect(statuses).toEqual([180]);
});

describe('calls.maxDuration', () => {
  test('ends a call with a BYE to both sides', async () => {
    begin({ calls: { maxDuration: '2m' } });
    pod.clock.advance(119_000);
    expect(byes()).toEqual([]);
    pod.clock.advance(1_000 + ROUND_MS);
    const reason = 'Q.850;cause=16;text="Maximum call duration reached"';
    expect(byes()).toEqual([reason, reason]);
    expect(await pod.metric('rehome_calls_ended_total{cause="max_duration"}')).toBe(1);
  });

  test('ends a call whose next CSeq needs a newer copy first, as after many OPTIONS of the keep-alive', () => {
    begin({ calls: { maxDuration: '2m' } });
    pod.mesh.setStandbys(1);
    call.record.epoch = EPOCH;
    for (const leg of call.record.legs) leg.localCSeqEpoch = EPOCH;
    pod.pod.writer.reset(call);
    for (const leg of call.record.legs) leg.localCSeq += 999;
    pod.clock.advance(120_000 + ROUND_MS);
    expect(byes()).toEqual([]);
    const { sequence } = pod.mesh;
    pod.events.dispatch({ kind: 'acknowledged', shard: SHARD, sequence, pod: 'b' });
    pod.clock.advance(ROUND_MS);
    expect(byes()).toHaveLength(2);
  });

  test('of 0s means no limit', () => {
    begin({ calls: { maxDuration: '0s' } });
    call.record.answeredMs = -1e12;
    pod.clock.advance(2 * ROUND_MS);
    expect(pod.pod.calls.size).toBe(1);
  });
});

test('calls that are over at the same time end at the pace of re-homing', () => {
  begin({ calls: { maxDuration: '2m' }, rehoming: { perPeer: { legsPerSecond: 20 } } });
  for (let more = 1; more < 50; more++) addCall();
  pod.clock.advance(120_000 + 2 * ROUND_MS);
  expect(byes().length).toBeGreaterThan(0);
  expect(byes().length).toBeLessThan(60);
  pod.clock.advance(10_000);
  expect(byes()).toHaveLength(100);
});

test('a call whose endpoints vanish right after the answer frees its place in limits.maxDialogs', () => {
  pod = new TestPod(proxyConfig({ limits: { maxDialogs: 1 } }));
  pod.pod.timers.start();
  const [target, uri] = ['10.0.0.9', 'sip:c@203.0.113.1'];
  pod.receive(requestText('INVITE', uri));
  accept(pod.sentTo(target, 'INVITE')[0]);
  pod.receive(requestText('INVITE', uri, { branch: 'second' }));
  expect(pod.lines.at(-1)).toMatch(/^SIP\/2.0 503 /);
  pod.clock.advance(END_MS + ROUND_MS);
  pod.receive(requestText('INVITE', uri, { branch: 'third' }));
  expect(pod.sentTo(target, 'INVITE')).toHaveLength(2);
});

describe('a call whose caller was connected to a pod that has died', () => {
  const NAT = '198.51.100.7';

  beforeEach(() => {
    begin();
    pod.refusing.add(NAT);
    Object.assign(call.record.legs[0], {
      transport: 'TCP',
      peer: { address: NAT, port: 40_000 },
      connectedTo: 'c',
      isDirect: true,
      remoteTarget: 'sip:alice@192.168.1.5:5062;transport=tcp',
    });
  });

  test('waits for the caller, and ends after five minutes', () => {
    pod.clock.advance(5_000);
    expect(pod.pod.absent.has(call, 0)).toBe(true);
    pod.clock.advance(290_000);
    expect(byes()).toEqual([]);
    pod.clock.advance(15_000);
    expect(byes()).toEqual(['SIP;cause=408;text="Not reconnected"']);
  });

  test('waits for nobody while that pod lives', () => {
    pod.mesh.setAlive('c');
    pod.clock.advance(5_000);
    expect(call.slot.offers).toBeUndefined();
  });
});

test('a session is refreshed in time while a round of keep-alive takes minutes', () => {
  const rehoming = { perPeer: { legsPerSecond: 1 } };
  pod = new TestPod(proxyConfig({ calls: { keepAlive: { every: '10s' } }, rehoming }));
  for (let other = 0; other < 100; other++) addCall();
  call = addCall();
  setTimers(undefined, 'pod');
  pod.pod.timers.start();
  pod.clock.advance(HALF_MS + 2 * ROUND_MS);
  expect(pod.sentTo(BOB, 'OPTIONS').length).toBeLessThanOrEqual(HALF_MS / 1_000 + 2);
  expect(pod.sentTo(BOB, 'INVITE').length + pod.sentTo(BOB, 'UPDATE').length).toBe(1);
});
