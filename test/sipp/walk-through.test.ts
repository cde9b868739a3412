import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { readProxyConfig } from '../../src/cli/config-file/proxy-config-file.ts';
import { at } from '../../workbench/free-network.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { testNetwork } from './network.ts';
import { Postgres } from './postgres.ts';

const PODS = ['edge-0', 'edge-1', 'edge-2'];
const WITHIN_MS = 60_000;
/** Stands for /etc/rehome and /var/lib/rehome. */
const folder = mkdtempSync(join(tmpdir(), 'rehome-walk-'));
const env = { ...process.env, PATH: `${ROOT}bin:${process.env['PATH']}` };
const closing: (() => unknown)[] = [() => rmSync(folder, { recursive: true, maxRetries: 5 })];

afterAll(async () => {
  for (const close of closing.reverse()) await close();
});

function blocksOf(text: string, language: string): string[] {
  return [...text.matchAll(new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\`$`, 'gm'))].map(
    ([, block]) => block,
  );
}

async function shell(command: string): Promise<string> {
  return (await promisify(execFile)('bash', ['-ec', command], { cwd: folder, env })).stdout;
}

/** Runs a drill, and acts for the tester when it asks. */
async function onTerminal(command: string, act: () => Promise<void>): Promise<string> {
  const child = spawn('script', ['-qec', command, '/dev/null'], { cwd: folder, env });
  const ended = once(child, 'close');
  let text = '';
  closing.push(() => child.kill('SIGKILL'));
  child.stdout.on('data', (bytes) => (text += bytes));
  await until(
    () => text.includes('hang up') || child.exitCode !== null,
    WITHIN_MS,
    'the prompt of the drill',
  );
  await act();
  await ended;
  return text;
}

async function untilPrinted(command: string, wanted: RegExp): Promise<void> {
  await until(
    async () => wanted.test(await shell(`sleep 1; ${command}`).catch(() => '')),
    WITHIN_MS,
    `${wanted} from ${command}`,
  );
}

function editConfig(pod: string, sections: object): void {
  const file = join(folder, pod, 'config.yaml');
  const config = { ...parse(readFileSync(file, 'utf8')), ...sections };
  writeFileSync(file, stringify(config));
}

/** Does what the systemd unit does, and lets the commands find the pod as they would on its machine. */
function startPod(pod: string): void {
  editConfig(pod, { dataDir: join(folder, pod, 'data') });
  const { http } = readProxyConfig(join(folder, pod, 'config.yaml'), {}).value;
  const child = spawn(join(ROOT, 'bin/rehome'), ['proxy', '--config', `${pod}/config.yaml`], {
    cwd: folder,
    env,
    stdio: 'ignore',
  });
  closing.push(() => child.kill('SIGKILL'));
  Object.assign(env, { REHOME_URL: http.bind.address, REHOME_TOKEN: http.adminToken });
}

test('docs/start/install-linux.md leads from rehome init to the bill for a call that has passed a drill', async () => {
  const network = await testNetwork();
  // The test stands in for the package and for systemd.
  const [steps] = /^## 2\. [^]*?^## After the installation$/m.exec(readFile('docs/start/install-linux.md'));
  const page = steps
    .replaceAll(/10\.0\.0\.|198\.51\.100\./g, `127.0.${network}.`)
    .replaceAll('/etc/rehome/config.yaml', 'edge-0/config.yaml')
    .replaceAll('/etc/rehome', folder)
    .replaceAll(/sudo (?:-u rehome )?/g, '');
  const [init, , status, check, calls, drill, bill] = blocksOf(page, 'sh');
  const [carrier, pbx] = await Promise.all([9, 21].map((host) => Phone.open(at(network, host, 5060))));
  const database = new Postgres(`127.0.${network}.30`);
  closing.push(() => Promise.all([carrier.close(), pbx.close(), database.remove()]));
  await database.start();

  await shell(init);
  PODS.forEach(startPod);
  await untilPrinted(status, /Pods: 3 of 3 ready[^]*^servers .* up\b/m);
  const inbound = carrier.place(at(network, 12, 5060), 'reception');
  expect(await inbound.established).toBe(200);
  await inbound.bye();

  writeFileSync(join(folder, 'rates.csv'), blocksOf(page, 'csv')[0]);
  writeFileSync(join(folder, 'database'), database.uri);
  for (const pod of PODS) editConfig(pod, parse(blocksOf(page, 'yaml')[0]));
  expect(await shell(check)).toContain('rates.csv');
  for (const host of [11, 12, 13])
    await untilPrinted(`curl -s 127.0.${network}.${host}:9090/metrics`, /^rehome_number_table_rows.* 2$/m);

  const call = pbx.place(at(network, 11, 5070), '+4915112345678');
  expect(await call.established).toBe(200);
  expect(await shell(calls)).toContain('answered');
  const drilled = await onTerminal(drill, async () => {
    await call.hold();
    await call.resume();
    await carrier.calls.at(-1).bye();
  });
  expect(drilled).toMatch(/^PASSED/m);

  writeFileSync(join(folder, 'bill.sql'), blocksOf(readFile('docs/configure/cdrs.md'), 'sql')[0]);
  await untilPrinted(bill, /\(1 row\)/);
  const [, , row] = (await shell(bill)).split('\n');
  const [count, minutes, cost, unrated] = row.split('|').slice(2).map(Number);
  expect([count, cost / minutes, unrated]).toEqual([1, expect.closeTo(0.024, 6), 0]);
});
