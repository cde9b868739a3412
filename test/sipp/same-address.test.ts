import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { pause, until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { ENDS, Fleet, hangUp, holdAndResume, otherEnd, type HeldCall } from './fleet.ts';

const TIMEOUT_MS = 300_000;
const BACK_AFTER_MS = 1_000;
/** Phones that repeat a request for 32 s, as RFC 3261 has it. */
const USUAL = { timing: { t1Ms: 500, t2Ms: 4_000 } };

nightlyDescribe('a pod that is killed and starts again at its address', () => {
  let fleet: Fleet;
  let call: HeldCall;

  beforeEach(async () => {
    fleet = await Fleet.start({ caller: USUAL, callee: USUAL });
    const [held] = await fleet.hold(1, fleet.pod(0));
    if (held === undefined) throw new Error('no call');
    call = held;
    await fleet.pod(0).kill();
  }, TIMEOUT_MS);

  afterEach(async () => {
    await fleet.stop();
  });

  async function restart(): Promise<void> {
    await pause(BACK_AFTER_MS);
    fleet.pod(0).start();
  }

  test.each(ENDS)(
    'relays the hold that the %s sent while it was dead, and the call goes on',
    async (end) => {
      const held = call[end].hold();
      await restart();
      expect((await held).status).toBe(200);
      await fleet.allRehomed([call]);
      await holdAndResume(call, end);
      await hangUp(call, otherEnd(end));
      expect([...call.caller.ledger.errors, ...call.callee.ledger.errors]).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test.each(ENDS)(
    'answers the BYE that the %s sent while it was dead, and the call ends on both sides',
    async (end) => {
      const ended = call[end].bye();
      await restart();
      // 481 if the new owner has noticed the end of the call before.
      expect([200, 481]).toContain((await ended).status);
      await until(() => call[otherEnd(end)].state === 'ended', TIMEOUT_MS, 'the BYE to arrive');
    },
    TIMEOUT_MS,
  );
});
