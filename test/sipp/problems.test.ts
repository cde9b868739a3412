import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { until } from '../../workbench/until.ts';
import { parse } from 'yaml';
import { Fleet, hangUp } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';

const WITHIN_MS = 90_000;
let fleet: Fleet;
let network: number;

beforeAll(async () => {
  fleet = await Fleet.start({
    caller: { timing: PATIENT },
    callee: { timing: PATIENT },
    configure: (config) => {
      config['drain'] = { relayWait: '1s' };
    },
  });
  network = Number(fleet.pod(0).place.public.address.split('.')[2]);
}, WITHIN_MS);

afterAll(() => fleet.stop());

function rehome(...argv: string[]): Promise<{ code: number; text: string }> {
  return new Promise((resolve) => {
    execFile(REHOME, [...argv, '--url', fleet.pod(0).url], (error, stdout, stderr) => {
      resolve({ code: Number(error?.code ?? 0), text: stdout + stderr });
    });
  });
}

/** Waits until the running pods list these kinds and no others. */
async function untilListed(...kinds: string[]): Promise<void> {
  let listed = '';
  const isListed = async (): Promise<boolean> => {
    const statuses = await Promise.all(fleet.pods.filter((pod) => pod.running).map((pod) => pod.status()));
    const all = statuses.flatMap((status) => status?.problems?.map(({ kind }) => kind) ?? ['silence']);
    // These tests change the config of only one pod.
    listed = [...new Set(all)]
      .filter((kind) => kind !== 'SettingsDiffer')
      .sort()
      .join();
    return listed === kinds.sort().join();
  };
  await until(isListed, WITHIN_MS, kinds.join()).catch(() => undefined);
  expect(listed).toBe(kinds.join());
}

function configOf(index: number) {
  return parse(readFileSync(fleet.pod(index).files.config, 'utf8'));
}

/** Changes the config of the first pod until `act` is done. */
async function withConfig(change: (config) => unknown, act: () => Promise<void>): Promise<void> {
  const { files } = fleet.pod(0);
  const [before, config] = [readFileSync(files.config), configOf(0)];
  change(config);
  writeFileSync(files.config, JSON.stringify(config));
  await act().finally(() => {
    writeFileSync(files.config, before);
  });
  await untilListed();
}

test('a sound cluster has no problem', async () => {
  await untilListed();
  expect(await rehome('status', '--check')).toEqual({
    code: 0,
    text: 'OK: no problems; 3 of 3 pods are ready\n',
  });
  expect((await rehome('status', '-o', 'wide')).text).toMatch(
    /^Calls work, and are protected[^]*Roster number: 1\./,
  );
}, 120_000);

test('a CDR receiver that is down shows before the first call, and until it works', async () => {
  const { address, port } = at(network, 9, 8080);
  const receiver = createServer((request, response) => request.resume().on('end', () => response.end()));
  await withConfig(
    (config) => (config.cdr = { http: { url: `http://${address}:${port}/` } }),
    async () => {
      await untilListed('CdrsWaiting');
      const { code, text } = await rehome('status', '--check');
      expect([code, text]).toEqual([
        1,
        expect.stringMatching(/^WARNING: the CDR receiver fails.*refuse.*\n {2}Impact: .*\n {2}To do: /i),
      ]);
      receiver.listen(port, address);
      await untilListed();
    },
  ).finally(() => receiver.close());
}, 240_000);

test('the missing token of a hook shows before the first call, and then the hook', async () => {
  const tokenFile = join(dirname(fleet.pod(0).files.config), 'hook-token');
  await withConfig(
    (config) => (config.routes[0].hook = { url: `http://${at(network, 9, 0).address}:8081/`, tokenFile }),
    async () => {
      await untilListed('FileUnusable');
      expect((await rehome('status')).text).toMatch(/^CRITICAL: routes\[0\].hook.tokenFile: .*hook-token/m);
      const metrics = await (await fetch(new URL('/metrics', fleet.pod(0).url))).text();
      expect(metrics).toMatch(/^rehome_problems\{kind="FileUnusable",severity="critical"\} 1$/m);
    },
  );
}, 240_000);

test('a config with a typo is a problem, and no pod restarts with it', async () => {
  await withConfig(
    (config) => (config.rutes = []),
    async () => {
      await untilListed('ConfigRefused');
      expect(await rehome('restart')).toEqual({ code: 1, text: expect.stringContaining('could not start') });
    },
  );
}, 240_000);

test('a pod with a new disk gets its vote back by one command, and then counts in a failover', async () => {
  await fleet.pod(2).kill();
  await untilListed('MemberDown', 'NoFailover');
  expect((await rehome('status')).text).toMatch(
    /^Calls work, but are not protected.*\n\nCRITICAL: edge-2 is down\. A second failure/,
  );
  expect(await rehome('admit', fleet.pod(2).name)).toEqual({
    code: 1,
    text: expect.stringContaining('is down'),
  });
  rmSync(configOf(2).dataDir, { recursive: true });
  fleet.pod(2).start();
  await untilListed('NoFailover', 'NoVote');
  const { code, text } = await rehome('status', '--check');
  expect([code, text]).toEqual([
    2,
    expect.stringMatching(/^CRITICAL: edge-2 runs, but has no vote.*A second failure[^]*rehome admit/),
  ]);
  const calls = await fleet.hold(4, fleet.pod(1));
  expect((await rehome('admit', fleet.pod(2).name)).text).toContain('admitted');
  await untilListed();
  await until(() => fleet.pod(2).ready(), WITHIN_MS, 'the pod to be ready');
  expect((await rehome('admit', fleet.pod(2).name)).text).toContain('has a vote already');
  await fleet.pod(1).kill();
  await fleet.allRehomed(calls.filter((call) => fleet.podShown(call, 'caller') === fleet.pod(1)));
  for (const call of calls) await hangUp(call, 'callee');
  fleet.pod(1).start();
  await untilListed();
}, 300_000);

test('rehome restart gives each pod a new process, and calls go on', async () => {
  const boots = async () =>
    (await Promise.all(fleet.pods.map((pod) => pod.status()))).map((status) => status?.boot);
  const before = await boots();
  const calls = await fleet.hold(6, fleet.pod(0));
  const { code, text } = await rehome('restart');
  expect([code, text.match(/restarted/g)?.length]).toEqual([0, 3]);
  expect(new Set([...before, ...(await boots())]).size).toBe(6);
  for (const call of calls) await hangUp(call, 'caller');
}, 400_000);
