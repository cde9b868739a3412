import { afterEach, describe, expect, test } from '@jest/globals';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, hangUp, holdAndResume } from './fleet.ts';

const TIMEOUT_MS = 300_000;

/** The next owner also sends a BYE, in case the callee has picked up, so the state of the call does not tell. */
async function cancelled({ ledger }: PhoneCall): Promise<void> {
  const final = () => ledger.entries.find(({ method, status }) => method === 'INVITE' && status >= 200);
  await until(() => final() !== undefined, TIMEOUT_MS, 'the end of the ringing');
  expect(final()?.status).toBe(487);
}

describe('a call that rings when its pod is killed', () => {
  let fleet: Fleet;

  afterEach(async () => {
    await fleet.stop();
  });

  /** Places a call, kills its pod while the callee rings, and returns both ends. */
  async function killWhileRinging(ringsMs = 3_000): Promise<[caller: PhoneCall, callee: PhoneCall]> {
    fleet.callees.rule = (request) =>
      request.method === 'INVITE' && request.toTag === ''
        ? { status: 200, delayMs: ringsMs, provisional: [{ status: 180 }] }
        : undefined;
    const caller = fleet.ring(fleet.pod(0));
    await until(() => caller.ledger.entries.some(({ status }) => status === 180), TIMEOUT_MS, 'the 180');
    const callee = fleet.callees.named(caller.name);
    if (callee === undefined) throw new Error('nobody rings');
    await fleet.pod(0).kill();
    return [caller, callee];
  }

  test(
    'rings on: another pod calls the callee again, and they talk',
    async () => {
      fleet = await Fleet.start();
      const [caller, first] = await killWhileRinging();
      const call = await fleet.answered(caller, fleet.pod(0));
      expect(call.callee).not.toBe(first);
      await cancelled(first);
      await holdAndResume(call, 'caller');
      await holdAndResume(call, 'callee');
      await hangUp(call, 'callee');
      expect([...caller.ledger.errors, ...call.callee.ledger.errors]).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'stops for the callee when the caller hangs up, as soon as the pod is back at its address',
    async () => {
      fleet = await Fleet.start({ caller: { timing: { t1Ms: 500, t2Ms: 4_000 } } });
      const [caller, first] = await killWhileRinging(60_000);
      const again = (): PhoneCall | undefined => fleet.callees.named(caller.name);
      await until(() => again() !== first, TIMEOUT_MS, 'the callee to ring again');
      caller.cancel();
      fleet.pod(0).start();
      expect(await caller.established).toBe(487);
      await until(() => again()?.state === 'failed', TIMEOUT_MS, 'the CANCEL to arrive');
    },
    TIMEOUT_MS,
  );

  test(
    'rings on over a new connection if the caller used TCP',
    async () => {
      fleet = await Fleet.start({ caller: { transport: 'TCP' } });
      const [caller, first] = await killWhileRinging();
      const call = await fleet.answered(caller, fleet.pod(0));
      expect(call.callee).not.toBe(first);
      await cancelled(first);
      await hangUp(call, 'callee');
    },
    TIMEOUT_MS,
  );
});
