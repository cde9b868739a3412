import { afterEach, beforeEach, describe, expect } from '@jest/globals';
import { pause } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { historiesOf, violationsIn } from '../sim/calls/judge.ts';
import { limitBehind } from '../sim/calls/stall-limits.ts';
import { pick, StallingFleet } from './stalling-fleet.ts';

const TIMEOUT_MS = 300_000;
/** A pod counts as dead after a second, and as gone 5 s later. The rest is a margin for a busy machine. */
const STALLS_MS = [1_400, 200, 2_500, 1_200, 4_500, 700, 1_800, 3_500];
/** So many people begin something just before each stall. */
const ACTS = 11;
const SHOWN_VIOLATIONS = 5;

function between(low: number, high: number): number {
  return low + Math.random() * (high - low);
}

describe('pods that are short of CPU and stall while calls begin, talk and end', () => {
  let fleet: StallingFleet;

  beforeEach(async () => {
    fleet = await StallingFleet.start();
  }, TIMEOUT_MS);

  afterEach(async () => {
    await fleet.stop();
  });

  nightlyTest(
    'lose their shards, and harm no call beyond the limits of the manual',
    async () => {
      const { people, wire } = fleet.endpoints;
      // The clock may have been set since this process began.
      const epochMs = Date.now() - performance.now();
      for (const stallMs of STALLS_MS) {
        for (let act = 0; act < ACTS; act++) {
          people.act();
          await pause(between(0, 100));
        }
        const pod = Math.random() < 0.7 ? fleet.servicePod : pick(fleet.cluster.pods);
        await fleet.stall(pod, stallMs, between(100, 1_000));
        await pause(between(500, 1_500));
      }
      await fleet.endCalls();

      const wasOverloaded = await fleet.wasOverloaded();
      const violations = historiesOf(wire, fleet.cdrs(), { epochMs }).flatMap((history) =>
        violationsIn(history).filter((each) => limitBehind(each, history, wasOverloaded) === undefined),
      );
      const ladders = violations.slice(0, SHOWN_VIOLATIONS).map((each) => fleet.describe(each));
      expect(ladders.join('\n\n')).toBe('');
      expect(people.calls.filter(({ callee, caller }) => caller && callee).length).toBeGreaterThan(30);
      expect(fleet.takeovers()).toBeGreaterThan(0);
    },
    TIMEOUT_MS,
  );
});
