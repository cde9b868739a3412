import { describe, expect, test } from '@jest/globals';
import type { Counter } from 'prom-client';
import { SIMULATED_CALLS, SimulatedPod } from '../../../../src/proxy/warm-up/simulated-pod.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

/** Longer than `Auto` waits between its UPDATE and its re-INVITE. */
const STEP_MS = 6_000;

async function totalOf(counter: Counter): Promise<number> {
  return (await counter.get()).values.reduce((sum, { value }) => sum + value, 0);
}

describe.each([
  ['Reinvite', 'Outbound'],
  ['Reinvite', 'Inbound'],
  ['Reinvite', 'None'],
  ['Update', 'Outbound'],
  ['Auto', 'Outbound'],
  ['Challenge', 'Outbound'],
] as const)('a simulated pod with method %s and body %s', (method, body) => {
  test('re-homes both legs of all its calls in each step', async () => {
    const clock = new ManualClock();
    const runtime = fakeRuntime(clock);
    const { drops, refusedLegs, rehomes } = runtime.metrics;
    const pod = new SimulatedPod(runtime, { body, method });
    for (let step = 0; step < 2 * SIMULATED_CALLS; step++) {
      rehomes.reset();
      pod.step();
      clock.advance(STEP_MS);
      // A scrape adds the re-homed legs to their counter.
      await runtime.metrics.text();
    }
    expect(await Promise.all([rehomes, refusedLegs, drops].map(totalOf))).toEqual([
      2 * SIMULATED_CALLS,
      0,
      0,
    ]);
  });

  test('leaves no timer behind, even if steps come faster than takeovers finish', async () => {
    const clock = new ManualClock();
    const runtime = fakeRuntime(clock);
    const pod = new SimulatedPod(runtime, { body, method });
    for (let step = 0; step < 100; step++) {
      pod.step();
      clock.advance(step % 7);
    }
    clock.advance(60_000);
    expect([runtime.wheel.size, await totalOf(runtime.metrics.drops)]).toEqual([0, 0]);
  });
});
