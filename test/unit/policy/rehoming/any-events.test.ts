import { expect, test } from '@jest/globals';
import type { RehomePolicy } from '../../../../src/policy/rehoming/policy.ts';
import fc from '../../../fast-check.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

const STATUSES = [100, 180, 200, 200, 302, 401, 408, 422, 481, 487, 488, 491, 491, 500, 503, 603];

/** A random event: a response, a timeout, the passing of time, or an action of an endpoint. */
const happening = fc.record({
  kind: fc.constantFrom('answer', 'answer', 'answer', 'silence', 'time', 'proved', 'refresh', 'stop'),
  leg: fc.constantFrom(0 as const, 1 as const),
  status: fc.constantFrom(...STATUSES),
  waitMs: fc.nat(50_000),
  othersReached: fc.boolean(),
  retryAfter: fc.boolean(),
});
type Happening = typeof happening extends fc.Arbitrary<infer T> ? T : never;

function happen(call: RehomedCall, { kind, leg, ...what }: Happening): void {
  const asked = call.requests(leg, 'INVITE').length > 0;
  switch (kind) {
    case 'answer': {
      if (!asked) return;
      const extra = what.retryAfter ? ['Retry-After: 3', 'Min-SE: 2000'] : [];
      call.answer(leg, `${String(what.status)} X`, {
        extra,
        othersReached: what.othersReached,
        method: 'INVITE',
      });
      return;
    }
    case 'silence':
      if (asked) call.silence(leg, what.othersReached);
      return;
    case 'time':
      call.runUntil(call.nowMs + what.waitMs);
      return;
    case 'proved':
    case 'refresh':
      call.event({ type: kind, leg });
      return;
    case 'stop':
      if (what.waitMs % 5 === 0) call.event({ type: kind });
  }
}

test('in any sequence of events, pacing slots match the requests in flight and no CSeq number is used twice', () => {
  fc.assert(
    fc.property(fc.array(happening, { maxLength: 40 }), (happenings) => {
      const call = new RehomedCall(sampleRecord()).begin();
      for (const event of happenings) {
        happen(call, event);
        const holding = call.job.legs.filter(
          ({ phase }) => phase === 'inFlight' || phase === 'queued',
        ).length;
        expect(call.inFlight).toBe(call.job.state === 'over' ? 0 : holding);
        const finished =
          call.job.inherited.length === 0 && call.job.legs.every(({ phase }) => phase === 'home');
        expect(call.job.state === 'active' && finished).toBe(false);
      }
      for (const leg of [0, 1] as const) {
        const numbers = ['INVITE', 'BYE'].flatMap((method) =>
          call.requests(leg, method).map(({ cseq }) => cseq),
        );
        expect(new Set(numbers).size).toBe(numbers.length);
      }
    }),
    { numRuns: 500 },
  );
});

test('after any sequence of events, every job finishes once the endpoints accept its requests', () => {
  const policy = fc.constantFrom<Partial<RehomePolicy>>(
    {},
    { method: 'Challenge' },
    { body: 'Inbound' },
    { body: 'None' },
  );
  fc.assert(
    fc.property(policy, fc.array(happening, { maxLength: 15 }), (policy, happenings) => {
      const call = new RehomedCall(sampleRecord(), {}, policy).begin();
      for (const event of happenings) if (event.kind !== 'stop') happen(call, event);
      for (let round = 0; round < 8 && call.job.state === 'active'; round++) {
        for (const leg of [0, 1] as const) if (call.job.legs[leg].phase === 'inFlight') call.accept(leg);
        call.runUntil(call.nowMs + 700_000);
      }
      expect(call.job.state).not.toBe('active');
    }),
    { numRuns: 300 },
  );
});
