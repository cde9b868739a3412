import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  dialogShardDefinition,
  sipClusterDefinition,
  type CustomResourceDefinition,
} from '../../src/schema/resources/crd.ts';
import { parseDialogShardSpec } from '../../src/schema/resources/dialog-shard.ts';
import type { Parsed, Problem } from '../../src/schema/base/problem.ts';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import type { StructuralSchema } from '../../src/schema/resources/structural-schema.ts';
import { KubeError } from '../../src/kube/api.ts';
import { ObjectApi } from '../../src/kube/object-api.ts';
import { ChartApi } from './chart-api.ts';
import { outputOf, untilCrdsEstablished } from './chart-tools.ts';
import { fullShardSpec, fullSpec } from './full-spec.ts';
import { ACCEPTED, ONLY_PARSER } from './accepted-forms.ts';
import { REFUSED } from './refused-forms.ts';
import { breaksOf, type Break } from './schema-breaks.ts';

const START_MS = 120_000;
const api = new ChartApi();
let objects: ObjectApi | undefined;

beforeAll(async () => {
  await api.start();
  await outputOf(api.kubectl(['apply', '-f', 'crds']));
  await untilCrdsEstablished((args) => api.kubectl(args));
  const { url, caFile, adminToken } = api.address;
  objects = new ObjectApi({
    server: url,
    ca: { file: caFile },
    token: { text: adminToken },
    random: Math.random,
  });
}, START_MS);
afterAll(async () => {
  objects?.credentials.close();
  await api.stop();
});

const PATHS = { SipCluster: 'sipclusters', DialogShard: 'dialogshards' } as const;

/** Message of the API server for a spec; empty if it is valid. It is a dry run. */
async function refusal(kind: keyof typeof PATHS, spec: unknown): Promise<string> {
  const object = { apiVersion: 'sip.rehome.dev/v1alpha1', kind, metadata: { name: 'c' }, spec };
  const path = `/apis/sip.rehome.dev/v1alpha1/namespaces/default/${PATHS[kind]}`;
  try {
    await objects?.write({
      method: 'POST',
      path: `${path}?dryRun=All&fieldValidation=Strict`,
      body: object,
    });
    return '';
  } catch (error) {
    if (error instanceof KubeError) return error.message;
    throw error;
  }
}

function problemsOf(parsed: Parsed<unknown>): readonly Problem[] {
  return parsed.ok ? [] : parsed.problems;
}

/** The second Service of the full spec needs its listener with TCP. */
function specOf(change: Record<string, unknown>): Record<string, unknown> {
  const full = fullSpec();
  // These depend on the listeners of the full spec.
  const without = { services: [], targets: full.targets.filter((target) => !('account' in target)) };
  return { ...full, ...('listeners' in change && without), ...change };
}

test.each(ACCEPTED)('the operator and the API server accept $what', async ({ change }) => {
  expect(problemsOf(parseSipClusterSpec(specOf(change)))).toEqual([]);
  expect(await refusal('SipCluster', specOf(change))).toBe('');
});

test.each(REFUSED)('the operator and the API server reject $what', async ({ change, says, at }) => {
  expect(problemsOf(parseSipClusterSpec(specOf(change)))[0]?.path).toBe(at);
  const message = await refusal('SipCluster', specOf(change));
  expect(message).toContain(says);
  // The message names the field, but not always the entry of the list or the key of the map.
  expect(message).toContain(at.split(/[.[]/, 2).join('.'));
});

test.each(ONLY_PARSER)('only the operator rejects $what: $why', async ({ change }) => {
  expect(problemsOf(parseSipClusterSpec(specOf(change)))).not.toEqual([]);
  expect(await refusal('SipCluster', specOf(change))).toBe('');
});

function breaksIn({ spec }: CustomResourceDefinition, document: unknown): Break[] {
  const schema = spec.versions[0]?.schema.openAPIV3Schema.properties?.['spec'];
  return breaksOf(schema ?? {}, document);
}

const CLUSTER_BREAKS = breaksIn(sipClusterDefinition, fullSpec());
const SHARD_BREAKS = breaksIn(dialogShardDefinition, fullShardSpec());

describe.each([
  ['SipCluster', CLUSTER_BREAKS, parseSipClusterSpec],
  ['DialogShard', SHARD_BREAKS, parseDialogShardSpec],
] as const)('the bounds of %s', (kind, breaks, parse) => {
  test('are covered by rejected documents', () => {
    expect(breaks.length).toBeGreaterThan(10);
  });

  test.each(breaks)('$field: $bound', async ({ document, place, says }) => {
    const problems = problemsOf(parse(document));
    expect(problems.filter(({ path }) => path.startsWith(`spec${place}`))).not.toEqual([]);
    const message = await refusal(kind, document);
    // Rules in words name the key of a map in brackets.
    expect(message.replaceAll(/\[([a-z][\w-]*)\]/g, '.$1')).toContain(`spec${place}`);
    expect(message).toContain(says);
  });
});

/** Rules that crd.test.ts covers: those for changes, for names and for DialogShards. */
const TRIED_BY_COMMANDS = [
  'the name must have at most 48 lower-case letters',
  'advertise.map needs an entry for every pod, by its name',
  'shards can only grow',
  'cannot join, leave or change its site',
  'self must be the site of a voter',
  'drainTo must be the site of a voter',
  'clusterRef cannot be changed',
  'the name must have at most 63 characters',
  'preferredPods: a pod can be listed only once',
  'epoch cannot decrease',
  'the epoch of a vote cannot decrease',
];

test('every rule is covered by a rejected change', () => {
  const schemas = [sipClusterDefinition, dialogShardDefinition].map(
    ({ spec }) => spec.versions[0]?.schema.openAPIV3Schema ?? {},
  );
  const messages = [...new Set(schemas.flatMap(messagesIn))];
  expect(messages.length).toBeGreaterThan(25);
  const tried = [
    ...TRIED_BY_COMMANDS,
    ...[...REFUSED, ...CLUSTER_BREAKS, ...SHARD_BREAKS].map(({ says }) => says),
  ];
  expect(messages.filter((message) => !tried.some((says) => message.includes(says)))).toEqual([]);
});

function messagesIn(schema: StructuralSchema): string[] {
  const { items, properties = {}, additionalProperties } = schema;
  return [
    ...(schema['x-kubernetes-validations'] ?? []).map(({ message }) => message),
    ...[items, additionalProperties, ...Object.values(properties)].flatMap((each) =>
      each === undefined ? [] : messagesIn(each),
    ),
  ];
}
