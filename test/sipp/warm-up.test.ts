import { readFileSync } from 'node:fs';
import { afterEach, expect } from '@jest/globals';
import { ADDRESSES } from '../../src/proxy/warm-up/simulated-endpoints.ts';
import { WARM_UP_FINISHED } from '../../src/proxy/warm-up/warm-up.ts';
import { until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { Fleet, hangUp } from './fleet.ts';
import { metricOf } from './pod-metrics.ts';

const TIMEOUT_MS = 600_000;
const CALLS_AT_ONCE = 25;
/** So many calls start the warm-up, even if they have ended. */
const CALLS = 500;

let fleet: Fleet;

afterEach(async () => {
  await fleet.stop();
});

nightlyTest(
  'a pod of a busy cluster warms up without a trace in its log and metrics, and then takes over real calls',
  async () => {
    fleet = await Fleet.start();
    const [owner, survivor] = [fleet.pod(0), fleet.pod(1)];
    for (let count = 0; count < CALLS; count += CALLS_AT_ONCE)
      await Promise.all((await fleet.hold(CALLS_AT_ONCE, owner)).map((call) => hangUp(call, 'caller')));
    const log = (): string => readFileSync(survivor.files.log, 'utf8');
    await until(() => log().includes(WARM_UP_FINISHED), TIMEOUT_MS, 'the warm-up');
    for (const trace of ['simulated', ADDRESSES.caller, 'UNCAUGHT', 'WARM_UP_FAILED'])
      expect(log()).not.toContain(trace);
    // The warm-up has re-homed more than 10,000 legs. A busy machine may have caused a few real ones.
    expect(await metricOf(survivor, 'rehome_legs_rehomed_total')).toBeLessThan(CALLS);

    const calls = await fleet.hold(CALLS_AT_ONCE, owner);
    await owner.kill();
    await fleet.allRehomed(calls);
    await Promise.all(calls.map((call) => hangUp(call, 'callee')));
  },
  TIMEOUT_MS,
);
