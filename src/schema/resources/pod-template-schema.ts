import { isPlainObject } from '../../common/plain-object.ts';
import { seconds } from '../base/duration-schema.ts';
import { Invalid, list, MAX_ENTRIES, object, quoted, record, typeName, value } from '../base/schema.ts';
import type { Schema, ValueOf } from '../base/schema.ts';
import {
  anyText,
  choice,
  integer,
  labelValue,
  matching,
  metadataKey,
  objectName,
} from '../base/schema-value.ts';

const YEAR_SECONDS = 31_536_000;
/** resource.Quantity of Kubernetes: a number with an optional exponent or suffix, such as 500m, 1.5 or 256Mi. */
const QUANTITY = /^\+?([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][+-]?[0-9]+|[numkMGTPE]|[KMGTPE]i)?$/;
const QUANTITY_FORM = 'a quantity such as 2, 0.5, 500m or 256Mi';
const MAX_QUANTITY_LENGTH = 32;

/** Part of a Kubernetes object that is copied into another one; the API server checks it when that is created. */
export const kubernetesObject: Schema<Readonly<Record<string, unknown>>> = value(
  { type: 'object', additionalProperties: true },
  (given) =>
    isPlainObject(given) ? given : new Invalid('CONFIG_TYPE', `must be an object, is ${typeName(given)}`),
);

/** A resource quantity, such as `500m`. A number needs no quotes, as in a PodSpec. */
const quantity: Schema<string> = value(
  {
    oneOf: [
      { type: 'number', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
      { type: 'string', pattern: QUANTITY.source, maxLength: MAX_QUANTITY_LENGTH },
    ],
  },
  (given) => {
    if (typeof given === 'number' && given >= 0 && given <= Number.MAX_SAFE_INTEGER) return String(given);
    if (typeof given === 'string' && given.length <= MAX_QUANTITY_LENGTH && QUANTITY.test(given))
      return given;
    return new Invalid('CONFIG_VALUE', `must be ${QUANTITY_FORM}, is ${quoted(given)}`);
  },
);

const toleration = object({
  key: { schema: metadataKey, doc: 'Key of the taint; any key if left out.', optional: true },
  operator: {
    schema: choice('Exists', 'Equal'),
    doc: 'Exists ignores the value of the taint. Default: Equal.',
    optional: true,
  },
  value: { schema: labelValue, doc: 'Value of the taint; only for operator Equal.', optional: true },
  effect: {
    schema: choice('NoSchedule', 'PreferNoSchedule', 'NoExecute'),
    doc: 'Effect of the taint; any effect if left out.',
    optional: true,
  },
  tolerationSeconds: {
    schema: seconds(0, YEAR_SECONDS),
    doc: 'Seconds that a pod stays on a node with a NoExecute taint; forever if left out.',
    optional: true,
  },
});

const topologySpread = object({
  maxSkew: {
    schema: integer(1, MAX_ENTRIES),
    doc: 'Maximum difference between the numbers of pods in two domains.',
    default: 1,
  },
  topologyKey: { schema: metadataKey, doc: 'Node label whose values are the domains.' },
  whenUnsatisfiable: {
    schema: choice('DoNotSchedule', 'ScheduleAnyway'),
    doc: 'Whether a pod that would exceed maxSkew is scheduled.',
    default: 'ScheduleAnyway',
  },
});

const variable = object({
  name: {
    schema: matching(
      'the name of an environment variable, such as LOG_LEVEL',
      '^[-._a-zA-Z][-._a-zA-Z0-9]*$',
      253,
    ),
    doc: 'Name of the variable.',
  },
  value: { schema: anyText, doc: 'Value of the variable.', optional: true },
  valueFrom: {
    schema: kubernetesObject,
    doc: 'Source of the value (core/v1 EnvVarSource).',
    optional: true,
  },
});

const secretReference = object({ name: { schema: objectName, doc: 'Name of the Secret.' } });

/** The name of a Secret, alone or as a PodSpec has it. Both are read as the name. */
const pullSecret: Schema<string> = {
  json: { oneOf: [secretReference.json, objectName.json] },
  read: (given, at) =>
    isPlainObject(given) ? secretReference.read(given, at)?.name : objectName.read(given, at),
  sanitise: (given) => objectName.sanitise(isPlainObject(given) ? given['name'] : given),
  write: (name) => name,
};

/** Field `podTemplate` of a SipCluster: what its pods have in addition to what the operator sets. */
export const podTemplate = {
  schema: object({
    labels: {
      schema: record(labelValue, MAX_ENTRIES),
      doc: 'Additional labels of the pods. Keys that start with sip.rehome.dev/ are reserved for the operator.',
      default: {},
    },
    annotations: {
      schema: record(anyText, MAX_ENTRIES),
      doc: 'Additional annotations of the pods. Keys that start with sip.rehome.dev/ are reserved for the operator.',
      default: {},
    },
    resources: {
      schema: object({
        requests: {
          schema: record(quantity, MAX_ENTRIES),
          doc: 'Resources that the scheduler reserves for a pod. A new pod requests 250m of CPU and 256Mi of memory, each unless a request, a limit or a LimitRange says otherwise. With a CPU request of 0, a pod on a full node can be starved until the others consider it dead.',
          optional: true,
        },
        limits: {
          schema: record(quantity, MAX_ENTRIES),
          doc: 'Maximum resources of a pod. Avoid a CPU limit: throttling causes pauses that the others can mistake for its death.',
          optional: true,
        },
      }),
      doc: 'CPU and memory of a pod, in quantities such as 500m and 256Mi.',
      default: {},
    },
    nodeSelector: {
      schema: record(labelValue, MAX_ENTRIES),
      doc: 'Labels that a node must have, in addition to those in `spec.nodeSelector`.',
      optional: true,
    },
    affinity: {
      schema: kubernetesObject,
      doc: 'Scheduling constraints (core/v1 Affinity). Unless it has a `podAntiAffinity`, the pods prefer different nodes and zones.',
      optional: true,
    },
    tolerations: {
      schema: list(toleration, { maxItems: MAX_ENTRIES }),
      doc: 'Taints that the pods tolerate.',
      default: [],
    },
    topologySpreadConstraints: {
      schema: list(topologySpread, { maxItems: MAX_ENTRIES, keys: ['topologyKey', 'whenUnsatisfiable'] }),
      doc: 'How the pods of this cluster are spread over nodes and zones.',
      default: [],
    },
    priorityClassName: { schema: objectName, doc: 'PriorityClass of the pods.', optional: true },
    serviceAccountName: {
      schema: objectName,
      doc: 'ServiceAccount of the pods; its token is not mounted.',
      optional: true,
    },
    imagePullPolicy: {
      schema: choice('Always', 'IfNotPresent', 'Never'),
      doc: 'When the image is pulled. Default: as Kubernetes decides.',
      optional: true,
    },
    imagePullSecrets: {
      schema: list(pullSecret, { maxItems: MAX_ENTRIES }),
      doc: 'The Secrets with the credentials of the image registry, each as `{ name: NAME }` or as its name.',
      default: [],
    },
    dnsConfig: {
      schema: kubernetesObject,
      doc: 'Additional name servers, search domains and options (core/v1 PodDNSConfig).',
      optional: true,
    },
    hostAliases: {
      schema: list(kubernetesObject, { maxItems: MAX_ENTRIES }),
      doc: 'Additional entries of /etc/hosts (core/v1 HostAlias).',
      optional: true,
    },
    env: {
      schema: list(variable, { maxItems: MAX_ENTRIES, keys: ['name'] }),
      doc: 'Additional environment variables. They cannot replace those that the operator sets, such as POD_NAME.',
      default: [],
    },
    securityContext: {
      schema: kubernetesObject,
      doc: 'core/v1 PodSecurityContext. Fields that it leaves out keep their defaults, which satisfy Pod Security restricted.',
      optional: true,
    },
    containerSecurityContext: {
      schema: kubernetesObject,
      doc: 'core/v1 SecurityContext of the container. Fields that it leaves out keep their defaults, which satisfy Pod Security restricted.',
      optional: true,
    },
  }),
  doc: 'Additional fields of the pods, named as in a PodSpec. After a change the pods are drained and replaced one at a time. If the API server rejects a pod, the Event PodRefused says why, and the existing pods keep running.',
  default: {},
} as const;

/** What the pods of a cluster have in addition to what the operator sets. */
export type PodTemplate = ValueOf<(typeof podTemplate)['schema']>;
/** core/v1 Toleration. */
export type Toleration = ValueOf<typeof toleration>;
