import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { at } from '../../workbench/free-network.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { until } from '../../workbench/until.ts';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { testNetwork } from './network.ts';

const WITHIN_MS = 30_000;
const SOURCE = join(ROOT, 'examples/voice-agent');
const DOCKERFILE = readFile('examples/voice-agent/Dockerfile');
const [sipCluster, deployment] = parseAllDocuments(
  readFile('examples/recipes/rolling-servers/kubernetes.yaml'),
).map((document) => document.toJS());
const { containers, securityContext } = deployment.spec.template.spec;
const [{ env, lifecycle, ports, readinessProbe }] = containers;

interface Agent {
  address: string;
  child: ChildProcess;
  env: NodeJS.ProcessEnv;
  output: string;
}

const cleanUps: (() => unknown)[] = [];
afterAll(async () => {
  for (const cleanUp of cleanUps) await cleanUp();
});

function instruction(name: string): string {
  return new RegExp(`^${name} (?:--\\S+ )?(.*)`, 'm').exec(DOCKERFILE)?.[1] ?? '';
}

/** Runs the files and the command of the image in a folder of their own, and waits for the readiness probe. */
async function startAgent(address: string): Promise<Agent> {
  const cwd = mkdtempSync(join(tmpdir(), 'rehome-agent-'));
  for (const file of globSync(instruction('COPY').split(' ').slice(0, -1), { cwd: SOURCE }))
    cpSync(join(SOURCE, file), join(cwd, file));
  const [program, ...args] = JSON.parse(instruction('ENTRYPOINT'));
  const own = { PATH: process.env['PATH'], STEP_SECONDS: '0.05', [env[0].name]: address };
  const child = spawn(program, args, { cwd, env: own, stdio: ['ignore', 'pipe', 'inherit'] });
  cleanUps.push(
    () => child.kill('SIGKILL'),
    () => rmSync(cwd, { recursive: true }),
  );
  const agent = { address, child, env: own, output: '' };
  child.stdout.on('data', (text) => (agent.output += String(text)));
  const { path, port } = readinessProbe.httpGet;
  const isReady = (): Promise<boolean> =>
    fetch(`http://${address}:${port}${path}`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until(isReady, WITHIN_MS, 'the readiness probe');
  return agent;
}

test('the image of the example agent has the user of the Deployment, and curl for its hook', () => {
  expect(instruction('USER')).toMatch(new RegExp(`^${securityContext.runAsUser}:`));
  expect(instruction('RUN')).toMatch(/ install .* curl /);
});

test('the hook gives up on a silent proxy', () => {
  expect(lifecycle.preStop.exec.command.at(-1)).toMatch(/^until curl .*-m \d+ /);
});

test('an example agent that is stopped as in the Deployment leaves its call to another one, at the same step', async () => {
  const network = await testNetwork();
  const agents = await Promise.all([2, 3].map((host) => startAgent(at(network, host, 0).address)));
  const addresses = agents.map(({ address }) => `${address}:${ports[0].containerPort}`);
  const target = { ...sipCluster.spec.targets[0], name: 'callees', service: undefined, addresses };
  const cluster = await StaticCluster.start({
    network,
    pods: 1,
    callees: addresses,
    configure: (config) => (config['targets'] = [{ ...target, whenServerDrains: 'Replace' }]),
  });
  const phone = await Phone.open(at(network, 1, 5060));
  cleanUps.push(
    () => cluster.stop(),
    () => phone.close(),
  );
  const [pod] = cluster.pods;
  const call = phone.place(pod.place.public, 'shop');
  const isAtEnd = ({ output }: Agent): boolean => output.includes('goodbye');
  await until(() => agents.some(isAtEnd), WITHIN_MS, 'the last step');
  const [old, next] = isAtEnd(agents[0]) ? agents : agents.toReversed();

  const [shell, ...args] = lifecycle.preStop.exec.command.map((word: string) =>
    word.replace(`${sipCluster.metadata.name}-mesh`, pod.place.http.address),
  );
  await promisify(execFile)(shell, args, { env: old.env, timeout: WITHIN_MS });
  old.child.kill('SIGTERM');
  expect(await once(old.child, 'exit')).toEqual([0, null]);
  await until(() => isAtEnd(next), WITHIN_MS, 'the next agent');
  expect(next.output.split('\n')[1]).toBe(/^\S+ goodbye$/m.exec(old.output)?.[0]);
  expect((await call.request('OPTIONS')).status).toBe(200);
}, 120_000);
