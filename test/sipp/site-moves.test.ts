import { execFile } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Talk, TALK_ENDS } from '../../workbench/phones/talk.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, type HeldCall } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';
import { faultsOf } from './steered-fleet.ts';

const WITHIN_MS = 90_000;
const SITES = ['fra', 'ams', 'ams'];
const CALLS = 24;

describe('one pod in fra and two in ams, with talking calls', () => {
  let fleet: Fleet;
  let calls: HeldCall[];
  let talk: Talk;

  beforeAll(async () => {
    fleet = await Fleet.start({
      caller: { timing: PATIENT },
      callee: { timing: PATIENT },
      configure: (config) => {
        const { members } = config['roster'] as { members: object[] };
        for (const [index, member] of members.entries()) Object.assign(member, { site: SITES[index] });
        // No pod dies here, and none may seem to on a busy machine.
        Object.assign(config, { sip: {}, shards: 8, failover: { suspectAfter: '15s', warmUp: false } });
      },
    });
    await until(async () => (await shares())[0] === 4, WITHIN_MS, 'the shards of fra to be there');
    calls = await fleet.hold(CALLS, fleet.pod(0));
    talk = new Talk(calls, { everyMs: 1000 });
  }, 3 * WITHIN_MS);

  afterAll(async () => {
    await talk.stop(0);
    await fleet.stop();
  });

  /** Runs a command against all pods; resolves to what it has printed. */
  function rehome(...argv: string[]): Promise<string> {
    const urls = fleet.pods.map(({ url }) => url).join();
    return new Promise((resolve) => {
      execFile(REHOME, [...argv, '--url', urls], (_error, stdout, stderr) => {
        resolve(stdout + stderr);
      });
    });
  }

  async function shares(): Promise<number[]> {
    const reports = await Promise.all(fleet.pods.map((pod) => pod.status()));
    return reports.map((report) => report?.shards.filter(({ acting }) => acting).length ?? 0);
  }

  /** The pods that the ends of the calls send to. */
  function podsShown(): string {
    const pods = calls.flatMap((call) => TALK_ENDS.map((end) => fleet.podShown(call, end)?.name));
    return [...new Set(pods)].sort().join();
  }

  test(
    'a drained site is unready, passes new calls on, and says when it is empty',
    async () => {
      expect(await rehome('cordon', '--site', 'fra', '--to', 'am')).toContain('there is no site am');
      expect(await rehome('cordon', '--site', 'fra', '--to', 'ams')).toBe('site/fra cordoned\n');
      // Pods announce once a second that they are ready, so a cluster that has just started may know only one receiver.
      const inAms = ['edge-1,edge-2', 'edge-1', 'edge-2'];
      await until(() => inAms.includes(podsShown()), WITHIN_MS, 'the calls to leave');
      const isEmpty = async (): Promise<boolean> => {
        const drain = (await fleet.pod(0).status())?.siteDrain;
        return drain?.shards === 0 && drain.calls === 0;
      };
      await until(isEmpty, WITHIN_MS, 'the status to count no calls');
      expect(await fleet.pod(0).status()).toMatchObject({
        ready: false,
        reason: expect.stringMatching(/^site drained/),
      });
      const late = await fleet.hold(2, fleet.pod(0));
      expect(late.map((call) => fleet.podShown(call, 'callee'))).not.toContain(fleet.pod(0));
    },
    3 * WITHIN_MS,
  );

  test(
    'it gets its calls back when it is uncordoned',
    async () => {
      expect(await rehome('uncordon', '--site', 'fra')).toBe('site/fra uncordoned\n');
      await until(() => podsShown() === 'edge-0', WITHIN_MS, 'the calls to return');
      await fleet.cluster.ready();
    },
    3 * WITHIN_MS,
  );

  test(
    'its calls move to the pods of the other site, and no message was lost',
    async () => {
      expect(await rehome('move-calls', '--to-site', 'ams')).toBe(
        `cluster edge: move of ${CALLS} calls to ams requested\n`,
      );
      expect(await rehome('move-calls', '--watch')).toMatch(new RegExp(`ams +Finished +0 +${CALLS} +0 `));
      await until(() => podsShown() === 'edge-1,edge-2', WITHIN_MS, 'the calls to move');
      expect(await faultsOf(talk)).toEqual([]);
    },
    3 * WITHIN_MS,
  );
});
