import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { pause, until } from '../../workbench/until.ts';
import { OWN_NETWORK } from '../own-network.ts';
import { ROOT, readFile } from '../../scripts/repository.ts';
import { RunningDemo } from '../sipp/running-demo.ts';
import { sampleDocument } from '../unit/schema/sample-document.ts';
import { copyRepository, installGlobally, installLocally, pack, type Installation } from './installation.ts';
import { Machine } from './machine.ts';

const HOST = `${OWN_NETWORK}.0.92`;
const WAIT_MS = 120_000;
const INSTALLS_MS = 1_200_000;

const TARBALL_LOCAL = 'the tarball in a project on Node 20, without install scripts';
const TARBALL_GLOBAL = 'the tarball, globally on Node 24';
const GIT_LOCAL = 'a git URL in a project on Node 24';
const GIT_GLOBAL = 'a git URL, globally on Node 20';
const PATH_GLOBAL = 'a path, globally on Node 20';
const PACKED = [TARBALL_LOCAL, TARBALL_GLOBAL, GIT_LOCAL, GIT_GLOBAL];

let work = '';
const installed: Record<string, Installation> = {};

beforeAll(async () => {
  work = realpathSync(mkdtempSync(join(tmpdir(), 'rehome package ')));
  const at = (name: string): string => join(work, name);
  const node24 = Machine.withTestedNode(at('node-24'));
  const node20 = await Machine.withOldestNode(at('node-20'), node24);
  await copyRepository(node24, at('clone'));
  const url = `git+file://${at('clone')}`;

  const fromClone = async (): Promise<void> => {
    const tarball = await pack(node20, at('clone'));
    installed[TARBALL_LOCAL] = await installLocally(node20, at('a'), '--ignore-scripts', tarball);
    installed[TARBALL_GLOBAL] = await installGlobally(node24, at('b'), tarball);
    installed[PATH_GLOBAL] = await installGlobally(node20, at('c'), at('clone'));
  };
  const fromGitLocally = async (): Promise<void> => {
    installed[GIT_LOCAL] = await installLocally(node24, at('d'), '--allow-git=all', url);
  };
  const fromGitGlobally = async (): Promise<void> => {
    installed[GIT_GLOBAL] = await installGlobally(node20, at('e'), url);
  };
  await Promise.all([fromClone(), fromGitLocally(), fromGitGlobally()]);
}, INSTALLS_MS);
afterAll(() => {
  rmSync(work, { recursive: true, force: true });
}, WAIT_MS);

function run({ machine, home, bin }: Installation, command: string, ...argv: string[]): Promise<string> {
  return machine.run(home, join(bin, command), ...argv);
}

/** Runs `rehome` until `use` is done, and then sends it SIGTERM. Resolves to its exit code and signal. */
async function whileRunning(
  { machine, home, bin }: Installation,
  argv: string[],
  use: (pid?: number) => Promise<void>,
): Promise<unknown[]> {
  const child = machine.start(home, join(bin, 'rehome'), ...argv);
  const ended = once(child, 'exit');
  try {
    await Promise.race([use(child.pid), ended.then(() => Promise.reject(new Error('rehome has ended')))]);
  } finally {
    child.kill('SIGTERM');
  }
  return ended;
}

/** Repeats an OPTIONS until the proxy answers it with 200. */
async function untilAnswered(): Promise<void> {
  const socket = createSocket('udp4').unref();
  let isAnswered = false;
  socket.on('message', (response) => (isAnswered ||= String(response).startsWith('SIP/2.0 200 ')));
  await once(socket.bind(0, HOST), 'listening');
  let count = 0;
  const ask = async (): Promise<boolean> => {
    const head = [
      `OPTIONS sip:${HOST} SIP/2.0`,
      `Via: SIP/2.0/UDP ${HOST}:${socket.address().port};branch=z9hG4bK-${++count}`,
      'From: <sip:alice@example.com>;tag=a',
      `To: <sip:${HOST}>`,
      'Call-ID: package',
      `CSeq: ${count} OPTIONS`,
      'Max-Forwards: 70',
    ];
    socket.send(`${head.join('\r\n')}\r\n\r\n`, 5060, HOST);
    await pause(200);
    return isAnswered;
  };
  await until(ask, WAIT_MS, 'an answer to OPTIONS').finally(() => socket.close());
}

function filesOf({ folder }: Installation): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' });
}

describe.each([...PACKED, PATH_GLOBAL])('installed from %s', (way) => {
  test('Rehome adds its commands and no others, so that `node` stays that of the user', () => {
    expect(readdirSync(installed[way].bin).sort()).toEqual([
      'kubectl-rehome',
      'kubectl_complete-rehome',
      'rehome',
    ]);
  });

  test('rehome and the kubectl plugin run', async () => {
    const installation = installed[way];
    expect(await run(installation, 'rehome', '--help')).toMatch(/^ {2}proxy +run a SIP proxy$/m);
    expect(await run(installation, 'kubectl-rehome', 'crds')).toContain('kind: CustomResourceDefinition');
    expect(await run(installation, 'kubectl_complete-rehome', 'cor')).toMatch(/^cordon\t/);
  });

  test('rehome proxy answers SIP in the process that was started, and stops in order at SIGTERM', async () => {
    const installation = installed[way];
    const config = sampleDocument({
      roster: { members: [{ pod: 'edge-0', mesh: `${HOST}:7946` }] },
      listeners: [{ name: 'public', bind: HOST }],
      targets: [{ name: 'media', addresses: [`${HOST}:5080`] }],
      http: { bind: `${HOST}:9090` },
    });
    writeFileSync(join(installation.home, 'proxy.yaml'), JSON.stringify(config));
    const end = await whileRunning(installation, ['proxy', '--config', 'proxy.yaml'], async (pid) => {
      await untilAnswered();
      expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8')).toMatch(/node\0.*--max-semi-space-size/);
    });
    expect(end).toEqual([0, null]);
  });
});

describe.each([TARBALL_LOCAL, GIT_LOCAL])('installed from %s', (way) => {
  test('rehome/sip has types that pass a strict check, and runs', async () => {
    const { machine, home } = installed[way];
    const source = `
      import { parseUri, type SipUri } from 'rehome/sip';
      const uri: SipUri | undefined = parseUri('sip:alice@example.com');
      // @ts-expect-error A URI is text.
      export const wrong = () => parseUri(5060);
      console.log(uri?.host);`;
    writeFileSync(join(home, 'use.ts'), source);
    await machine.run(
      home,
      join(ROOT, 'node_modules/.bin/tsc'),
      '--module',
      'nodenext',
      '--strict',
      'use.ts',
    );
    expect(await machine.run(home, 'node', 'use.js')).toBe('example.com\n');
  });
});

describe.each([GIT_GLOBAL, TARBALL_GLOBAL])('installed from %s', (way) => {
  test('rehome local runs the example of the package, and rehome status sees its pods', async () => {
    const installation = installed[way];
    const example = join(installation.folder, 'examples/local.yaml');
    const kubeconfig = join(installation.machine.localFolder, 'kubeconfig');
    const status = (): Promise<string> => run(installation, 'rehome', 'status', '--kubeconfig', kubeconfig);
    const end = await whileRunning(installation, ['local', '-f', example], async () => {
      const areReady = async (): Promise<boolean> => {
        await pause(1000);
        return (await status().catch(String)).match(/^edge-\d +proxy +yes /gm)?.length === 3;
      };
      await until(areReady, WAIT_MS, 'three ready pods');
    });
    expect(end).toEqual([0, null]);
  });

  test('rehome demo keeps all calls through a kill -9', async () => {
    expect(await run(installed[way], 'rehome', 'demo', '--static', '--calls', '10')).toContain(
      '10 of 10 calls are up and work',
    );
  });
});

test('on Node 20, "rehome demo --phone" prints a login and the address of its page, and ends at SIGTERM', async () => {
  const { machine, home, bin } = installed[GIT_GLOBAL];
  const child = machine.start(home, join(bin, 'rehome'), 'demo', '--phone');
  const demo = new RunningDemo(child);
  const [page] = await demo.shown(/http:\S+/);
  await demo.shown(/password +\w+[^]*ends the demo/);
  expect((await fetch(page)).status).toBe(200);
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
});

describe.each(PACKED)('installed from %s', (way) => {
  test('the package has no sources, tests or dependencies, and the licences of the code in its bundle', () => {
    const installation = installed[way];
    const unwanted = /^(src|test|workbench|node_modules)\b|(?<!\.d)\.ts$/;
    expect(filesOf(installation).filter((file) => unwanted.test(file))).toEqual([]);
    expect(readFileSync(join(installation.folder, 'build/LICENSES.txt'), 'utf8')).toContain('=== winston ');
  });

  test.each(['alerts.yaml', 'dashboard.json'])('the package has %s for monitoring', (file) => {
    const path = `helm/rehome-operator/files/monitoring/${file}`;
    expect(readFileSync(join(installed[way].folder, path), 'utf8')).toBe(readFile(path));
  });

  test('no command has written into the package', () => {
    const { folder, bin } = installed[way];
    const endOfInstall = statSync(bin).mtimeMs;
    const written = filesOf(installed[way]).filter(
      (file) => statSync(join(folder, file)).mtimeMs > endOfInstall,
    );
    expect(written).toEqual([]);
  });
});
