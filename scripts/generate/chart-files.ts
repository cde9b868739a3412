import { wordsOf } from '../../src/schema/base/any-case.ts';
import {
  dialogShardDefinition,
  sipClusterDefinition,
  type CustomResourceDefinition,
} from '../../src/schema/resources/crd.ts';
import { DIALLED } from '../../src/schema/routing/rewrite-settings.ts';
import { NEEDS_QUOTES } from '../../src/schema/base/schema-value.ts';
import type { StructuralSchema } from '../../src/schema/resources/structural-schema.ts';
import { chartReadme } from './chart-readme.ts';
import { crdFilesIn } from './crd-files.ts';

/** Returns the generated files of the charts by path. */
export const CHART_FILES: Readonly<Record<string, () => string>> = {
  ...crdFilesIn('helm/rehome-operator/files/crds'),
  'helm/rehome-cluster/values.schema.json': clusterChartSchema,
  'helm/rehome-cluster/README.md': () => chartReadme('rehome-cluster'),
  'helm/rehome-operator/README.md': () => chartReadme('rehome-operator'),
};

/** The part of JSON Schema that is used here. */
type ValuesSchema = Record<string, unknown>;

const OBJECTS: ValuesSchema = { type: 'array', items: { type: 'object' } };
const TEXTS: ValuesSchema = { type: 'object', additionalProperties: { type: 'string' } };

function clusterChartSchema(): string {
  const spec = propertiesOf(specOf(sipClusterDefinition));
  const shard = propertiesOf(specOf(dialogShardDefinition));
  const schema: ValuesSchema = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'rehome-cluster',
    ...closed({
      global: { type: 'object' },
      nameOverride: { type: 'string', maxLength: 48, pattern: '^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$' },
      labels: TEXTS,
      annotations: TEXTS,
      image: closed({
        // Without a tag, which has a value of its own.
        repository: { type: 'string', pattern: '^([^/\\s]+/)*[^/:@\\s]+$' },
        tag: { type: 'string' },
        digest: { type: 'string', pattern: '^(sha256:[0-9a-f]{64})?$' },
      }),
      spec: {
        ...closed(without(spec, ['image'])),
        required: ['listeners'],
        description: 'spec of the SipCluster.',
      },
      autoscaling: autoscalingSchema(spec['replicas']),
      dialogShards: {
        type: 'object',
        description: 'Additional DialogShards by name.',
        propertyNames: { pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$' },
        // `premium-0:` without fields is null.
        additionalProperties: { ...closed(without(shard, ['clusterRef'])), type: ['object', 'null'] },
      },
      mediaRelays: mediaRelaysSchema(),
      voter: voterSchema(),
      podMonitor: closed({
        enabled: { type: 'boolean' },
        interval: { type: 'string' },
        scrapeTimeout: { type: 'string' },
        labels: TEXTS,
        relabelings: OBJECTS,
        metricRelabelings: OBJECTS,
      }),
      extraObjects: OBJECTS,
    }),
    required: ['spec'],
  };
  return `${JSON.stringify(schema, undefined, 2)}\n`;
}

function autoscalingSchema(replicas: ValuesSchema | undefined): ValuesSchema {
  // A single pod has no failover.
  const pods = { type: 'integer', minimum: 2, maximum: replicas?.['maximum'] };
  const target = { type: 'integer', minimum: 0 };
  return closed({
    enabled: { type: 'boolean' },
    minReplicas: pods,
    maxReplicas: pods,
    targetCPUUtilizationPercentage: target,
    targetCallsPerPod: target,
    behavior: { type: 'object' },
  });
}

function mediaRelaysSchema(): ValuesSchema {
  const { targets } = specOf(sipClusterDefinition).properties ?? {};
  const settings = targets?.items?.properties?.['mediaRelays'];
  if (settings === undefined) throw new Error('targets have no media relays');
  const port = { type: 'integer', minimum: 1024, maximum: 65_535 };
  return closed({
    enabled: { type: 'boolean' },
    namespace: { type: 'string' },
    image: { type: 'string' },
    imagePullSecrets: OBJECTS,
    replicas: { type: 'integer', minimum: 1 },
    nodeSelector: TEXTS,
    tolerations: OBJECTS,
    priorityClassName: { type: 'string' },
    interface: { type: 'string', minLength: 1 },
    ports: closed({ min: port, max: port }),
    ngPort: port,
    healthPort: port,
    drainSeconds: { type: 'integer', minimum: 1, maximum: 3600 },
    hooks: { type: 'boolean' },
    settings: valuesSchema(settings),
    extraArgs: { type: 'array', items: { type: 'string' } },
    resources: { type: 'object' },
  });
}

function voterSchema(): ValuesSchema {
  const port = { type: 'integer', minimum: 1, maximum: 65_535 };
  return closed({
    enabled: { type: 'boolean' },
    alone: { type: 'boolean' },
    hostPort: { ...port, minimum: 0 },
    service: closed({
      type: { enum: ['LoadBalancer', 'NodePort', 'ClusterIP'] },
      splitProtocols: { type: 'boolean' },
      port,
      nodePort: { ...port, minimum: 0 },
      annotations: TEXTS,
      loadBalancerIP: { type: 'string' },
      loadBalancerClass: { type: 'string' },
      loadBalancerSourceRanges: { type: 'array', items: { type: 'string' } },
      externalTrafficPolicy: { enum: ['', 'Cluster', 'Local'] },
    }),
    volume: closed({ size: { type: 'string', minLength: 1 }, storageClassName: { type: 'string' } }),
    evictable: { type: 'boolean' },
    podAnnotations: TEXTS,
    nodeSelector: TEXTS,
    tolerations: OBJECTS,
    priorityClassName: { type: 'string' },
    resources: { type: 'object' },
  });
}

function closed(properties: Record<string, unknown>): ValuesSchema {
  return { type: 'object', additionalProperties: false, properties };
}

/** Removes the fields that the chart sets itself. */
function without(properties: Record<string, unknown>, names: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !names.includes(name)));
}

function specOf({ spec }: CustomResourceDefinition): StructuralSchema {
  const schema = spec.versions[0]?.schema.openAPIV3Schema.properties?.['spec'];
  if (schema === undefined) throw new Error('the definition has no spec');
  return schema;
}

/** Fields that the chart copies into the Pod of `helm test`, where Kubernetes accepts one spelling only. */
const COPIED = ['tolerations', 'imagePullPolicy'];

function propertiesOf(schema: StructuralSchema, isCopied = false): Record<string, ValuesSchema> {
  return Object.fromEntries(
    Object.entries(schema.properties ?? {}).map(([name, field]) => [
      name,
      name === 'requests' ? requestsSchema(field) : valuesSchema(field, isCopied || COPIED.includes(name)),
    ]),
  );
}

/** A request of null turns off the default that the chart adds beside a limit. */
function requestsSchema(field: StructuralSchema): ValuesSchema {
  const request = { ...valuesSchema(field.additionalProperties ?? {}), type: ['number', 'string', 'null'] };
  return { ...valuesSchema(field), properties: { cpu: request, memory: request } };
}

/**
 * Converts the schema of a field into that of a value. Extensions of Kubernetes are removed, and unknown fields are rejected, which the
 * API server would silently drop.
 */
function valuesSchema(field: StructuralSchema, isCopied = false): ValuesSchema {
  const { properties, items, additionalProperties, ...rest } = field;
  const plain = Object.entries(rest).filter(
    ([key]) => !/^(x-kubernetes-.*|type|default|nullable)$/.test(key),
  );
  const isOpen = field['x-kubernetes-preserve-unknown-fields'] === true;
  return {
    ...typeOf(field, isCopied),
    ...Object.fromEntries(plain),
    ...(items !== undefined && { items: valuesSchema(items, isCopied) }),
    ...(properties !== undefined && {
      properties: propertiesOf(field, isCopied),
      additionalProperties: isOpen,
    }),
    ...(additionalProperties !== undefined && { additionalProperties: valuesSchema(additionalProperties) }),
  };
}

function typeOf(field: StructuralSchema, isCopied: boolean): ValuesSchema {
  const { type, 'x-kubernetes-validations': rules = [] } = field;
  const words = wordsOf(field);
  if (words !== undefined)
    return isCopied ? { type, enum: words } : { type, anyOf: [{ enum: words }, { pattern: anyCase(words) }] };
  // Helm shows the constant in its message. Prefixes have no rule, because their lists are too long.
  if (field.pattern === DIALLED || rules.some(({ rule }) => rule === NEEDS_QUOTES.rule)) return QUOTED;
  if (field['x-kubernetes-int-or-string'] === true)
    return { type: isCopied ? 'integer' : ['integer', 'string'] };
  if (type !== undefined) return { type };
  // A field without a type is a name or an object that requires one, a duration, which has bounds, or one pattern or a list of them.
  if (field.required !== undefined) return { type: ['string', 'object'] };
  if (field.minimum !== undefined) return { type: ['number', 'string'] };
  return { ...QUOTED, type: ['string', 'number', 'array'], items: QUOTED };
}

const QUOTES = 'in quotes, or set with --set-string: YAML reads a number and drops a + or leading zeros';
const QUOTED = { type: ['string', 'number'], if: { type: 'number' }, then: { const: QUOTES } };

/** JSON Schema has no flag for letter case. */
function anyCase(words: readonly string[]): string {
  const both = (letter: string): string => `[${letter.toUpperCase()}${letter.toLowerCase()}]`;
  return `^(${words.join('|').replaceAll(/[a-z]/gi, both)})$`;
}
