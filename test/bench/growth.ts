import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { readProxyConfig } from '../../src/cli/config-file/proxy-config-file.ts';
import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { pause } from '../../workbench/until.ts';
import { sampleDocument } from '../unit/schema/sample-document.ts';
import { sum } from './cpu-meter.ts';
import { ratioOf, type Figure } from './figure.ts';
import { percentOfCore, withBundle } from './idle-pods.ts';
import { cpuMsOf } from './process-cost.ts';

const FIRST_NETWORK = 62;
const USUAL = { pods: 3, shards: 12 };

/** The size of a cluster. */
interface Size {
  pods: number;
  shards: number;
}

/** How long pods are left alone after their start, and how long they are then measured. */
export interface RestTimes {
  settleSeconds: number;
  seconds: number;
}

/** CPU time of an idle pod in each of these clusters, over that in a usual one, which runs at the same time. */
export function benchManyPods(sizes: readonly Size[], times: RestTimes): Promise<Figure[]> {
  return withBundle((program) =>
    withCluster(program, USUAL, async (usual) => {
      const figures: Figure[] = [];
      for (const size of sizes)
        figures.push(await withCluster(program, size, (large) => restRatio(size, large, usual, times)));
      return figures;
    }),
  );
}

async function restRatio(size: Size, large: number[], usual: number[], times: RestTimes): Promise<Figure> {
  await pause(times.settleSeconds * 1000);
  const [one = 0, other = 0] = await Promise.all(
    [large, usual].map((pids) => percentOfCore(pids, times.seconds)),
  );
  return {
    name: `idle pod among ${String(size.pods)} with ${String(size.shards)} shards, over one among 3`,
    value: one / other,
    unit: '',
    bar: { atMost: 4.5, aim: 3 },
    note: `${one.toFixed(2)} over ${other.toFixed(2)} % of a core`,
  };
}

/** What each of three pods with that many shards costs until all are ready, and at rest. */
export function benchManyShards(shards: number, { seconds, settleSeconds }: RestTimes): Promise<Figure[]> {
  return withBundle((program) =>
    withCluster(program, { ...USUAL, shards }, async (pids) => {
      const name = `pod among 3 with ${String(shards)} shards`;
      const startSeconds = sum(pids.map(cpuMsOf)) / pids.length / 1000;
      await pause(settleSeconds * 1000);
      return [
        { name: `${name}: CPU until ready`, value: startSeconds, unit: 's' },
        { name: `${name}: CPU at rest`, value: await percentOfCore(pids, seconds), unit: '% of a core' },
      ];
    }),
  );
}

async function withCluster<Result>(
  program: string,
  size: Size,
  measure: (pids: number[]) => Promise<Result>,
): Promise<Result> {
  const network = await freeNetwork(FIRST_NETWORK);
  const callees = [`127.0.${String(network)}.2:5060`];
  const cluster = await StaticCluster.start({ ...size, callees, network, program });
  try {
    return await measure(cluster.pods.map(({ pid = 0 }) => pid));
  } finally {
    await cluster.stop();
  }
}

/** CPU time to load a config with ten times as many routes, each with its own target, over that for `routes`. */
export function benchLoading(routes: number): Figure {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-config-'));
  const file = join(folder, 'config.yaml');
  try {
    // The first run compiles the code.
    loadingMs(file, routes);
    const name = `loading ${String(10 * routes)} routes and targets over ${String(routes)}`;
    return { ...ratioOf(name, loadingMs(file, 10 * routes), loadingMs(file, routes)), bar: { atMost: 15 } };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function loadingMs(file: string, count: number): number {
  const names = Array.from({ length: count }, (_, index) => String(index));
  const routes = names.map((name) => ({
    from: 'public',
    via: 'public',
    to: `t${name}`,
    match: { requestUri: `+49${name}*` },
  }));
  const targets = names.map((name) => ({ name: `t${name}`, addresses: [`t${name}.example:5060`] }));
  writeFileSync(file, stringify(sampleDocument({ routes, targets })));
  const before = process.cpuUsage();
  if (!readProxyConfig(file, {}).ok) throw new Error('the config has problems');
  const { system, user } = process.cpuUsage(before);
  return (system + user) / 1000;
}
