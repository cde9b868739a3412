import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { OWN_NETWORK } from '../own-network.ts';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { sampleDocument } from '../unit/schema/sample-document.ts';

const run = promisify(execFile);
/** An address that no other test uses. */
const HOST = `${OWN_NETWORK}.0.90`;

let folder = '';
let program = '';

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-bundle-'));
  program = join(folder, 'dist/main.js');
  await run(process.execPath, [join(ROOT, 'scripts/bundle.mjs'), folder]);
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function write(name: string, content: unknown): string {
  const file = join(folder, name);
  writeFileSync(file, JSON.stringify(content));
  return file;
}

function configFile(): string {
  const config = sampleDocument({
    dataDir: join(folder, 'data'),
    roster: { members: [{ pod: 'edge-0', mesh: `${HOST}:7946` }] },
    listeners: [{ name: 'public', bind: HOST }],
    http: { bind: `${HOST}:9090` },
  });
  return write('config.json', config);
}

/** The sources of a file of the bundle, by its source map. */
function sourcesOf(file: string): string[] {
  return (JSON.parse(readFileSync(`${file}.map`, 'utf8')) as { sources: string[] }).sources;
}

/** Runs a command until it ends or has started; resolves to whether it has loaded the Kubernetes library. */
async function loadsKubernetesLibrary(...words: string[]): Promise<boolean> {
  const [probe, list] = [join(folder, 'loads.cjs'), join(folder, 'loaded')];
  const script = `const { appendFileSync } = require('node:fs');
    require('node:module').registerHooks({
      load(url, context, next) {
        appendFileSync(${JSON.stringify(list)}, url + '\\n');
        return next(url, context);
      },
    });`;
  writeFileSync(probe, script);
  writeFileSync(list, '');
  const running = run(process.execPath, ['--require', probe, program, ...words]);
  const ended = running.catch(() => undefined);
  for await (const line of createInterface(running.child.stdout))
    if (line.includes('"started"')) running.child.kill();
  await ended;
  const files = readFileSync(list, 'utf8').match(/^file:.*\.js$/gm) ?? [];
  expect(files.length).toBeGreaterThan(1);
  const sources = files.flatMap((url) => sourcesOf(fileURLToPath(url)));
  return sources.some((source) => /node_modules\/(?:@kubernetes|undici)\//.test(source));
}

describe('the bundle in the image', () => {
  test('has the version of the package', async () => {
    const { version } = JSON.parse(readFile('package.json')) as { version: string };
    expect((await run(process.execPath, [program, '--version'])).stdout).toBe(`${version}\n`);
  });

  test('starts Node with the options of bin/rehome, with which the benchmarks run', () => {
    const optionsIn = (script: string): string[] => script.match(/(?<=[ '])--[-\w=]+/g) ?? [];
    const options = optionsIn(readFile('bin/rehome'));
    expect(options).toContain('--max-semi-space-size=32');
    expect(optionsIn(readFileSync(join(folder, 'bin/rehome'), 'utf8')).toSorted()).toEqual(
      options.toSorted(),
    );
  });

  test('runs a proxy without source maps and undici, which would take memory', async () => {
    const probe = join(folder, 'probe.cjs');
    const facts = '[process.sourceMapsEnabled, process.moduleLoadList.some((name) => /undici/.test(name))]';
    writeFileSync(probe, `process.on('exit', () => console.error(JSON.stringify(${facts})));`);
    const env = { PATH: dirname(process.execPath), NODE_OPTIONS: `--require ${JSON.stringify(probe)}` };
    const running = run(join(folder, 'bin/rehome'), ['proxy', '--config', configFile()], { env });
    for await (const line of createInterface(running.child.stdout))
      if (line.includes('"started"')) running.child.kill();
    expect(JSON.parse((await running).stderr)).toEqual([false, false]);
  });

  test('runs a proxy with all its metrics', async () => {
    const argv = [program, 'proxy', '--config', configFile()];
    const child = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = once(child, 'exit');
    for await (const text of child.stdout.setEncoding('utf8')) if (String(text).includes('"started"')) break;
    const metrics = await (await fetch(`http://${HOST}:9090/metrics`)).text();
    child.kill();
    expect(metrics).toMatch(/^rehome_build_info\{version="\d+\.\d+\.\d+.*"\} 1$/m);
    expect(metrics).not.toContain('nodejs_eventloop');
    expect(metrics).toMatch(/^process_cpu_seconds_total /m);
    expect(metrics).toMatch(/^nodejs_heap_size_used_bytes /m);
    expect(metrics).toMatch(/^rehome_dialogs\{/m);
    expect(await ended).toEqual([0, null]);
  });

  test('reads a kubeconfig', async () => {
    const kubeconfig = write('kubeconfig', {
      'current-context': 'a',
      contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
      clusters: [{ name: 'a', cluster: { server: `https://${HOST}:2` } }],
      users: [{ name: 'a', user: { token: 'secret' } }],
    });
    const status = run(process.execPath, [program, 'status', '--kubeconfig', kubeconfig]);
    await expect(status).rejects.toMatchObject({ stderr: expect.stringContaining(`${HOST}:2`) });
  });

  test('loads the Kubernetes library only for a command that speaks to Kubernetes', async () => {
    expect(await loadsKubernetesLibrary('proxy', '--config', configFile())).toBe(false);
    expect(await loadsKubernetesLibrary('status', '--url', `${HOST}:2`)).toBe(false);
    expect(await loadsKubernetesLibrary('crds')).toBe(false);
    expect(await loadsKubernetesLibrary('__complete', 'sta')).toBe(false);
    expect(await loadsKubernetesLibrary('status', '--kubeconfig', write('empty', {}))).toBe(true);
  });

  test('has the phones, but neither the imitated Kubernetes nor the demos', () => {
    const files = readdirSync(dirname(program)).filter((file) => file.endsWith('.js'));
    const sources = files.flatMap((file) => sourcesOf(join(dirname(program), file)));
    expect(sources.filter((source) => /workbench\/(?:kubernetes|demo)\//.test(source))).toEqual([]);
    expect(sources).toContainEqual(expect.stringContaining('workbench/phones/'));
  });

  test.each(['local', 'demo', 'kill edge-0', 'pause edge-0', 'resume edge-0'])(
    'says where to find "rehome %s"',
    async (words) => {
      await expect(run(process.execPath, [program, ...words.split(' ')])).rejects.toMatchObject({
        code: 1,
        stderr:
          'rehome: this command is not in the container image; run it from the npm package or from a clone\n',
      });
    },
  );

  test('serves the page of rehome ui without a compiler', async () => {
    const argv = [program, 'ui', '--url', `${HOST}:1`];
    const child = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = once(child, 'exit');
    const [url] = await once(createInterface(child.stdout), 'line');
    const read = async (file: string): Promise<string> => (await fetch(url + file)).text();
    const files = await Promise.all(['page.js', 'page.css', 'ladder.css'].map(read));
    child.kill();
    expect(files).toEqual(
      ['Media relays', '.shards', '.ladder'].map((text) => expect.stringContaining(text)),
    );
    expect(existsSync(join(folder, 'node_modules/esbuild'))).toBe(false);
    expect(await ended).toEqual([0, null]);
  });

  test('names the packages in it, with their licences', () => {
    const files = ['preact', 'winston', 'yaml', '@kubernetes/client-node'].flatMap((name) => [
      join('node_modules', name, 'package.json'),
      join('node_modules', name, 'LICENSE'),
    ]);
    expect(files.filter((file) => !existsSync(join(folder, file)))).toEqual([]);
  });
});
