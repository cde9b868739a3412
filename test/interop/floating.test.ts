import { spawnSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import { nightlyTest } from '../nightly.ts';
import { canPlay, playAlone, SCENE_MS } from './play.ts';

const hasKeepalived = spawnSync('keepalived', ['--version']).status === 0;
if (!hasKeepalived) process.stderr.write('SKIPPED: a floating address needs the Debian package keepalived\n');

const allAre200 = (results) => Object.fromEntries(Object.keys(results).map((name) => [name, 200]));

/** The group of the user nobody is `nogroup` on Debian, and `nobody` on Red Hat. */
const play = (transport, groupOfNobody, failure) =>
  playAlone(
    `floating ${transport} ${failure}`,
    'floating-scene.ts',
    JSON.stringify({ failure, groupOfNobody, transport }),
  );

(canPlay() && hasKeepalived ? describe : describe.skip)(
  'When the machine with the floating address of "rehome init" fails,',
  () => {
    test(
      'holds, BYEs and new calls of that second succeed over UDP',
      async () => {
        const report = await play('UDP', 'nobody', 'machine');
        expect(report.inThatSecond).toEqual(allAre200(report.inThatSecond));
        expect(report.afterwards).toEqual(allAre200(report.afterwards));
        expect([report.responders, report.throughFirewall]).toEqual([['10.0.0.10'], 200]);
        expect([report.healthChecks, report.reportedHolders]).toEqual([[true, true, true], report.holders]);
        expect(report.status).toContain(
          'lasting Contact 10.0.0.10:5070 over UDP, TCP (leads to a pod from inside)',
        );
      },
      SCENE_MS,
    );

    for (const group of ['nogroup', 'nobody'])
      nightlyTest(
        `the address leaves a dead proxy, if the user nobody has the group ${group}`,
        async () => {
          const report = await play('UDP', group, 'proxy');
          expect(report.afterwards).toEqual(allAre200(report.afterwards));
        },
        SCENE_MS,
      );

    nightlyTest(
      'quiet calls and later calls work over TCP',
      async () => {
        const report = await play('TCP', 'nogroup', 'machine');
        expect(report.healthChecks).toEqual([true, true, true]);
        expect(report.afterwards).toEqual(allAre200(report.afterwards));
      },
      SCENE_MS,
    );
  },
);
