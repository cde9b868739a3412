import { readdirSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parseProxyConfig, type ProxyConfig } from '../../src/schema/config/proxy-config.ts';
import { expandEnvironment } from '../../src/schema/config/proxy-config-environment.ts';
import { configMap, CONTROL_KEYS } from '../../src/reconcile/config/config-map.ts';
import { parseDialogShardSpec } from '../../src/schema/resources/dialog-shard.ts';
import { checkSipClusterName, parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { API_VERSION } from '../../src/schema/resources/sip-cluster.ts';
import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import type { Problem } from '../../src/schema/base/problem.ts';
import { loadDocuments } from '../../src/runtime/load-config.ts';
import { parseAllDocuments } from 'yaml';
import { ROOT, readFile } from '../../scripts/repository.ts';

function configOf(file: string): ProxyConfig {
  const loaded = loadDocuments(`${ROOT}examples/${file}`);
  const parsed = loaded.ok ? parseProxyConfig(loaded.value[0]?.value) : loaded;
  if (!parsed.ok) throw new Error(`${file}: ${JSON.stringify(parsed.problems)}`);
  return parsed.value;
}

function filesOf(folder: string): string[] {
  return readdirSync(`${ROOT}examples/${folder}`)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => `${folder}/${file}`);
}

const entries = readdirSync(`${ROOT}examples`, { withFileTypes: true });
const namesIf = (folders: boolean): string[] =>
  entries.filter((entry) => entry.isDirectory() === folders).map(({ name }) => name);

// The files of the recipes, the sites, Kustomize and the voice agent have tests of their own.
describe.each(
  namesIf(true).filter((folder) => !['kustomize', 'recipes', 'sites', 'voice-agent'].includes(folder)),
)('examples/%s', (folder) => {
  const configs = filesOf(folder).map(configOf);

  test('has a file for each member of its roster', () => {
    expect(configs.map(({ pod }) => pod).sort()).toEqual(
      configs[0]?.roster.members.map(({ pod }) => pod).sort(),
    );
  });

  test('describes the same cluster in all files', () => {
    for (const { cluster, roster, shards, mesh } of configs)
      expect({ cluster, roster, shards, keys: mesh.keys }).toEqual({
        cluster: configs[0]?.cluster,
        roster: configs[0]?.roster,
        shards: configs[0]?.shards,
        keys: configs[0]?.mesh.keys,
      });
  });

  test('gives each pod its own sockets and its own folder', () => {
    const sockets = configs.flatMap(({ listeners, http, mesh }) => [
      ...listeners.map(({ bind, port }) => `${bind} ${port}`),
      ...[http.bind, mesh.bind].map(({ address, port }) => `${address} ${port}`),
    ]);
    expect(new Set(sockets).size).toBe(sockets.length);
    expect(new Set(configs.map(({ dataDir }) => dataDir)).size).toBe(configs.length);
  });
});

const POD_ENVIRONMENT = {
  POD_NAME: 'edge-0',
  POD_UID: '0b1c2d3e-4f50-6172-8394-a5b6c7d8e9f0',
  POD_IP: '10.1.0.7',
  HOST_IP: '10.0.0.1',
  NODE_NAME: 'worker-0',
  PORT_OFFSET: '0',
};

type Resource = KubeObject & { spec: Record<string, unknown> };

function problemsOf({ kind, metadata, spec }: Resource): Problem[] {
  const parsed = kind === 'SipCluster' ? parseSipClusterSpec(spec) : parseDialogShardSpec(spec);
  return [
    ...(kind === 'SipCluster' ? checkSipClusterName(metadata.name) : []),
    ...(parsed.ok ? [] : parsed.problems),
  ];
}

/** Returns the configs that pods read from the ConfigMap of a SipCluster. */
function configsOf({ kind, metadata, spec }: Resource): ProxyConfig[] {
  const parsed = parseSipClusterSpec(spec);
  if (kind !== 'SipCluster' || !parsed.ok) return [];
  const listeners = parsed.value.listeners.map((each) =>
    each.contact === 'Service' ? { ...each, contact: `10.96.0.20:${String(each.port)}` } : each,
  );
  const { data } = configMap(metadata, { ...parsed.value, listeners }, [], []);
  const configs = Object.entries(data).filter(([key]) => key !== CONTROL_KEYS);
  return configs.map(([, text]) => {
    const { document, problems } = expandEnvironment(JSON.parse(text), POD_ENVIRONMENT);
    expect(problems).toEqual([]);
    const config = parseProxyConfig(document);
    if (!config.ok) throw new Error(JSON.stringify(config.problems));
    return config.value;
  });
}

// install.test.ts checks the values for the chart.
const manifests = namesIf(false).filter((file) => file.endsWith('.yaml') && file !== 'helm-values.yaml');

describe.each(manifests)('examples/%s', (file) => {
  const documents = parseAllDocuments(readFile(`examples/${file}`));
  const resources = documents.map((document) => document.toJS() as Resource);

  test('has only valid resources of the current version', () => {
    expect(documents.flatMap(({ errors }) => errors)).toEqual([]);
    expect(resources.map(({ apiVersion }) => apiVersion)).toEqual(resources.map(() => API_VERSION));
    expect(resources.map(({ kind }) => kind)).toContain('SipCluster');
    expect(resources.flatMap(problemsOf)).toEqual([]);
  });

  test('results in valid configs for its pods', () => {
    const configs = resources.flatMap(configsOf);
    expect(configs.length).toBeGreaterThan(0);
    for (const config of configs)
      expect(config).toMatchObject({
        pod: 'edge-0.0b1c2d3e',
        managed: true,
        roster: { number: 0, members: [] },
      });
  });

  test('has a DialogShard for each group of its routes, and none for other clusters', () => {
    const clusters = resources.filter(({ kind }) => kind === 'SipCluster');
    const shards = resources.filter(({ kind }) => kind === 'DialogShard');
    const groups = clusters.flatMap(({ spec }) =>
      (spec['routes'] as { shardGroup?: string }[]).flatMap(({ shardGroup }) => shardGroup ?? []),
    );
    expect(shards.map(({ spec }) => spec['group'])).toEqual(expect.arrayContaining(groups));
    for (const { spec } of shards)
      expect(clusters.map(({ metadata }) => metadata.name)).toContain(spec['clusterRef']);
  });
});
