import { describe, expect, test } from '@jest/globals';
import { nightlyTest } from '../nightly.ts';
import { canPlay, playAlone, SCENE_MS } from './play.ts';

/** A hold that crosses the re-INVITE of the next pod has arrived, too. It gets 491, and its sender repeats it. */
const failuresIn = (results) =>
  Object.entries(results).filter(
    ([name, status]) => status !== 200 && !(name.startsWith('hold') && status === 491),
  );

(canPlay() ? describe : describe.skip)(
  'When a machine behind the balancer of "rehome init" goes dark,',
  () => {
    test(
      'holds, BYEs and new calls of that second arrive over UDP',
      async () => {
        const { afterwards, inThatSecond, verdict } = await playAlone(
          'balancer over UDP',
          'balancer-scene.ts',
          'UDP',
        );
        expect([failuresIn(inThatSecond), failuresIn(afterwards)]).toEqual([[], []]);
        expect(verdict).toMatch(/^OK/);
      },
      SCENE_MS,
    );

    nightlyTest(
      'quiet calls and later calls work over TCP',
      async () => {
        const { afterwards, verdict } = await playAlone('balancer over TCP', 'balancer-scene.ts', 'TCP');
        expect([failuresIn(afterwards), verdict]).toEqual([[], expect.stringMatching(/^OK/)]);
      },
      SCENE_MS,
    );
  },
);
