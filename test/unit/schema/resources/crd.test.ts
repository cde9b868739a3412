import { describe, expect, test } from '@jest/globals';
import {
  dialogShardDefinition,
  sipClusterDefinition,
  type CustomResourceDefinition,
} from '../../../../src/schema/resources/crd.ts';
import { parseDialogShardSpec } from '../../../../src/schema/resources/dialog-shard.ts';
import type { Parsed } from '../../../../src/schema/base/problem.ts';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { structural, type StructuralSchema } from '../../../../src/schema/resources/structural-schema.ts';
import { sampleSpec } from '../sample-spec.ts';

function schemaOf({ spec }: CustomResourceDefinition): StructuralSchema {
  const schema = spec.versions[0]?.schema.openAPIV3Schema;
  if (schema === undefined) throw new Error('no version');
  return schema;
}

/** All schemas inside one, with their paths. */
function walk(schema: StructuralSchema, path = ''): [string, StructuralSchema][] {
  const inner: [string, StructuralSchema | undefined][] = [
    ...Object.entries(schema.properties ?? {}).map(([key, each]): [string, StructuralSchema] => [
      `.${key}`,
      each,
    ]),
    ['[]', schema.items],
    ['{}', schema.additionalProperties],
  ];
  return [
    [path, schema],
    ...inner.flatMap(([step, each]) => (each === undefined ? [] : walk(each, path + step))),
  ];
}

function fieldAt(definition: CustomResourceDefinition, path: string): StructuralSchema | undefined {
  return walk(schemaOf(definition)).find(([each]) => each === path)?.[1];
}

function rulesAt(definition: CustomResourceDefinition, path: string): string[] {
  return (fieldAt(definition, path)?.['x-kubernetes-validations'] ?? []).map(({ rule }) => rule);
}

/** Fills in defaults as the API server does, outer ones first. */
function withDefaults(given: unknown, schema: StructuralSchema): unknown {
  if (Array.isArray(given)) return given.map((each: unknown) => withDefaults(each, schema.items ?? {}));
  if (typeof given !== 'object' || given === null || schema.properties === undefined) return given;
  const filled: Record<string, unknown> = { ...given };
  for (const [key, field] of Object.entries(schema.properties)) {
    const value = filled[key] ?? structuredClone(field.default);
    if (value !== undefined) filled[key] = withDefaults(value, field);
  }
  return filled;
}

/** Settings that take a text, or else a list or an object, which no type of a structural schema allows. */
const OF_TWO_TYPES =
  /\.match\.(?:account|requestUris|from|to|assertedIdentity|headers\W+)$|\.imagePullSecrets\[\]$/;

describe.each<[string, CustomResourceDefinition]>([
  ['SipCluster', sipClusterDefinition],
  ['DialogShard', dialogShardDefinition],
])('the CustomResourceDefinition of %s', (kind, definition) => {
  const schemas = walk(schemaOf(definition));
  const { spec, metadata } = definition;

  test('is named after its plural and its group', () => {
    expect(metadata.name).toBe(`${spec.names.plural}.sip.rehome.dev`);
    expect([spec.names.kind, spec.names.singular, spec.group]).toEqual([
      kind,
      kind.toLowerCase(),
      'sip.rehome.dev',
    ]);
  });

  test('has one type for every value and a description for every field', () => {
    // Only a value that is a number or a string keeps its pattern.
    const typed = schemas.filter(([path, { pattern }]) => pattern === undefined && !OF_TWO_TYPES.test(path));
    for (const [path, schema] of typed) expect([path, schema.type]).toEqual([path, expect.any(String)]);
    const fields = schemas.filter(([path]) => /\.(spec|status)\..*[a-zA-Z]$/.test(path));
    expect(fields.length).toBeGreaterThan(10);
    for (const [path, schema] of fields)
      expect([path, schema.description]).toEqual([path, expect.stringMatching(/\.$/)]);
  });

  test('has a structural schema', () => {
    for (const [, schema] of schemas)
      expect(Object.keys(schema)).not.toEqual(expect.arrayContaining([expect.stringMatching(/oneOf|anyOf/)]));
    for (const [path, { properties, additionalProperties }] of schemas)
      expect([path, properties !== undefined && additionalProperties !== undefined]).toEqual([path, false]);
  });

  test('has no rule that reads the text of an IntOrString, which Kubernetes up to 1.33 rejects as too costly', () => {
    const mixed = schemas.filter(([, schema]) => schema['x-kubernetes-int-or-string'] === true);
    const reading = mixed.flatMap(([path]) =>
      rulesAt(definition, path)
        .filter((rule) => rule !== 'type(self) in [string]')
        .map((rule) => `${path}: ${rule}`),
    );
    expect(reading).toEqual([]);
  });

  test('has only keyed lists whose keys are always set', () => {
    for (const [path, schema] of schemas) {
      const keys = schema['x-kubernetes-list-map-keys'] ?? [];
      expect([path, schema['x-kubernetes-list-type'] === 'map']).toEqual([path, keys.length > 0]);
      const { required = [], properties = {} } = schema.items ?? {};
      const missing = keys.filter((key) => !required.includes(key) && properties[key]?.default === undefined);
      expect([path, missing]).toEqual([path, []]);
    }
  });

  test('has only columns that show existing fields', () => {
    const paths = new Set(schemas.map(([path]) => path));
    const columns = spec.versions[0]?.additionalPrinterColumns ?? [];
    expect(columns).not.toEqual([]);
    for (const { jsonPath } of columns) {
      const path = jsonPath.replace(/\[\?.*?\]/, '[]');
      expect(path === '.metadata.creationTimestamp' || paths.has(path)).toBe(true);
    }
  });
});

describe('the defaults that the API server fills in', () => {
  test.each<[string, CustomResourceDefinition, unknown, (spec: unknown) => Parsed<unknown>]>([
    ['SipCluster', sipClusterDefinition, sampleSpec(), parseSipClusterSpec],
    ['a SipCluster of one pod', sipClusterDefinition, sampleSpec({ replicas: 1 }), parseSipClusterSpec],
    ['DialogShard', dialogShardDefinition, { clusterRef: 'edge' }, parseDialogShardSpec],
  ])('are those of the operator for %s', (_kind, definition, written, parse) => {
    const filled = withDefaults(written, fieldAt(definition, '.spec') ?? {});
    expect(filled).not.toEqual(written);
    expect(parse(written).ok).toBe(true);
    expect(parse(filled)).toEqual(parse(written));
  });
});

test.each([
  ['.spec.replicas', 'before it is removed. From 1 to 50. Default: 3.'],
  ['.spec.failover.suspectAfter', 'must run out first. A duration from 100ms to 1m. Default: 1s.'],
  [
    '.spec.listeners[].transports',
    'which sockets the pod binds. Values: UDP, TCP, TLS, WS, WSS. Default: UDP.',
  ],
  ['.spec.hostNetwork', 'replaces the pods. It is part of the manifest of a pod. Default: false.'],
  ['.spec.targets', 'media servers, PBXs and trunks.'],
  ['.spec.keys', 'by which pods recognise their calls.'],
])('kubectl explain shows the bounds and the default of %s', (path, end) => {
  expect(fieldAt(sipClusterDefinition, path)?.description?.slice(-end.length)).toBe(end);
});

test('the scale subresource of a SipCluster refers to existing fields', () => {
  const scale = sipClusterDefinition.spec.versions[0]?.subresources.scale ?? {};
  const paths = Object.values(scale) as string[];
  expect(paths).toHaveLength(3);
  for (const path of paths) expect(fieldAt(sipClusterDefinition, path)?.type).toMatch(/^(integer|string)$/);
  expect(dialogShardDefinition.spec.versions[0]?.subresources).toEqual({ status: {} });
});

test('CEL rules are attached to the fields that they check', () => {
  expect(rulesAt(sipClusterDefinition, '')).toHaveLength(2);
  expect(rulesAt(sipClusterDefinition, '.spec')).toHaveLength(13);
  expect(rulesAt(sipClusterDefinition, '.spec.shards')).toEqual(['self >= oldSelf']);
  expect(rulesAt(sipClusterDefinition, '.spec.listeners[].advertise')).toHaveLength(2);
  expect(rulesAt(sipClusterDefinition, '.spec.rehoming.body')).toEqual([
    "self.upperAscii() in ['OUTBOUND', 'INBOUND', 'NONE']",
  ]);
  expect(rulesAt(dialogShardDefinition, '')).toEqual(['size(self.metadata.name) <= 63']);
  expect(rulesAt(dialogShardDefinition, '.spec.clusterRef')).toContain('self == oldSelf');
  expect(rulesAt(dialogShardDefinition, '.status.epoch')).toEqual(['self >= oldSelf']);
});

describe('the schema of the spec has a bound for every list, map and text with a rule, so that the API server can estimate the cost of the rules, and fits into the annotation of client-side apply', () => {
  test.each([sipClusterDefinition, dialogShardDefinition])('in $metadata.name', (definition) => {
    const unbounded = walk(fieldAt(definition, '.spec') ?? {}).filter(
      ([, { type, maxItems, additionalProperties, maxProperties, maxLength, ...rest }]) =>
        (type === 'array' && maxItems === undefined) ||
        (additionalProperties !== undefined && maxProperties === undefined) ||
        (type === 'string' && rest['x-kubernetes-validations'] !== undefined && maxLength === undefined),
    );
    expect(unbounded.map(([path]) => path)).toEqual([]);
    expect(JSON.stringify(definition).length).toBeLessThan(200_000);
  });
});

/** How many values a list or a map can have. */
const sizeOf = ({ maxItems, maxProperties }: StructuralSchema): number => maxItems ?? maxProperties ?? 1;

/** Estimated costs of all patterns, as the API server counts them (`MatchesString` in cel-go). */
function patternCosts(schema: StructuralSchema, count = 1): number[] {
  const { items, additionalProperties, properties = {}, maxLength = Infinity } = schema;
  const bytes = 4 * maxLength;
  const here = (schema['x-kubernetes-validations'] ?? []).flatMap(({ rule }) => {
    const pattern = /^self\.matches\(r"([^"]+)"\)/.exec(rule)?.[1];
    return pattern === undefined ? [] : count * Math.ceil((bytes + 1) / 10) * Math.ceil(pattern.length / 4);
  });
  const inner = [items, additionalProperties, ...Object.values(properties)];
  return [
    ...here,
    ...inner.flatMap((each) => (each === undefined ? [] : patternCosts(each, count * sizeOf(schema)))),
  ];
}

test('the API server accepts the estimated costs of the patterns', () => {
  const costs = patternCosts(fieldAt(sipClusterDefinition, '.spec') ?? {});
  expect(costs.length).toBeGreaterThan(20);
  // Each rule may cost 10 million, and all rules together 100 million.
  expect(Math.max(...costs)).toBeLessThan(9_900_000);
  expect(costs.reduce((sum, cost) => sum + cost, 0)).toBeLessThan(80_000_000);
});

describe('structural()', () => {
  test('converts a JSON schema', () => {
    expect(
      structural({
        type: 'object',
        properties: { word: { enum: ['a'] }, list: { type: 'array', items: { enum: ['b'] } } },
        additionalProperties: false,
      }),
    ).toEqual({
      type: 'object',
      properties: {
        word: { type: 'string', enum: ['a'] },
        list: { type: 'array', items: { type: 'string', enum: ['b'] } },
      },
    });
  });

  test('throws for a schema with several types', () => {
    expect(() => structural({ oneOf: [] })).toThrow('one type');
  });
});
