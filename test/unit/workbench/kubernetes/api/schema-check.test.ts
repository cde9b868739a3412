import { describe, expect, test } from '@jest/globals';
import { matchesInCel } from '../../../../../src/schema/base/json-schema.ts';
import type { StructuralSchema } from '../../../../../src/schema/resources/structural-schema.ts';
import {
  schemaProblems,
  unknownFields,
  withDefaults,
} from '../../../../../workbench/kubernetes/api/schema-check.ts';

const SCHEMA: StructuralSchema = {
  type: 'object',
  required: ['name'],
  properties: {
    name: {
      type: 'string',
      maxLength: 5,
      'x-kubernetes-validations': [{ rule: matchesInCel('^[a-z]+$'), message: 'must be a word' }],
    },
    replicas: { type: 'integer', minimum: 1, maximum: 50, default: 3 },
    mode: { type: 'string', enum: ['On', 'Off'] },
    port: { 'x-kubernetes-int-or-string': true },
    labels: { type: 'object', additionalProperties: { type: 'string' }, maxProperties: 1 },
    ports: {
      type: 'array',
      maxItems: 2,
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['name'],
      items: {
        type: 'object',
        properties: { name: { type: 'string' }, kind: { type: 'string', default: 'UDP' } },
      },
    },
  },
};

describe('the schema of a CustomResourceDefinition', () => {
  test('accepts a valid value', () => {
    const value = {
      name: 'edge',
      replicas: 2,
      mode: 'On',
      port: 'sip',
      labels: { a: 'b' },
      ports: [{ name: 'x' }],
    };
    expect(schemaProblems(SCHEMA, value, 'spec')).toEqual([]);
  });

  test.each([
    [{}, 'spec.name: Required value'],
    [{ name: 7 }, 'spec.name: Invalid value: 7: must be of type string'],
    [{ name: null }, 'spec.name: Invalid value: null: must be of type string'],
    [{ name: 'Edge' }, 'spec.name: Invalid value: "Edge": must be a word'],
    [{ name: 'abcdef' }, 'spec.name: Invalid value: "abcdef": must be at most 5 characters'],
    [{ name: 'a', replicas: 0 }, 'spec.replicas: Invalid value: 0: must be at least 1'],
    [{ name: 'a', replicas: 1.5 }, 'spec.replicas: Invalid value: 1.5: must be of type integer'],
    [{ name: 'a', mode: 'on' }, 'spec.mode: Invalid value: "on": must be one of On, Off'],
    [{ name: 'a', port: true }, 'spec.port: Invalid value: true: must be an integer or a string'],
    [{ name: 'a', labels: { a: 1 } }, 'spec.labels.a: Invalid value: 1: must be of type string'],
    [{ name: 'a', ports: [{ name: 'x' }, { name: 'x' }] }, 'spec.ports[1]: Duplicate value: {"name":"x"}'],
  ])('refuses %j', (value, problem) => {
    expect(schemaProblems(SCHEMA, value, 'spec')).toEqual([problem]);
  });

  test('finds unknown fields and suggests known ones', () => {
    expect(
      unknownFields(SCHEMA, { replica: 1, labels: { any: 'x' }, ports: [{ nme: 'x' }] }, 'spec'),
    ).toEqual([
      'unknown field "spec.replica", did you mean replicas?',
      'unknown field "spec.ports[0].nme", did you mean name?',
    ]);
  });

  test('fills in defaults at every depth', () => {
    expect(withDefaults(SCHEMA, { ports: [{ name: 'x' }] })).toEqual({
      replicas: 3,
      ports: [{ name: 'x', kind: 'UDP' }],
    });
  });
});
