import { afterEach, expect, test } from '@jest/globals';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { Steering, withControl } from './steering.ts';
import { ENDS, Fleet, hangUp, holdAndResume } from './fleet.ts';
import { wrongBy } from './wrong-clock.ts';

const TIMEOUT_MS = 300_000;
const READY_WITHIN_MS = 60_000;
const CALLS = 12;
const HOUR_MS = 3_600_000;
const SHARDS = Array.from({ length: 12 }, (_, index) => ({
  shard: `edge-${String(index).padStart(2, '0')}`,
  group: '',
  placement: [],
}));

let fleet: Fleet;
let steering: Steering | undefined;
let shifted: StaticPod | undefined;

afterEach(async () => {
  steering?.close();
  await shifted?.kill();
  await fleet.stop();
});

test.each([-HOUR_MS, HOUR_MS])(
  'a pod whose clock is off by %i ms joins the cluster, takes over calls and hands them over',
  async (wrongMs) => {
    fleet = await Fleet.start({ configure: withControl });
    const [first, second] = [fleet.pod(0), fleet.pod(1)];
    // Its previous process had the correct time, which the replay guard of the probes remembers.
    await second.kill();
    shifted = new StaticPod(second.place, second.files, { nodeOptions: wrongBy(wrongMs) });
    shifted.start();
    await until(async () => (await shifted?.ready()) === true, READY_WITHIN_MS, 'the pod to be ready');
    expect(shifted.logTail()).toContain(new Date(Date.now() + wrongMs).toISOString().slice(0, 13));

    const calls = await fleet.hold(CALLS, first);
    steering = new Steering(fleet.pods, SHARDS, hostPort(fleet.callees.local));
    await steering.move(first, second);
    await fleet.allRehomed(calls);
    expect(calls.every((call) => fleet.podShown(call, 'caller') === second)).toBe(true);
    await shifted.kill();
    await fleet.allRehomed(calls.map((call) => ({ ...call, pod: second })));
    for (const call of calls) {
      await holdAndResume(call, 'caller');
      await hangUp(call, 'callee');
    }
    expect(calls.flatMap((call) => ENDS.flatMap((end) => call[end].ledger.errors))).toEqual([]);
  },
  TIMEOUT_MS,
);
