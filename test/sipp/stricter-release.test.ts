import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { VERSION } from '../../src/runtime/version.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, hangUp, type HeldCall } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';
import { Releases } from './releases.ts';

const TIMEOUT_MS = 400_000;
const WITHIN_MS = 60_000;
const GOOD_TABLE = 'number,target,reject\n4930123,callees,\n';
/** The last release takes this blocked prefix without a `dialing`, and the current one refuses it. */
const AMBIGUOUS_TABLE = `${GOOD_TABLE}+49900*,,403\n`;

describe('rehome restart, after a stricter release is installed over running pods,', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-stricter-'));
  const tableOf = (pod: string): string => join(folder, `${pod}.csv`);
  let releases: Releases;
  let fleet: Fleet;
  let calls: HeldCall[];

  beforeAll(async () => {
    releases = new Releases();
    fleet = await Fleet.start({
      program: releases.program('released'),
      caller: { timing: PATIENT },
      callee: { timing: PATIENT },
      configure: (config, { pod }) => {
        const [route] = config.routes;
        writeFileSync(tableOf(pod), AMBIGUOUS_TABLE.replaceAll('callees', route.to));
        config.routes.unshift({ from: route.from, via: route.via, numbers: { file: tableOf(pod) } });
        Object.assign(config, { sip: {}, drain: { relayWait: '3s' } });
      },
    });
    calls = await fleet.hold(3, fleet.pod(0));
    releases.overwriteReleased();
  }, TIMEOUT_MS);

  afterAll(async () => {
    await fleet.stop();
    releases.remove();
    rmSync(folder, { recursive: true });
  });

  /** A busy machine may miss a question. */
  async function statuses() {
    let all = [];
    const haveAnswered = async () =>
      (all = await Promise.all(fleet.pods.map((pod) => pod.status()))).every(Boolean);
    await until(haveAnswered, WITHIN_MS, 'the statuses');
    return all;
  }

  const boots = async () => (await statuses()).map((status) => status?.boot);

  function restart(...options: string[]): Promise<{ code: unknown; text: string }> {
    return new Promise((resolve) => {
      execFile(REHOME, ['restart', ...options], (error, stdout, stderr) => {
        resolve({ code: error?.code ?? 0, text: stdout + stderr });
      });
    });
  }

  /** What a restart prints if it fails, and leaves all processes running. */
  async function refusalOf(...options: string[]): Promise<string | false> {
    const before = await boots();
    const { code, text } = await restart(...options);
    return code === 1 && String(await boots()) === String(before) && text;
  }

  function correctTable(index: number, cell = '+49900123456'): void {
    const file = tableOf(fleet.pod(index).name);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^\+49900[^,]*/m, cell));
    fleet.pod(index).signal('SIGHUP');
  }

  const isRefusing = async (index: number): Promise<boolean> =>
    (await fleet.pod(index).status())?.problems.some(({ kind }) => kind === 'TableRefused') === true;
  const ofFirstPod = (): string[] => ['--config', fleet.pod(0).files.config];

  test(
    'finds a refused table on its own machine, and stops no pod',
    async () => {
      expect(await refusalOf(...ofFirstPod())).toContain('edge-0.csv has prefixes');
    },
    TIMEOUT_MS,
  );

  test(
    'does not stop a pod of the last release on another machine whose table is refused',
    async () => {
      expect(await refusalOf('--url', fleet.pod(1).url)).toContain('edge-1.csv has prefixes');
    },
    TIMEOUT_MS,
  );

  test(
    'stops no pod while one that was reloaded has a refused table',
    async () => {
      correctTable(0);
      correctTable(1);
      correctTable(2, '+49900 4711-80');
      await until(() => isRefusing(2), WITHIN_MS, 'the last pod to refuse its files');
      expect(await refusalOf(...ofFirstPod())).toContain('edge-2.csv:3');
    },
    TIMEOUT_MS,
  );

  test(
    'upgrades all pods once the tables are corrected, and calls go on',
    async () => {
      correctTable(2);
      expect(await restart(...ofFirstPod())).toMatchObject({ code: 0 });
      expect((await statuses()).map((status) => status?.version)).toEqual([VERSION, VERSION, VERSION]);
      for (const call of calls) await hangUp(call, 'caller');
    },
    TIMEOUT_MS,
  );

  test(
    'has current pods ask the installed program before it stops any of them',
    async () => {
      // This stands for a later release, which refuses the files of the last pod.
      const worker = `import { parentPort, workerData } from 'node:worker_threads';
      const isRefused = workerData.checksFiles && workerData.file === ${JSON.stringify(fleet.pod(2).files.config)};
      parentPort.postMessage({ ok: !isRefused, problems: ['a later mistake'] });`;
      writeFileSync(join(releases.program('released'), '../../dist/config-file.worker.js'), worker);
      expect(await refusalOf(...ofFirstPod())).toContain(
        'could not start with the present files: a later mistake',
      );
    },
    TIMEOUT_MS,
  );
});
