import { execFile } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { PodDetails } from '../../src/schema/reports/pod-report.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { Fleet, hangUp } from './fleet.ts';
import { testNetwork } from './network.ts';
import { PATIENT } from './patient-phones.ts';

const WITHIN_MS = 90_000;
/** Longer than a drain request for a server without calls takes. */
const ANSWERED_MS = 2500;
const PROBE = { intervalSeconds: 1, timeoutSeconds: 1 };

nightlyDescribe('two servers behind three pods', () => {
  let fleet: Fleet;
  let second: Phone;

  beforeAll(async () => {
    const network = await testNetwork();
    second = await Phone.open({ ...at(network, 3, 5060), timing: PATIENT });
    const addresses = [hostPort(at(network, 2, 5060)), hostPort(second.local)];
    fleet = await Fleet.start({
      network,
      caller: { timing: PATIENT },
      callee: { timing: PATIENT },
      configure: (config) => {
        config['sip'] = {};
        config['targets'] = [{ name: 'callees', addresses, probe: PROBE, whenServerLost: 'HangUp' }];
      },
    });
  }, WITHIN_MS);

  afterAll(async () => {
    await fleet.stop();
    await second.close();
  });

  function rehome(...argv: string[]): Promise<string> {
    return new Promise((resolve) => {
      execFile(REHOME, [...argv, '--url', fleet.pod(1).url], (_error, stdout, stderr) => {
        resolve(stdout + stderr);
      });
    });
  }

  /** Waits until these pods show this state and number of calls for the first server. */
  async function untilShown(shown: string, pods = [0, 1, 2]): Promise<void> {
    const isShownBy = async (index: number): Promise<boolean> => {
      const [first] = ((await fleet.pod(index).status()) as PodDetails | undefined)?.targets ?? [];
      return `${String(first?.state)} ${String(first?.calls)}` === shown;
    };
    await until(async () => (await Promise.all(pods.map(isShownBy))).every(Boolean), WITHIN_MS, shown);
  }

  test('a cordoned server keeps its calls through a failover, and a drain request waits for the last one', async () => {
    const address = hostPort(fleet.callees.local);
    const calls = await fleet.hold(4, fleet.pod(0));
    expect(await rehome('cordon', address)).toBe(`server/${address} cordoned\n`);
    await untilShown('draining 4');
    expect(await rehome('status')).toMatch(new RegExp(`${address} +4 +draining \\(cordoned\\)`));
    let status = 0;
    const drained = fetch(new URL(`/servers/drain?address=${address}`, fleet.pod(1).url)).then((response) => {
      status = response.status;
    });

    await fleet.pod(0).kill();
    await fleet.allRehomed(calls);
    fleet.pod(0).start();
    await untilShown('draining 4');
    expect(await fleet.ring(fleet.pod(0)).established).toBe(200);
    await pause(ANSWERED_MS);
    expect([second.calls.length, status]).toEqual([1, 0]);

    for (const call of calls) await hangUp(call, 'caller');
    await drained;
    expect(status).toBe(200);
    await rehome('uncordon', address);
    await untilShown('up 0');
  }, 240_000);

  test('callers get a BYE with a Reason when their server and their pod die together', async () => {
    const calls = await fleet.hold(4, fleet.pod(2));
    await Promise.all([fleet.callees.close(), fleet.pod(2).kill()]);
    await until(() => calls.every(({ caller }) => caller.state === 'ended'), WITHIN_MS, 'the BYEs');
    await untilShown('lost 0', [0, 1]);
    for (const { caller } of calls) expect(JSON.stringify(caller.ledger.entries)).toContain('Server lost');
    expect(second.calls.map(({ state }) => state)).toEqual(['answered']);
  }, 240_000);
});
