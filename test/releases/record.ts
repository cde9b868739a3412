// Records what a release promises: node test/releases/record.ts NAME [CHECKOUT]. The checkout is this one by default.
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROOT } from '../../scripts/repository.ts';
import { cdrStoresOf } from './cdr-stores.ts';
import { commandsOf } from './commands.ts';
import { customerPodOf } from './customer-pod.ts';
import { dataDirectoryOf } from './data-directory.ts';
import { envelopesOf, RESET_VOTER, VOTER, voterFileOf } from './fixed-bytes.ts';
import { formatsOf } from './formats.ts';
import { runLocalCluster } from './local-cluster.ts';
import { pathOf } from './recordings.ts';
import { samplesOf } from './samples.ts';
import { runSinglePod } from './single-pod.ts';
import { resultsOf } from './sip-calls.ts';
import { sipEntryOf, surfaceOf } from './surface.ts';

const [release = '', checkout = ROOT] = process.argv.slice(2);
const root = resolve(checkout);
if (!/^\w[\w.-]*$/.test(release)) throw new Error('usage: record.ts NAME [CHECKOUT]');
if (existsSync(pathOf(release, ''))) throw new Error(`${release} is recorded already`);

/** JSON with a line for each value at this depth. */
function json(value: unknown, depth: number): string {
  if (depth === 0 || typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[\n${value.map((each) => json(each, depth - 1)).join(',\n')}\n]`;
  const lines = Object.entries(value).map(
    ([key, each]) => `${JSON.stringify(key)}: ${json(each, depth - 1)}`,
  );
  return `{\n${lines.join(',\n')}\n}`;
}

const formats = Object.entries(await formatsOf(root));
const files: Record<string, string> = {
  'version.json': json(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version, 0),
  'surface.json': json(surfaceOf(root), 2),
  'commands.json': json(commandsOf(root), 1),
  'sip.json': json(resultsOf((await import(sipEntryOf(root))) as never), 1),
  'pod.json': json(await runSinglePod(root), 2),
  'cluster.json': json(await runLocalCluster(root), 2),
  'voter.json': json(await voterFileOf(root, VOTER), 0),
  'messages.json': json(Object.fromEntries(formats.map(([name, format]) => [name, samplesOf(format)])), 2),
  'envelopes.json': json({ ...(await envelopesOf(root)), voter: await voterFileOf(root, RESET_VOTER) }, 1),
  'data.json': json(await dataDirectoryOf(root), 2),
  'cdrs.json': json(await cdrStoresOf(root), 2),
  'customers.json': json(await customerPodOf(root), 2),
};

mkdirSync(pathOf(release, ''));
for (const [file, text] of Object.entries(files)) writeFileSync(pathOf(release, file), `${text}\n`);
// The files of further pods differ only in names and addresses, recipes are no whole configs, and surface.json has the values of charts.
cpSync(join(root, 'examples'), pathOf(release, 'examples'), {
  recursive: true,
  filter: (path) =>
    !/\.(?:xml|mjs|service)$|\/(?:one-address|two-sites|voice-agent)$|(?:-[1-9]|-values|kustomization)\.yaml$|\/recipes\/[^/]+\.yaml$/.test(
      path,
    ),
});
