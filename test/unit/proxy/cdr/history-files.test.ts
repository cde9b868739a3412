import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { HistoryFiles } from '../../../../src/proxy/cdr/history-files.ts';
import { cdrsIn } from '../../../../src/proxy/cdr/recent-cdrs.ts';
import { proxyConfig } from '../fakes.ts';
import { TestPod } from '../test-pod.ts';
import { answeredLine, junkLine } from './sample-lines.ts';

let dataDir: string;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'history-'));
});

afterEach(() => {
  rmSync(dataDir, { recursive: true });
});

/** A process starts, writes CDRs and stops. Returns the CDRs that it had in the end. */
async function live(ids: string, { room = Infinity, saveToDisk = true } = {}): Promise<string> {
  const { pod } = new TestPod(proxyConfig({ dataDir, replication: { saveToDisk } }));
  const history = new HistoryFiles(pod, () => Promise.resolve(room));
  history.start();
  for (const cdr of ids) pod.recentCdrs.write(answeredLine(cdr));
  // Each test pod draws the same random numbers, which name the blocks.
  for (let draws = ids.charCodeAt(0); draws > 0; draws--) pod.runtime.random.hex(16);
  await history.stop();
  return pod.recentCdrs.blocks
    .flatMap((block) => cdrsIn(block))
    .map(({ cdr }) => cdr)
    .sort()
    .join('');
}

function files(): string[] {
  const folder = join(dataDir, 'ended-calls-1');
  return readdirSync(folder).map((name) => join(folder, name));
}

test('each process finds the CDRs of all earlier ones, once', async () => {
  await live('ab');
  await live('cü');
  expect(await live('')).toBe('abcü');
  expect(files()).toHaveLength(2);
});

test('a damaged file or half a line costs no other CDRs', async () => {
  await live('ab');
  await live('cd');
  for (const path of files())
    if (path.endsWith('.gz')) truncateSync(path, 20);
    else appendFileSync(path, '{"cdr":"e');
  expect(await live('')).toBe('cd');
});

test('a damaged line is reported, and costs no other one', async () => {
  await live('abc');
  const [path] = files();
  writeFileSync(path, readFileSync(path, 'utf8').replace(/("cdr":"b".*?)"source"/, '$1"sorce"'));
  const { pod, runtime } = new TestPod(proxyConfig({ dataDir }));
  const warn = jest.spyOn(runtime.log, 'warn');
  const history = new HistoryFiles(pod, () => Promise.resolve(Infinity));
  history.start();
  await history.stop();
  expect(warn.mock.calls).toMatchObject([[expect.anything(), { code: 'HISTORY_FILE' }]]);
  expect(await live('')).toBe('ac');
});

test('on a small disk, the files leave most room to the call file, and have the answered calls', async () => {
  const { pod } = new TestPod(proxyConfig({ dataDir }));
  const taken = (): number => files().reduce((sum, path) => sum + statSync(path).size, 0);
  const history = new HistoryFiles(pod, () => Promise.resolve(2_000_000 - taken()));
  history.start();
  pod.recentCdrs.write(answeredLine('☎'));
  for (let count = 0; count < 2_000; count++) pod.recentCdrs.write(junkLine());
  await history.stop();
  expect(taken()).toBeLessThan(500_000);
  expect(await live('')).toContain('☎');
});

test('with a full disk, CDRs stay in memory and leave the room to the voter file', async () => {
  expect([await live('ab', { room: 0 }), files()]).toEqual(['ab', []]);
});

test('without saveToDisk, the files are removed', async () => {
  await live('ab');
  await live('c', { saveToDisk: false });
  expect(files()).toEqual([]);
});
