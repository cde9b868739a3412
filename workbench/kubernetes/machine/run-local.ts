import { rmSync } from 'node:fs';
import { EXIT_FAILED } from '../../../src/cli/console-context.ts';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import type { CommandLine } from '../../../src/cli/command-line.ts';
import { KubeError } from '../../../src/kube/api.ts';
import { EVENTS } from '../../../src/kube/kinds.ts';
import { ManifestError, readManifest } from '../../../src/kube/manifest.ts';
import { failureText } from '../../../src/runtime/failure-text.ts';
import { freeNetwork, isFreeForPods } from '../../free-network.ts';
import { applyObject } from './apply.ts';
import { follow } from './follow.ts';
import { LocalCluster } from './local-cluster.ts';
import { localOptions, type LocalOptions } from './local-options.ts';
import { eventLine, welcomeText } from './local-screen.ts';
import { localPaths, lockHolder, type LocalPaths } from './local-folder.ts';

const FIRST_NETWORK = 60;
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** `rehome local`: runs until Ctrl-C or SIGTERM; resolves to the exit code. Throws UsageError. */
export function runLocal(line: CommandLine): Promise<number> {
  return run(localOptions(line), localPaths());
}

async function run(options: LocalOptions, paths: LocalPaths): Promise<number> {
  const running = lockHolder(paths);
  if (running !== undefined)
    return fail(
      `process ${running} uses the folder ${paths.folder} already; set REHOME_LOCAL_DIR to another one`,
    );
  const { network: asked } = options;
  if (asked !== undefined && !(await isFreeForPods(asked)))
    return fail(`other pods are at 127.0.${asked}.11 and up; choose another --network`);
  const stopped = untilStopSignal();
  try {
    const objects = options.files.flatMap(readManifest);
    const network = asked ?? (await freeNetwork(FIRST_NETWORK));
    const cluster = await LocalCluster.start({ ...options, paths, network, onError: reportError });
    const { url, nodes } = cluster;
    process.stdout.write(welcomeText({ url, nodes, network, paths }));
    const log = new AbortController();
    follow(cluster.api, EVENTS, { signal: log.signal }, (change) => {
      if (change.type === 'ADDED' || change.type === 'MODIFIED')
        process.stdout.write(eventLine(change.object));
    }).catch(reportError);
    for (const object of objects) process.stdout.write(await applyText(cluster, object));
    await stopped;
    log.abort();
    await stop(cluster, paths, options.keep);
    return 0;
  } catch (error) {
    if (error instanceof ManifestError) return fail(error.message);
    return fail(failureText(error));
  }
}

/** Applies an object; a line that says how it went. */
async function applyText({ api }: LocalCluster, object: KubeObject): Promise<string> {
  try {
    return `${await applyObject(api, withLastApplied(object))}\n`;
  } catch (error) {
    if (error instanceof KubeError)
      return `error: ${object.kind} ${object.metadata.name}: ${error.message}\n`;
    throw error;
  }
}

/** With the annotation by which a later `kubectl apply` knows what to remove. */
function withLastApplied(object: KubeObject): KubeObject {
  const { metadata } = object;
  const annotations = { ...metadata.annotations, [LAST_APPLIED]: `${JSON.stringify(object)}\n` };
  return { ...object, metadata: { ...metadata, annotations } };
}

async function stop(cluster: LocalCluster, paths: LocalPaths, keep: boolean): Promise<void> {
  const calls = await cluster.calls();
  const ended = calls === 0 ? 'there are no calls' : calls === 1 ? '1 call ends' : `${calls} calls end`;
  process.stdout.write(`\nrehome local stops, ${ended} with it\n`);
  await cluster.stop();
  if (keep) process.stdout.write(`logs and volumes are in ${paths.pods}\n`);
  else rmSync(paths.pods, { recursive: true, force: true });
}

/** Resolves at the first SIGINT or SIGTERM; at a second one the process ends by it, and its pods with it. */
function untilStopSignal(): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const)
      process.once(signal, () => {
        resolve();
      });
  });
}

function reportError(error: unknown): void {
  process.stderr.write(`rehome local: ${failureText(error)}\n`);
}

function fail(message: string): number {
  process.stderr.write(`rehome local: ${message}\n`);
  return EXIT_FAILED;
}
