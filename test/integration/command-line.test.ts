import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { createServer } from 'node:net';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { OWN_NETWORK } from '../own-network.ts';
import { sampleDocument } from '../unit/schema/sample-document.ts';

const REHOME = fileURLToPath(new URL('../../bin/rehome', import.meta.url));
const HOST = `${OWN_NETWORK}.0.91`;
const HTTP_PORT = 9090;
const MANIFEST = fileURLToPath(new URL('../../package.json', import.meta.url));
const RUN_MS = 500;
const SECRET = 'a secret of sixteen letters';

interface Ended {
  code: number | null;
  stdout: string;
  stderr: string;
}

function rehome(
  argv: readonly string[],
  onLine?: (line: string, stop: () => void) => void,
  environment: Readonly<Record<string, string>> = {},
): Promise<Ended> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, ...environment };
    const child = spawn(REHOME, argv, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    const ended: Ended = { code: null, stdout: '', stderr: '' };
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      ended.stdout += text;
      onLine?.(text, () => child.kill('SIGTERM'));
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      ended.stderr += text;
    });
    child.once('error', reject);
    child.once('close', (code) => {
      resolve({ ...ended, code });
    });
  });
}

let dir = '';
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'rehome-test-'));
});
afterAll(() => {
  rmSync(dir, { recursive: true });
});

function write(document: unknown): string {
  const file = join(dir, 'config.json');
  writeFileSync(file, JSON.stringify(document));
  return file;
}

/** The config of a pod that runs alone. */
function alone(): Record<string, unknown> {
  return sampleDocument({
    dataDir: join(dir, 'data'),
    roster: { members: [{ pod: 'edge-0', mesh: `${HOST}:7946` }] },
    mesh: { keys: [{ id: 'first', secret: SECRET }] },
    listeners: [{ name: 'public', bind: HOST, transports: ['UDP', 'TCP'], sources: ['any'] }],
    http: { bind: `${HOST}:${String(HTTP_PORT)}` },
  });
}

describe('rehome', () => {
  test.each([
    [['--help']],
    [['proxy', '--help']],
    [['demo', '--help']],
    [['status', '-h']],
    [['calls', '-h']],
    [['local', '--help']],
    [['cordon', '--help']],
  ])('%j prints an explanation and exits with 0', async (argv) => {
    const ended = await rehome(argv);
    expect(ended).toMatchObject({ code: 0, stderr: '' });
    expect(ended.stdout).toContain('rehome');
  });

  test('"help COMMAND" prints the help of that command', async () => {
    expect((await rehome(['help', 'calls'])).stdout).toContain('Usage: rehome calls');
  });

  function shell(script: string) {
    return spawnSync('bash', ['-o', 'pipefail', '-c', script, REHOME], { encoding: 'utf8' });
  }

  test('output that is longer than a pipe holds reaches a slow reader whole', () => {
    const whole = shell(`"$0" crds >${dir}/crds; cat ${dir}/crds`).stdout;
    expect(whole.length).toBeGreaterThan(100_000);
    // The reader takes one byte, and so knows that the command is writing.
    const piped = shell('"$0" crds | { dd bs=1 count=1 status=none; sleep 1; cat; }');
    expect([piped.status, piped.stdout.length]).toEqual([0, whole.length]);
  });

  test('a reader that wants only the beginning of the output causes no error', () => {
    expect(shell('"$0" crds | head -1')).toMatchObject({ status: 0, stderr: '' });
  });

  test('output that cannot be written is an error', () => {
    const { status, stderr } = shell('"$0" crds >/dev/full');
    expect([status, stderr]).toEqual([1, expect.stringContaining('no space left')]);
  });

  test('--version is that of the package', async () => {
    const { version } = JSON.parse(readFileSync(MANIFEST, 'utf8')) as { version: string };
    expect(await rehome(['--version'])).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' });
  });

  test.each([
    [['prxy'], 'rehome: no such command: prxy; did you mean proxy?; see "rehome --help"'],
    [['toString'], 'rehome: no such command: toString; see "rehome --help"'],
    [
      ['local', '--node', '3'],
      'rehome local: unknown option --node; did you mean --nodes?; see "rehome local --help"',
    ],
    [
      ['local', '--nodes', '0'],
      'rehome local: --nodes must be a number from 1 to 50, not 0; see "rehome local --help"',
    ],
    [['demo', '--listen', '127.0.0.1'], 'rehome demo: --listen needs --phone; see "rehome demo --help"'],
    [['demo', '--phone', '--sites'], 'rehome demo: give either --sites or --phone; see "rehome demo --help"'],
    [['proxy'], 'rehome proxy: --config FILE is missing; see "rehome proxy --help"'],
    [['proxy', '--config', 'a', 'b'], 'rehome proxy: unexpected argument: b; see "rehome proxy --help"'],
  ])('refuses %j in one line', async (argv, message) => {
    expect(await rehome(argv)).toEqual({ code: 2, stdout: '', stderr: `${message}\n` });
  });

  test('lists its commands when it is given none', async () => {
    const ended = await rehome([]);
    expect(ended).toMatchObject({ code: 2, stdout: '' });
    expect(ended.stderr).toMatch(/^ {2}proxy +run a SIP proxy$/m);
  });

  test('is a plugin of kubectl, which completes it, too', () => {
    const run = (program: string, ...argv: string[]): string =>
      execFileSync(fileURLToPath(new URL(`../../bin/${program}`, import.meta.url)), argv, {
        encoding: 'utf8',
      });
    expect(run('kubectl-rehome', 'crds')).toContain('kind: CustomResourceDefinition');
    expect(run('kubectl_complete-rehome', 'cor')).toMatch(/^cordon\t.*\n:4\n$/);
  });

  test('completes the words of bash', () => {
    const script = `
      PATH=$1:$PATH
      source <(rehome completion bash)
      COMP_WORDS=(rehome status --w) COMP_CWORD=2
      _rehome
      echo "\${COMPREPLY[@]}"`;
    const bin = fileURLToPath(new URL('../../bin', import.meta.url));
    expect(execFileSync('bash', ['-c', script, 'bash', bin], { encoding: 'utf8' })).toBe('--watch\n');
  });
});

describe('rehome proxy', () => {
  test('exits with 2 and prints every problem with its path and code', async () => {
    const file = write(sampleDocument({ pod: 'edge-8', log: { level: 'loud' }, extra: 1 }));
    const ended = await rehome(['proxy', '--config', file]);
    expect(ended).toMatchObject({ code: 2, stdout: '' });
    expect(ended.stderr).toContain(`${file}: 3 problems`);
    expect(ended.stderr).toMatch(/^ {2}extra: .* \[CONFIG_UNKNOWN_KEY\]$/m);
    expect(ended.stderr).toMatch(/^ {2}log\.level: .* \[CONFIG_VALUE\]$/m);
    expect(ended.stderr).toMatch(/^ {2}pod: .* \[CONFIG_REFERENCE\]$/m);
  });

  test('reads the environment variables that the config file refers to', async () => {
    const file = write({ ...alone(), pod: '$(POD_NAME)' });
    const ended = await rehome(['proxy', '--check', '--config', file], undefined, { POD_NAME: 'edge-0' });
    expect(ended).toMatchObject({ code: 0, stderr: '' });
  });

  test('exits with 2 when such a variable is missing, and prints all other problems, too', async () => {
    const file = write(sampleDocument({ dataDir: '$(POD_IP)', http: { bind: '$(POD_IPS):1' }, extra: 1 }));
    const ended = await rehome(['proxy', '--check', '--config', file], undefined, { POD_IP: '10.0.0.1' });
    expect(ended).toMatchObject({ code: 2, stdout: '' });
    expect(ended.stderr).toContain(`${file}: 2 problems`);
    expect(ended.stderr).toMatch(/^ {2}http\.bind: .*did you mean \$\(POD_IP\).* \[CONFIG_VALUE\]$/m);
  });

  test('exits with 2 when the file does not exist', async () => {
    const ended = await rehome(['proxy', '--config', join(dir, 'none.yaml'), '--check']);
    expect(ended.code).toBe(2);
    expect(ended.stderr).toContain('[CONFIG_UNREADABLE]');
  });

  test.each([
    ['is not there', undefined, 'mesh.keyFile: .* [CONFIG_UNREADABLE]'],
    ['has no key', '# none', 'mesh.keyFile: .* [CONFIG_REQUIRED]'],
    ['has a secret that is too short', 'first short', 'mesh.keyFile line 1.secret: .* [CONFIG_VALUE]'],
  ])(
    'exits with 2 when the key file %s, and prints all other problems, too',
    async (_what, text, problem) => {
      const keyFile = join(dir, 'keys');
      rmSync(keyFile, { force: true });
      if (text !== undefined) writeFileSync(keyFile, text);
      const file = write(sampleDocument({ mesh: { keyFile }, extra: 1 }));
      const ended = await rehome(['proxy', '--check', '--config', file]);
      expect(ended.code).toBe(2);
      expect(ended.stderr).toContain('2 problems');
      expect(ended.stderr).toMatch(new RegExp(problem.replace(/[[\]]/g, '\\$&')));
    },
  );

  test('--check exits with 2 when a directory that the config names does not exist', async () => {
    const targets = [{ name: 'media', addresses: ['10.0.3.10'], credentials: { directory: 'nowhere' } }];
    const ended = await rehome([
      'proxy',
      '--check',
      '--config',
      write(sampleDocument({ routes: [], targets })),
    ]);
    expect(ended.code).toBe(2);
    expect(ended.stderr).toContain('targets[0].credentials.directory');
    expect(ended.stderr).toContain('the directory nowhere does not exist');
  });

  test('--check starts nothing', async () => {
    const ended = await rehome(['proxy', '--check', '--config', write(alone())]);
    expect(ended).toMatchObject({ code: 0, stderr: '' });
    expect(ended.stdout).toContain('no problems');
  });

  test('exits with 1 and names the address when a port is in use', async () => {
    const holder = createServer();
    await new Promise<void>((resolve) => holder.listen(HTTP_PORT, HOST, resolve));
    const ended = await rehome(['proxy', '--config', write(alone())]);
    await new Promise((resolve) => holder.close(resolve));
    expect(ended.code).toBe(1);
    expect(ended.stderr).toMatch(/^rehome: .*another process/);
    expect(ended.stderr).toContain(`${HOST}:${String(HTTP_PORT)} `);
  });

  test('runs alone until SIGTERM, exits with 0, and logs no secret', async () => {
    const ended = await rehome(['proxy', '--config', write(alone())], (line, stop) => {
      if (line.includes('"started"')) setTimeout(stop, RUN_MS);
    });
    expect(ended).toMatchObject({ code: 0, stderr: '' });
    for (const line of ended.stdout.trimEnd().split('\n'))
      expect(JSON.parse(line)).toMatchObject({ level: expect.any(String), pod: 'edge-0' });
    expect(ended.stdout).not.toContain(SECRET);
  }, 60_000);

  test('keeps running when the reader of its log has gone', async () => {
    const file = write(alone());
    const child = spawn(REHOME, ['proxy', '--config', file], { stdio: ['ignore', 'pipe', 'ignore'] });
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      if (!text.includes('"started"')) return;
      child.stdout.destroy();
      setTimeout(() => child.kill('SIGTERM'), RUN_MS);
    });
    expect(await new Promise((resolve) => child.once('exit', resolve))).toBe(0);
  }, 60_000);
});
