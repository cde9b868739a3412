import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { TableStatus } from '../../src/schema/routing/number-settings.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { spreadsheet } from '../unit/numbers/tables.ts';
import { Fleet } from './fleet.ts';
import { testNetwork } from './network.ts';
import { metricOf } from './pod-metrics.ts';

const TIMEOUT_MS = 120_000;
const ROWS = 50_000;
const LAST_NUMBER = '+49301049999';

const folder = mkdtempSync(join(tmpdir(), 'rehome-numbers-'));
const file = join(folder, 'numbers.csv');
let fleet: Fleet;
let others: Phone;
let placed = 0;

const allTo = (target: string): string => spreadsheet(ROWS, () => target);

/** Makes a whole call to the last number of the table; the target that has answered, or else the status. */
async function call(): Promise<string> {
  const { place } = fleet.pod(0);
  const before = others.calls.length;
  const name = `call-${++placed}`;
  const caller = fleet.callers.place(place.public, name, {
    uri: `sip:${LAST_NUMBER}@${hostPort(place.public)}`,
  });
  const status = await caller.established;
  if (status !== 200) return String(status);
  const isAtOthers = others.calls.length > before;
  await caller.bye();
  return isAtOthers ? 'others' : 'callees';
}

/** Makes calls until one reaches the target, and returns where they went, without repetitions. */
async function callsUntil(target: string): Promise<string[]> {
  const outcomes = new Set<string>();
  await until(async () => outcomes.add(await call()).has(target), TIMEOUT_MS, `a call to ${target}`);
  return [...outcomes];
}

async function tableStatus(): Promise<TableStatus | undefined> {
  return (await fleet.pod(0).status())?.numberTables?.[0];
}

beforeAll(async () => {
  writeFileSync(file, allTo('callees'));
  const network = await testNetwork();
  others = await Phone.open(at(network, 3, 5060));
  fleet = await Fleet.start({
    network,
    pods: 1,
    configure: (config) => {
      config['routes'] = [{ from: 'public', numbers: { file }, via: 'internal' }];
      (config['targets'] as object[]).push({ name: 'others', addresses: [hostPort(others.local)] });
    },
  });
}, TIMEOUT_MS);

afterAll(async () => {
  await fleet.stop();
  await others.close();
  rmSync(folder, { recursive: true });
});

test(
  'a table of 50,000 numbers that is rewritten during calls takes over without a failed call',
  async () => {
    expect(await call()).toBe('callees');
    writeFileSync(file, allTo('others'));
    expect(await callsUntil('others')).toEqual(['callees', 'others']);
    expect(await tableStatus()).toMatchObject({ numbers: ROWS });
  },
  TIMEOUT_MS,
);

test(
  'a damaged table is refused with its line at SIGHUP, and the last good one outlives a restart',
  async () => {
    const pod = fleet.pod(0);
    const why = `${file}:${ROWS + 5}: "4.93E+11" has lost digits`;
    writeFileSync(file, `${allTo('callees')}4.93E+11;callees\r\n`);
    pod.signal('SIGHUP');
    await until(
      async () => (await metricOf(pod, 'rehome_number_table_refused')) === 1,
      TIMEOUT_MS,
      'the refusal',
    );
    const { stdout } = await promisify(execFile)('bin/rehome', ['status', '--url', pod.url]);
    expect(stdout).toContain(why);
    expect(pod.logTail()).toContain('NUMBERS_REFUSED');
    await pod.kill();
    pod.start();
    await until(() => pod.ready(), TIMEOUT_MS, 'the restart');
    expect([await call(), (await tableStatus())?.problem]).toEqual(['others', expect.stringContaining(why)]);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'a table is followed through a rename and through the swap of a link',
  async () => {
    writeFileSync(join(folder, 'new'), allTo('callees'));
    renameSync(join(folder, 'new'), file);
    expect(await callsUntil('callees')).toEqual(['others', 'callees']);
    writeFileSync(join(folder, 'linked'), allTo('others'));
    symlinkSync('linked', join(folder, 'new'));
    renameSync(join(folder, 'new'), file);
    expect(await callsUntil('others')).toEqual(['callees', 'others']);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'a pod with neither a good table nor a copy does not start, and says why',
  async () => {
    const pod = fleet.pod(0);
    await pod.kill();
    writeFileSync(file, allTo('calees'));
    const { dataDir } = JSON.parse(readFileSync(pod.files.config, 'utf8')) as { dataDir: string };
    rmSync(dataDir, { recursive: true });
    pod.start();
    expect(await pod.ended()).toBe(2);
    expect(pod.logTail()).toContain('did you mean callees?');
  },
  TIMEOUT_MS,
);
