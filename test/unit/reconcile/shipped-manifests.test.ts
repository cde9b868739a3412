import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { readFile } from '../../../scripts/repository.ts';
import { manifestsOfRecipe, RECIPES } from '../../recipe-files.ts';
import { SimulatedSite, SITES } from './sim-site.ts';
import { SimulatedCluster } from './world.ts';

interface Manifest {
  kind?: string;
  spec?: Record<string, unknown>;
  /** Values of the chart for the voter of a site. */
  voter?: unknown;
}

function filesIn(folder: string, ending: string): string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(ending))
    .map((name) => `${folder}/${name}`);
}

/** The specs of SipClusters in a file, also in values for the chart. */
function specsIn(file: string): Record<string, unknown>[] {
  const text = readFile(file);
  const blocks = [...text.matchAll(/^```yaml\n([\s\S]*?)^```$/gm)].map(([, block = '']) => block);
  return (file.endsWith('.md') ? blocks : [text])
    .flatMap((block) => parseAllDocuments(block).map((document) => document.toJS() as Manifest))
    .filter(({ voter }) => voter === undefined)
    .flatMap(({ kind = 'SipCluster', spec }) => (kind === 'SipCluster' && spec !== undefined ? [spec] : []));
}

const SPECS = [
  ...filesIn('examples', '.yaml'),
  ...RECIPES.map(manifestsOfRecipe),
  'examples/recipes/two-sites/common.yaml',
  'docs/start/clouds.md',
  'docs/start/install-kubernetes.md',
].flatMap((file) => specsIn(file).map((spec) => [file, spec] as const));

test.each(SPECS)('the SipCluster of %s rolls out on three nodes', (_, spec) => {
  const nodes = ['node-0', 'node-1', 'node-2'];
  const cluster =
    spec['sites'] === undefined
      ? new SimulatedCluster({ ...spec, shards: 5 }, nodes)
      : new SimulatedSite({ ...spec, shards: 5, sites: SITES }, nodes);
  for (const { metadata } of cluster.nodes)
    metadata.labels = { ...cluster.spec.nodeSelector, 'kubernetes.io/hostname': metadata.name };
  cluster.settle();
  const before = cluster.pods.map(({ metadata }) => metadata.uid);
  cluster.change({ image: 'rehome:next' });
  cluster.run(150);
  expect(cluster.pods.filter(({ metadata }) => before.includes(metadata.uid))).toEqual([]);
  expect(cluster.status).toMatchObject({ phase: 'Ready', readyReplicas: cluster.spec.replicas });
});

// Nodes masquerade what a pod sends to another node, so a proxy with `hostNetwork` would not know a server by its address.
test.each(SPECS)(
  'the SipCluster of %s knows servers inside the cluster by their own addresses',
  (_, spec) => {
    const { hostNetwork = false, listeners, targets = [] } = spec;
    const hasServers = targets.some(({ mediaRelays, service }) => service && !mediaRelays);
    const inside = listeners.filter(({ contact, trusted }) => contact === 'Service' && trusted !== false);
    expect(hasServers && hostNetwork).toBe(false);
    expect(hasServers ? inside.flatMap(({ sources = [] }) => sources) : []).toEqual([]);
  },
);
