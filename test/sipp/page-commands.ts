import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** Below the limit of a test, so that a script that hangs fails with its output. */
const LIMIT_MS = 280_000;
const ISOLATED = ['unshare', '--map-root-user', '--net', '--pid', '--fork', '--kill-child', 'bash', '-c'];
const LOOPBACK = 'ip link set lo up';

/** Runs the first block of bash under a heading of a page, as in a clone; resolves to its output. */
export async function runCommandsOf(page: string, heading: string): Promise<string> {
  const [, section = ''] = readFileSync(join(ROOT, page), 'utf8').split(`\n## ${heading}\n`);
  const [, block] = /^```bash\n([\s\S]*?)^```$/m.exec(section) ?? [];
  if (block === undefined) throw new Error(`${page} has no commands under "${heading}"`);
  const folder = mkdtempSync(join(tmpdir(), 'rehome-page-'));
  for (const name of ['bin', 'examples']) symlinkSync(join(ROOT, name), join(folder, name));
  const output = await runBash(block, folder);
  rmSync(folder, { recursive: true, force: true });
  return output;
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
