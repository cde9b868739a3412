import { afterEach, describe, expect, test } from '@jest/globals';
import type { AnswerRule } from '../../workbench/phones/phone-line.ts';
import { pause, until } from '../../workbench/until.ts';
import { H, type HeaderLine } from '../../src/sip/index.ts';
import { nightlyTest } from '../nightly.ts';
import { ENDS, Fleet, type HeldCall } from './fleet.ts';
import { metricOf } from './pod-metrics.ts';

const TIMEOUT_MS = 300_000;
/** The caller refreshes at half of this interval, and the call ends 60 s after the last refresh (RFC 4028 §10). */
const SESSION: HeaderLine = [H.SessionExpires, '90;refresher=uac'];
const HALF_MS = 45_000;
const ENDS_WITHIN_MS = 75_000;

/** Accepts the session timer of each INVITE and UPDATE that has one. */
const keepsTimer: AnswerRule = (request) => {
  const asked = request.get(H.SessionExpires);
  return asked === undefined ? undefined : { status: 200, headers: [[H.SessionExpires, asked]] };
};

let fleet: Fleet;

afterEach(async () => {
  await fleet.stop();
});

/** Holds one call at the first pod. */
async function hold(headers: readonly HeaderLine[] = []): Promise<HeldCall> {
  const [call] = await fleet.hold(1, fleet.pod(0), { headers });
  if (call === undefined) throw new Error('no call');
  return call;
}

/** The number of calls that the surviving pods have ended for this cause. */
async function ended(cause: string): Promise<number> {
  const counts = [fleet.pod(1), fleet.pod(2)].map((pod) =>
    metricOf(pod, 'rehome_calls_ended_total', `cause="${cause}"`),
  );
  return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
}

describe('a call with a session timer', () => {
  nightlyTest(
    'outlives the death of its pod between two refreshes, and ends on both sides when the refreshes stop',
    async () => {
      fleet = await Fleet.start();
      fleet.callers.rule = keepsTimer;
      fleet.callees.rule = keepsTimer;
      const call = await hold([[H.Supported, 'timer'], SESSION]);
      await pause(HALF_MS / 2);
      await fleet.pod(0).kill();
      await fleet.allRehomed([call]);
      await pause(HALF_MS / 2);
      const refresh = await call.caller.request('UPDATE', { headers: [[H.Supported, 'timer'], SESSION] });
      expect([refresh.status, refresh.response?.get(H.SessionExpires)]).toEqual([200, SESSION[1]]);
      await pause(HALF_MS);
      expect(ENDS.map((end) => call[end].state)).toEqual(['answered', 'answered']);
      await until(() => ENDS.every((end) => call[end].state === 'ended'), ENDS_WITHIN_MS, 'the call to end');
      for (const end of ENDS)
        expect(call[end].ledger.requests('received', 'BYE').map(({ text }) => text)).toEqual([
          expect.stringContaining('Reason: SIP;cause=408;text="Session expired"\r\n'),
        ]);
      expect(await ended('session_expired')).toBe(1);
    },
    TIMEOUT_MS,
  );
});

describe('a call with keep-alives', () => {
  test(
    'outlives the death of its pod, and ends when both phones have vanished',
    async () => {
      const configure = (config: Record<string, unknown>): void => {
        config['calls'] = { keepAlive: { every: '2s', misses: 2 } };
      };
      fleet = await Fleet.start({ configure });
      const call = await hold();
      await fleet.pod(0).kill();
      await fleet.allRehomed([call]);
      await until(
        () => ENDS.every((end) => call[end].ledger.requests('received', 'OPTIONS').length > 1),
        ENDS_WITHIN_MS,
        'OPTIONS from the new owner',
      );
      for (const phone of [fleet.callers, fleet.callees]) phone.loss = () => true;
      await until(async () => (await ended('keep_alive')) === 1, ENDS_WITHIN_MS, 'the call to end');
      expect(ENDS.flatMap((end) => call[end].ledger.errors)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
