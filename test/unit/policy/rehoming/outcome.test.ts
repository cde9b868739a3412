import { describe, expect, test } from '@jest/globals';
import type { LegIndex } from '../../../../src/dialog/record/record.ts';
import { H, type HeaderLine } from '../../../../src/sip/index.ts';
import { ANSWER, sampleRecord } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

function begun(): RehomedCall {
  const call = new RehomedCall().begin();
  call.accept(1);
  return call;
}

describe('after a 491', () => {
  test.each([
    [0, 0, 0],
    [0, 0.999, 2_000],
    [1, 0, 2_100],
    [1, 0.999, 4_000],
  ] as const)(
    'leg %i with random value %f is tried again after %i ms, with a new CSeq number and branch',
    (leg, chance, waitMs) => {
      const call = new RehomedCall().begin();
      call.accept(leg === 0 ? 1 : 0);
      call.chance = chance;
      const first = call.last(leg);
      call.answer(leg, '491 Request Pending');
      expect(call.inFlight).toBe(waitMs === 0 ? 1 : 0);
      call.runUntil(waitMs - 1);
      expect(call.requests(leg, 'INVITE')).toHaveLength(waitMs === 0 ? 2 : 1);
      call.runUntil(waitMs);
      expect(call.requests(leg, 'INVITE')).toHaveLength(2);
      expect(call.last(leg).cseq).toBe(first.cseq + 1);
      expect(call.last(leg).branch).not.toBe(first.branch);
      expect(call.of('kept')).toEqual([]);
    },
  );

  test('the sixth one in a row counts as a rejection', () => {
    const call = begun();
    call.chance = 0.5;
    for (let time = 0; time < 6; time++) {
      expect(call.of('kept')).toEqual([]);
      call.answer(0, '491 Request Pending');
      call.runUntil(call.job.legs[0].dueMs);
    }
    expect(call.of('kept')).toMatchObject([{ leg: 0, rehomeResult: { state: 'refused', status: 491 } }]);
    expect(call.of('ended')).toEqual([]);
  });
});

describe('an endpoint that waits for the dead pod to answer a request of its own', () => {
  /** When the leg is asked, while its endpoint refuses everything for `busyMs`. */
  function attempts(leg: LegIndex, statusLine: string, busyMs: number): RehomedCall {
    const call = new RehomedCall().begin();
    call.accept(leg === 0 ? 1 : 0);
    call.chance = 0.5;
    while (call.nowMs < busyMs) {
      call.answer(leg, statusLine);
      call.runUntil(call.job.wakeAtMs);
    }
    return call;
  }

  test.each([
    [0, '491 Request Pending', 2_000],
    [1, '491 Request Pending', 4_000],
    [0, '488 Not Acceptable Here', 2_000],
    [1, '500 Server Internal Error', 4_000],
  ] as const)(
    'is asked again within the next seconds after it gives up: leg %i, %s',
    (leg, line, withinMs) => {
      const call = attempts(leg, line, 32_000);
      const sentMs = call.requests(leg, 'INVITE').map(({ atMs }) => atMs);
      expect(sentMs.at(-1)).toBeGreaterThanOrEqual(32_000);
      expect(sentMs.at(-1)).toBeLessThan(32_000 + withinMs);
      expect(sentMs.length).toBeLessThan(30);
      expect(call.of('kept')).toHaveLength(1);
      call.accept(leg);
      expect(call.job.state).toBe('done');
    },
  );

  test('is left alone for longer if it still refuses after 35 s', () => {
    const call = attempts(0, '488 Not Acceptable Here', 35_000);
    const sent = call.requests(0, 'INVITE').length;
    call.answer(0, '488 Not Acceptable Here');
    call.runUntil(call.nowMs + 32_990);
    expect(call.requests(0, 'INVITE')).toHaveLength(sent);
    call.runUntil(call.nowMs + 10);
    expect(call.requests(0, 'INVITE')).toHaveLength(sent + 1);
    expect(call.of('kept')).toHaveLength(2);
  });

  test('goes after endpoints that were not asked yet', () => {
    const record = sampleRecord();
    record.legs[0].session = { intervalSeconds: 90, refresher: 'pod', refreshedAtMs: 0 };
    const call = new RehomedCall(record).begin();
    call.answer(0, '488 Not Acceptable Here');
    call.runUntil(4_000);
    const turns = call.of('queue').filter(({ leg }) => leg === 0);
    expect(turns.map(({ dueAtMs }) => dueAtMs)).toEqual([expect.any(Number), Infinity]);
    expect(turns[0]?.dueAtMs).toBeLessThan(Infinity);
  });
});

describe('after a rejection', () => {
  test.each([401, 403, 404, 407, 503, 504, 600, 603, 302])(
    'with %i, the call stays as it was, the leg is reported, and it is tried again later',
    (status) => {
      const call = begun();
      const before = structuredClone(call.record.legs[0]);
      call.answer(0, `${String(status)} No`, { extra: ['Contact: <sip:elsewhere@192.0.2.99>'] });
      expect(call.of('kept')).toEqual([
        expect.objectContaining({
          leg: 0,
          reason: `refused with ${String(status)}`,
          rehomeResult: { state: 'refused', status, sinceMs: 0, attempts: 1 },
        }),
      ]);
      const { remoteTarget, sdpSent, sdpReceived, home, routeSet } = before;
      expect(call.record.legs[0]).toMatchObject({ remoteTarget, sdpSent, sdpReceived, home, routeSet });
      expect(call.record.state).toBe('confirmed');
      expect(call.inFlight).toBe(0);
      call.runUntil(32_999);
      expect(call.requests(0, 'INVITE')).toHaveLength(1);
      call.runUntil(33_000);
      expect(call.requests(0, 'INVITE')).toHaveLength(2);
      call.answer(0, `${String(status)} No`);
      call.runUntil(98_999);
      expect(call.requests(0, 'INVITE')).toHaveLength(2);
      call.runUntil(99_000);
      expect(call.requests(0, 'INVITE')).toHaveLength(3);
      expect(call.record.legs[0].rehomeResult).toMatchObject({ attempts: 2, sinceMs: 0 });
      call.accept(0);
      expect(call.record.legs[0].rehomeResult).toMatchObject({ state: 'settled', attempts: 0 });
      expect(call.job.state).toBe('done');
    },
  );

  test('the other leg is still re-homed', () => {
    const call = new RehomedCall().begin();
    call.answer(0, '488 Not Acceptable Here');
    call.accept(1);
    expect(call.record.legs[1].home.pod).toBe('edge-1');
    expect(call.record.legs[0].home.pod).toBe('edge-0');
    expect(call.of('ended')).toEqual([]);
  });

  test('a leg without a known description stays where it is', () => {
    const record = sampleRecord();
    record.legs[0].sdpSent = '';
    const call = new RehomedCall(record).begin();
    expect(call.requests(0, 'INVITE')).toEqual([]);
    expect(call.of('kept')).toMatchObject([{ leg: 0, reason: 'no description to offer' }]);
    expect(call.inFlight).toBe(1);
  });
});

describe('after a 422', () => {
  test('the leg is tried again once, with the longer interval and Min-SE', () => {
    const call = begun();
    call.answer(0, '422 Session Interval Too Small', { extra: ['Min-SE: 3600'] });
    const { message } = call.last(0);
    expect(call.requests(0, 'INVITE')).toHaveLength(2);
    expect(message.get(H.SessionExpires)).toBe('3600;refresher=uas');
    expect(message.get(H.MinSE)).toBe('3600');
    call.answer(0, '422 Session Interval Too Small', { extra: ['Min-SE: 7200'] });
    expect(call.of('kept')).toMatchObject([{ rehomeResult: { status: 422 } }]);
  });

  test('to a request without an interval, the next one names the least that the endpoint takes', () => {
    const record = sampleRecord();
    record.legs[0].session = undefined;
    const call = new RehomedCall(record).begin();
    call.accept(1);
    expect(call.last(0).message.get(H.SessionExpires)).toBeUndefined();
    call.answer(0, '422 Session Interval Too Small', { extra: ['Min-SE: 3600'] });
    const { message } = call.last(0);
    expect([message.get(H.SessionExpires), message.get(H.MinSE)]).toEqual(['3600;refresher=uas', '3600']);
    call.answer(0, '422 Session Interval Too Small', { extra: ['Min-SE: 7200'] });
    expect(call.requests(0, 'INVITE')).toHaveLength(2);
  });

  test('without Min-SE, the leg counts as rejected', () => {
    const call = begun();
    call.answer(0, '422 Session Interval Too Small');
    expect(call.of('kept')).toMatchObject([{ rehomeResult: { status: 422 } }]);
  });
});

describe('after a response', () => {
  test.each([
    ['500 Server Internal Error', [0, 7_000, 14_000, 21_000, 28_000, 35_000]],
    ['503 Service Unavailable', [0, 7_000]],
  ])('%s with Retry-After, the leg is tried again after that time', (line, atMs) => {
    const call = begun();
    for (const sentMs of atMs) {
      expect(call.of('kept')).toEqual([]);
      expect(call.last(0).atMs).toBe(sentMs);
      call.answer(0, line, { extra: ['Retry-After: 7 (busy)'] });
      call.runUntil(call.nowMs + 7_000);
    }
    expect(call.of('kept')).toHaveLength(1);
    call.runUntil(call.nowMs + 26_000);
    expect(call.requests(0, 'INVITE')).toHaveLength(atMs.length + 1);
  });
});

test('an endpoint that answers 500 with Retry-After: 0 each time gets no more than one request a second', () => {
  const call = begun();
  for (let sent = 1; sent <= 10; sent++) {
    call.answer(0, '500 Server Internal Error', { extra: ['Retry-After: 0'] });
    call.runUntil(call.nowMs + 999);
    expect(call.requests(0, 'INVITE')).toHaveLength(sent);
    call.runUntil(call.nowMs + 1);
  }
});

describe('after a 481', () => {
  test('the call stays while a site may still report another server for it', () => {
    const call = new RehomedCall().begin();
    call.job.legs[1].isLeftAlone = true;
    call.answer(1, '481 Gone');
    expect([call.job.state, call.of('ended')]).toEqual(['active', []]);
  });

  test('the call ends, and the other endpoint gets a BYE', () => {
    const call = new RehomedCall().begin();
    call.answer(0, '481 Call/Transaction Does Not Exist');
    expect(call.of('ended')).toMatchObject([{ leg: 0, status: 481, byes: [1] }]);
    expect([call.job.state, call.inFlight]).toEqual(['over', 0]);
  });

  test('a 2xx from the other endpoint that arrives late is acknowledged', () => {
    const call = new RehomedCall().begin();
    call.answer(0, '481 Gone');
    call.accept(1);
    expect(call.acks(1)).toHaveLength(1);
    expect(call.of('home')).toEqual([]);
  });
});

describe('without a response', () => {
  /** Each attempt lasts 64*T1. */
  function silentTries(call: RehomedCall, tries: number, othersReached: boolean): void {
    for (let time = 0; time < tries; time++) {
      call.runUntil(call.nowMs + 32_000);
      call.silence(0, othersReached);
      call.runUntil(Math.max(call.nowMs, call.job.wakeAtMs));
    }
  }

  test('the leg is reported as unreached and tried again at growing intervals', () => {
    const call = begun();
    call.runUntil(32_000);
    call.silence(0);
    expect(call.of('kept')).toMatchObject([
      { leg: 0, rehomeResult: { state: 'unreached', status: 408, attempts: 1 } },
    ]);
    expect(call.inFlight).toBe(0);
    call.runUntil(36_999);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    call.runUntil(40_000);
    expect(call.requests(0, 'INVITE')).toHaveLength(2);
  });

  test('to three attempts in 60 s, the call ends if the listener reaches other peers', () => {
    const call = begun();
    silentTries(call, 2, true);
    expect(call.of('ended')).toEqual([]);
    call.runUntil(call.nowMs + 32_000);
    call.silence(0, true);
    expect(call.of('ended')).toMatchObject([{ leg: 0, status: 408, byes: [0, 1] }]);
  });

  test('the call never ends if the listener reaches nobody', () => {
    const call = begun();
    silentTries(call, 12, false);
    expect(call.of('ended')).toEqual([]);
    expect(call.record.state).toBe('confirmed');
    expect(call.requests(0, 'INVITE').length).toBeGreaterThan(10);
  });

  test('the call does not end within 60 s, even after three failures to send', () => {
    const call = begun();
    for (let time = 0; time < 3; time++) {
      call.silence(0, true);
      call.runUntil(call.job.wakeAtMs);
    }
    expect(call.nowMs).toBeLessThan(60_000);
    expect(call.of('ended')).toEqual([]);
  });

  test('or with a 408, the leg is reported as unreached', () => {
    const call = begun();
    call.answer(0, '408 Request Timeout');
    expect(call.of('kept')).toMatchObject([{ rehomeResult: { state: 'unreached' } }]);
  });

  test('to earlier attempts, any response restarts the count', () => {
    const call = begun();
    silentTries(call, 2, true);
    call.answer(0, '488 No');
    call.runUntil(call.nowMs + 33_000);
    silentTries(call, 1, true);
    expect(call.of('ended')).toEqual([]);
  });

  test('in time, a late 2xx still makes the leg home', () => {
    const call = begun();
    call.runUntil(32_000);
    call.silence(0);
    call.accept(0);
    expect(call.acks(0)).toHaveLength(1);
    expect(call.job.state).toBe('done');
    expect(call.inFlight).toBe(0);
  });

  test('after a provisional one, the INVITE is cancelled and the leg counts as unreached', () => {
    const call = begun();
    call.answer(0, '180 Ringing');
    call.runUntil(31_999);
    expect(call.requests(0, 'CANCEL')).toEqual([]);
    call.runUntil(32_000);
    const cancel = call.last(0, 'CANCEL');
    expect(cancel.branch).toBe(call.last(0).branch);
    expect(cancel.message.list(H.Via)).toEqual(call.last(0).message.list(H.Via));
    call.runUntil(64_000);
    expect(call.requests(0, 'CANCEL')).toHaveLength(1);
    expect(call.of('kept')).toMatchObject([{ rehomeResult: { state: 'unreached' } }]);
    expect(call.inFlight).toBe(0);
  });

  test('to the CANCEL, nothing changes', () => {
    const call = begun();
    call.answer(0, '180 Ringing');
    call.runUntil(32_000);
    call.silence(0);
    expect(call.of('kept')).toEqual([]);
    call.accept(0);
    expect(call.job.state).toBe('done');
  });

  test('but a 487 after the CANCEL, the leg counts as rejected', () => {
    const call = begun();
    call.answer(0, '180 Ringing');
    call.runUntil(32_000);
    call.answer(0, '487 Request Terminated', { method: 'INVITE' });
    expect(call.of('kept')).toMatchObject([{ rehomeResult: { state: 'refused', status: 487 } }]);
  });
});

describe('after a challenge', () => {
  const CREDENTIALS: HeaderLine[] = [[H.ProxyAuthorization, 'Digest answer="1"']];

  test('the request is repeated at once with credentials and the next CSeq number, and its ACK carries them too', () => {
    const call = new RehomedCall().begin();
    const first = call.last(0);
    call.answer(0, '407 Proxy Authentication Required', { credentials: CREDENTIALS });
    const second = call.last(0);
    expect(second.cseq).toBe(first.cseq + 1);
    expect(second.branch).not.toBe(first.branch);
    expect(second.message.get(H.ProxyAuthorization)).toBe('Digest answer="1"');
    expect(second.message.body).toBe(first.message.body);
    call.answer(0, '200 OK', { body: ANSWER });
    expect(call.acks(0)[0]?.get(H.ProxyAuthorization)).toBe('Digest answer="1"');
    expect(call.job.legs[0].phase).toBe('home');
  });

  test('of a proxy and one of the endpoint, a further one counts as a rejection', () => {
    const call = new RehomedCall().begin();
    call.answer(0, '407 Proxy Authentication Required', { credentials: CREDENTIALS });
    call.answer(0, '401 Unauthorized', {
      credentials: [...CREDENTIALS, [H.Authorization, 'Digest answer="2"']],
    });
    const third = call.last(0).message;
    expect([third.get(H.ProxyAuthorization), third.get(H.Authorization)]).toEqual([
      'Digest answer="1"',
      'Digest answer="2"',
    ]);
    call.answer(0, '401 Unauthorized', { credentials: [[H.Authorization, 'Digest answer="3"']] });
    call.answer(0, '401 Unauthorized', { credentials: [[H.Authorization, 'Digest answer="4"']] });
    expect(call.requests(0, 'INVITE')).toHaveLength(4);
    expect(call.record.legs[0].rehomeResult).toMatchObject({ state: 'refused', status: 401 });
  });

  test('without credentials, the call stays as it was', () => {
    const call = new RehomedCall().begin();
    call.answer(0, '407 Proxy Authentication Required');
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    expect(call.record.legs[0].rehomeResult).toMatchObject({ state: 'refused', status: 407 });
  });
});
