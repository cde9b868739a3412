import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { at } from '../../workbench/free-network.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { placeOf } from '../../workbench/static/static-cluster.ts';
import { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { testNetwork } from './network.ts';

const WITHIN_MS = 60_000;
const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function rehome(...words: string[]): Promise<string> {
  return (await promisify(execFile)(REHOME, words).catch((error) => error)).stdout;
}

nightlyTest('a call between two addresses of "rehome init" outlives the rotation of all keys', async () => {
  const network = await testNetwork();
  const folder = mkdtempSync(join(tmpdir(), 'rehome-keys-'));
  closing.push(() => rmSync(folder, { recursive: true }));
  const hosts = (...numbers: number[]) => numbers.map((host) => at(network, host, 0).address).join();
  const options = {
    machines: hosts(11, 12),
    witness: hosts(13),
    outside: hosts(31, 32),
    trunk: hosts(9),
    servers: hosts(21),
    dir: folder,
  };
  await rehome('init', ...Object.entries(options).map(([name, value]) => `--${name}=${value}`));
  const pods = ['edge-0', 'edge-1', 'edge-witness'].map((name, index) => {
    const files = { config: join(folder, name, 'config.yaml'), log: join(folder, name, 'log') };
    return new StaticPod(placeOf(network, index), files);
  });
  const edit = (change: (config) => void): void => {
    for (const { files } of pods) {
      const config = parse(readFileSync(files.config, 'utf8'));
      change(config);
      writeFileSync(files.config, stringify(config));
    }
  };
  const untilStatus = (isRight: (text: string) => boolean) =>
    until(
      async () => isRight(await rehome('status', '--config', pods[0].files.config)),
      WITHIN_MS,
      String(isRight),
    );
  const rotate = async (section: string): Promise<void> => {
    edit((config) =>
      config[section]?.keys.push({ id: 'second', secret: `the second secret of the section ${section}` }),
    );
    await untilStatus((text) => text.includes(`Key second of ${section}.keys is not in use`));
    edit((config) => config[section]?.keys.reverse());
  };
  edit((config) =>
    Object.assign(config, {
      dataDir: join(folder, '$(POD_NAME)/data'),
      failover: { suspectAfter: '4s', warmUp: false },
    }),
  );
  const [carrier, pbx] = await Promise.all([9, 21].map((host) => Phone.open(at(network, host, 5060))));
  closing.push(() => Promise.all([carrier.close(), pbx.close(), ...pods.map((pod) => pod.kill())]));
  for (const pod of pods) pod.start();
  await untilStatus((text) => text.includes('Calls work, and are protected') && !text.includes('Key '));
  const call = carrier.place(at(network, 31, 5060), 'reception');
  expect(await call.established).toBe(200);
  expect(call.farContact).toMatch(/\.3[12]:5060$/);
  expect(pbx.calls[0].farContact).toMatch(/\.1[12]:5070$/);

  await rotate('mesh');
  await untilStatus((text) => text.includes('Key first of mesh.keys is not in use'));
  edit(({ mesh }) => mesh.keys.pop());
  await untilStatus((text) => text.includes('3 of 3 ready') && !text.includes('Key '));
  expect((await call.hold()).status).toBe(200);

  await rotate('tokens');
  await untilStatus((text) => text.includes('Key first of tokens.keys is still in use'));
  expect((await call.bye()).status).toBe(200);
  await untilStatus((text) => text.includes('Key first of tokens.keys is not in use'));
});
