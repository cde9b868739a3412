import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { AtomicFile } from '../../../src/mesh/node/atomic-file.ts';
import { VoterFile } from '../../../src/mesh/node/voter-file.ts';
import { epochIn, votes } from '../../unit/mesh/node/votes.ts';

const OWN_MOUNTS = ['--map-root-user', '--mount'];
const canMount = spawnSync('unshare', [...OWN_MOUNTS, 'mount', '-t', 'tmpfs', 'none', tmpdir()]).status === 0;
if (!canMount) process.stderr.write('SKIPPED: a full disk needs user namespaces\n');

const stops: (() => unknown)[] = [];
afterEach(() => {
  for (const stop of stops.splice(0)) stop();
});

/** A small file system, which lives as long as a process of its own. */
async function smallDisk(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-disk-'));
  const script = 'mount -t tmpfs -o size=256k,nr_inodes=32 none "$0"; echo; exec cat';
  const holder = spawn('unshare', [...OWN_MOUNTS, 'sh', '-ec', script, folder]);
  stops.push(
    () => holder.kill(),
    () => rmSync(folder, { recursive: true }),
  );
  await once(holder.stdout, 'data');
  return `/proc/${holder.pid}/root${folder}`;
}

function takeBlocks(disk: string): void {
  expect(() => appendFileSync(join(disk, 'log'), Buffer.alloc(300_000))).toThrow('ENOSPC');
}

function takeInodes(disk: string): void {
  while (statfsSync(disk).ffree > 0) mkdtempSync(join(disk, 'session-'));
}

(canMount ? describe : describe.skip).each([
  ['blocks', takeBlocks],
  ['inodes', takeInodes],
])('while another program takes all free %s', (_, fill) => {
  test.each([
    ['this release', (path) => new VoterFile(path)],
    ['release 0.8', (path) => new AtomicFile(path)],
  ])('a pod whose folder %s has written starts and votes', async (_name, formerFile) => {
    const disk = await smallDisk();
    const path = join(disk, 'data', 'voter');
    const former = formerFile(path);
    await former.write(votes(1));
    await former.write(votes(1));
    for (let start = 1; start <= 2; start++) {
      const file = new VoterFile(path);
      fill(disk);
      await file.write(await file.read());
      for (const epoch of [100 * start, 100 * start + 1, 100 * start + 2]) {
        fill(disk);
        await file.write(votes(epoch, 20 * start));
        expect(epochIn(await file.read())).toBe(epoch);
      }
    }
  });
});
