import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { sippThere } from './sipp.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const LIMIT_MS = 300_000;
const TIMEOUT_MS = 300_000;
const ISOLATED = ['unshare', '--map-root-user', '--net', '--pid', '--fork', '--kill-child', 'bash', '-c'];
const LOOPBACK = 'ip link set lo up';

const runs = sippThere() ? describe : describe.skip;

runs('README.md', () => {
  test(
    'has commands under "Run it by hand" that work as written and lose no call',
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'rehome-readme-'));
      for (const name of ['bin', 'examples']) symlinkSync(join(ROOT, name), join(folder, name));
      const output = await runBash(commands(), folder);
      rmSync(folder, { recursive: true, force: true });
      const counts = [...output.matchAll(/^edge-\d: (\d+) calls?$/gm)].map(([, count]) => Number(count));
      const [atFirst, ...later] = counts;
      expect(output).toContain('all 10 calls ended well');
      expect([atFirst, later.reduce((sum, count) => sum + count, 0)]).toEqual([10, 10]);
    },
    TIMEOUT_MS,
  );
});

function commands(): string {
  const [, section = ''] = readFileSync(join(ROOT, 'README.md'), 'utf8').split('\n## Run it by hand\n');
  const [, block] = /^```bash\n([\s\S]*?)^```$/m.exec(section) ?? [];
  if (block === undefined) throw new Error('README.md has no commands under "Run it by hand"');
  return block;
}

/** Runs the commands and returns their output, in a network namespace of their own if the system allows it. */
async function runBash(text: string, cwd: string): Promise<string> {
  const [program = '', ...options] = ISOLATED;
  const isolated = spawnSync(program, [...options, LOOPBACK]).status === 0;
  const how = { cwd, detached: true, timeout: LIMIT_MS, killSignal: 'SIGKILL' as const };
  const child = isolated
    ? spawn(program, [...options, `${LOOPBACK}\n${text}`], how)
    : spawn('bash', ['-c', text], how);
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (bytes: Buffer) => {
      output += bytes.toString();
    });
  await new Promise((resolve) => child.once('exit', resolve));
  // After SIGTERM, proxies relay for half a minute.
  if (!isolated && child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  return output;
}
