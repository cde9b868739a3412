import { appendFileSync, mkdtempSync, readdirSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { HistoryFiles } from '../../../../../src/proxy/calls/cdr/history-files.ts';
import { cdrsIn } from '../../../../../src/proxy/calls/cdr/recent-cdrs.ts';
import { proxyConfig } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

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
  for (const cdr of ids) pod.recentCdrs.write(JSON.stringify({ cdr }));
  // Each test pod draws the same random numbers, which name the blocks.
  for (let draws = ids.charCodeAt(0); draws > 0; draws--) pod.runtime.random.hex(16);
  await history.stop();
  return pod.recentCdrs.blocks
    .flatMap(cdrsIn)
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

test('with a full disk, CDRs stay in memory and leave the room to the voter file', async () => {
  expect([await live('ab', { room: 0 }), files()]).toEqual(['ab', []]);
});

test('without saveToDisk, the files are removed', async () => {
  await live('ab');
  await live('c', { saveToDisk: false });
  expect(files()).toEqual([]);
});
