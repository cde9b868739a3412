import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { runDrill } from '../../src/cli/drill/command.ts';
import { at } from '../../workbench/free-network.ts';
import { until } from '../../workbench/until.ts';
import { commandAt } from '../sipp/console.ts';
import { Fleet } from '../sipp/fleet.ts';
import { testNetwork } from '../sipp/network.ts';
import { PATIENT } from '../sipp/patient-phones.ts';

const WITHIN_MS = 180_000;

describe.each(['udp', 'tcp'])(
  'a server on diago over %s, which sends its BYE to the first Contact,',
  (transport) => {
    let fleet: Fleet;
    let agent;
    const hangUp = () => Promise.resolve(void agent.stdin.write('bye\n'));

    beforeAll(async () => {
      const folder = execFileSync(join(ROOT, '.ci/stacks'), ['diago'], { encoding: 'utf8' }).trim();
      const network = await testNetwork();
      const { address } = at(network, 3, 5060);
      agent = spawn(
        join(folder, 'diago'),
        [address, '5060', transport, `${address}:5060`, 'agent', '-', '0'],
        { stdio: ['pipe', 'ignore', 'ignore'] },
      );
      fleet = await Fleet.start({
        network,
        targets: [`${address}:5060;transport=${transport}`],
        caller: { timing: PATIENT },
        configure: (config) => {
          config['sip'] = {};
        },
      });
    }, WITHIN_MS);

    afterAll(async () => {
      agent.kill();
      await fleet.stop();
    });

    async function drilled(tester?: () => Promise<void>) {
      const caller = fleet.ring(fleet.pod(0));
      expect(await caller.established).toBe(200);
      return {
        caller,
        ...(await commandAt(
          fleet.pod(0).url,
          ['drill', runDrill, '--call-id', caller.identity.callId],
          tester,
        )),
      };
    }

    test(
      'fails the drill when it hangs up',
      async () => {
        const { code, stdout } = await drilled(hangUp);
        expect(stdout).toMatch(
          /re-home by edge-2 +200 +200.*FAILED: the callee [^\n]* ignores the new Contact/s,
        );
        expect(code).toBe(1);
      },
      WITHIN_MS,
    );

    test(
      'has its call ended by a check after that pod has died',
      async () => {
        const { caller, code, stdout } = await drilled();
        expect([code, stdout]).toEqual([0, expect.stringContaining('Not tested: where a BYE')]);
        await fleet.pod(0).kill();
        await hangUp();
        await until(() => caller.state === 'ended', WITHIN_MS - 30_000, 'the BYE to the caller');
        expect((await fleet.pod(2).status())?.problems?.map(({ kind }) => kind)).toContain('ContactIgnored');
      },
      WITHIN_MS,
    );
  },
);
