import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { DialogsReport } from '../../src/schema/reports/pod-report.ts';
import { Talk } from '../../workbench/phones/talk.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause, until } from '../../workbench/until.ts';
import { IS_NIGHTLY } from '../nightly.ts';
import { ENDS, hangUp, holdAndResume, type Fleet, type HeldCall } from './fleet.ts';
import { faultsOf, SteeredFleet } from './steered-fleet.ts';
import type { Steering } from './steering.ts';

const TIMEOUT_MS = 300_000;
const CALLS = 50;
const MOVED = 20;
/** The requests of more calls than these overload a pod on a slow machine. */
const TALKING = 25;
const WITHIN_MS = 90_000;
const TALK_EVERY_MS = 500;
const HOLD_EVERY_MS = 700;
const SETTLES_MS = 1_500;
const BACK_AFTER_MS = 1_000;
const RANDOM_DIGITS = 18;

describe('single calls that move to another pod', () => {
  let steered: SteeredFleet;
  let fleet: Fleet;
  let steering: Steering;

  beforeEach(async () => {
    steered = await SteeredFleet.start();
    ({ fleet, steering } = steered);
    const [, , third = '', fourth = '', fifth = '', sixth = ''] = steered.shards;
    await steered.move(0, 1, [third, fourth]);
    await steered.move(0, 2, [fifth, sixth]);
    await steered.tellAll();
  }, TIMEOUT_MS);

  afterEach(async () => {
    await steered.stop();
  });

  /** A filter that selects so many calls of a pod at random. */
  async function some(count: number, pod: StaticPod): Promise<string> {
    const response = await fetch(`${pod.url}/debug/dialogs?limit=1000`);
    const { dialogs } = (await response.json()) as DialogsReport;
    const digits = dialogs.map(({ id }) => id.slice(-RANDOM_DIGITS)).sort();
    return `upTo=${digits[count - 1] ?? ''}`;
  }

  /** Requests a move of some of the first pod's calls to the second one. */
  async function requestMove(changes: { rate?: number } = {}): Promise<void> {
    const calls = await some(MOVED, fleet.pod(0));
    const callMove = { id: 'move', to: fleet.pod(1).name, calls, startedAtMs: Date.now(), ...changes };
    steering.shared = { ...steering.shared, callMove };
    await steered.tellAll();
  }

  /** Does what the operator does for a pod that has started again: gives it a shard. */
  async function giveShard(index: number): Promise<void> {
    const [, , shard = ''] = steered.shards;
    const isGiven = async (): Promise<boolean> => {
      for (const [from, pod] of fleet.pods.entries()) {
        if (!(await steering.owned(pod)).includes(shard)) continue;
        if (from !== index) await steered.move(from, index, [shard]);
        return true;
      }
      return false;
    };
    await until(isGiven, WITHIN_MS, `${shard} to be at its new pod`);
    await steered.tellAll();
  }

  function at(calls: readonly HeldCall[], index: number): number {
    return calls.length - steered.elsewhere(calls, index).length;
  }

  test(
    'lose no message, whatever their endpoints do meanwhile, and the others stay',
    async () => {
      const calls = await fleet.hold(TALKING, fleet.pod(0));
      const talk = new Talk(calls, { everyMs: TALK_EVERY_MS });
      await pause(SETTLES_MS);
      const holding = calls.slice(0, MOVED).map(async (call, index) => {
        while (at(calls, 1) < MOVED) {
          await holdAndResume(call, index % 2 === 0 ? 'caller' : 'callee');
          await pause(HOLD_EVERY_MS);
        }
      });
      await requestMove();
      await until(() => at(calls, 1) === MOVED, WITHIN_MS, 'the selected calls to move');
      await Promise.all(holding);
      await pause(SETTLES_MS);
      expect(await faultsOf(talk)).toEqual([]);
      expect([at(calls, 0), at(calls, 1)]).toEqual([TALKING - MOVED, MOVED]);
      expect((await steering.report(fleet.pod(0))).callMove).toMatchObject({ waiting: 0, moved: MOVED });
      for (const call of calls) await hangUp(call, 'callee');
    },
    TIMEOUT_MS,
  );

  test(
    'can be hung up at any time',
    async () => {
      const calls = await fleet.hold(CALLS, fleet.pod(0));
      const byes = calls.map(async (call, index) => {
        await pause(index * 20);
        await hangUp(call, index % 2 === 0 ? 'caller' : 'callee');
      });
      await requestMove();
      await Promise.all(byes);
      expect(
        calls.flatMap(({ caller, callee }) => [...caller.ledger.errors, ...callee.ledger.errors]),
      ).toEqual([]);
    },
    TIMEOUT_MS,
  );

  const kills = [
    ['the pod that has them', [0]],
    ['the pod that gets them', [1]],
    ['both pods', [0, 1]],
  ] as const;

  test.each(IS_NIGHTLY ? kills : kills.slice(0, 1))(
    'go on after a kill of %s in the middle, and still move',
    async (_, victims) => {
      const calls = await fleet.hold(CALLS, fleet.pod(0));
      await requestMove({ rate: 20 });
      await until(() => at(calls, 1) > 0, WITHIN_MS, 'the first call to move');
      await Promise.all(victims.map((index) => fleet.pod(index).kill()));
      await pause(BACK_AFTER_MS);
      for (const index of victims) fleet.pod(index).start();
      for (const index of victims) await steering.firstReport(fleet.pod(index), WITHIN_MS);
      await steered.tellAll();
      if (victims.includes(1)) await giveShard(1);
      await until(() => at(calls, 1) >= MOVED, WITHIN_MS, 'the selected calls to move');
      for (const call of calls) {
        expect([call.caller.state, call.callee.state]).toEqual(['answered', 'answered']);
        await holdAndResume(call, 'caller');
        await hangUp(call, 'callee');
      }
      const errors = calls.flatMap((call) => ENDS.flatMap((end) => call[end].ledger.errors));
      expect(errors).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
