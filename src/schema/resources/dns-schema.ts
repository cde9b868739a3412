import { HOUR_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { list, MAX_ENTRIES, object, record } from '../base/schema.ts';
import { anyText, flag, listenerName } from '../base/schema-value.ts';

/** Field `dns` of a SipCluster. */
export const dns = {
  schema: object({
    annotations: {
      schema: record(anyText, MAX_ENTRIES),
      doc: 'Annotations of CLUSTER-ready, the headless Service of the ready pods, such as those for external-dns.',
      optional: true,
    },
    listeners: {
      schema: list(listenerName, { minItems: 1, maxItems: MAX_ENTRIES }),
      doc: 'Names of the listeners whose ports the headless Services have. Default: all.',
      optional: true,
    },
    podNames: {
      schema: flag,
      doc: 'Whether each pod has a DNS name from its start to its end, ready or not: POD.CLUSTER-pods.NAMESPACE.svc. Pods then have `hostname` and `subdomain`, and the headless Service CLUSTER-pods lists them all. Default: false.',
      restart: 'It is part of the manifest of a pod.',
      optional: true,
    },
    podAnnotations: {
      schema: record(anyText, MAX_ENTRIES),
      doc: 'Annotations of CLUSTER-pods; only with `podNames`.',
      optional: true,
    },
    lagMs: {
      schema: duration(0, HOUR_MS),
      doc: 'How long DNS may lag behind the pods: the TTL, plus the time until a change is published. A pod that shuts down passes new calls on for this long. A new pod whose `advertise.hostname` has {pod} or {index} stays unready for this long. Default: 0s.',
      restart: 'It is part of the termination grace period of a pod.',
      optional: true,
    },
  }),
  doc: 'Headless Services from which the DNS of the cluster, or external-dns, publishes the pods. `dns: {}` creates CLUSTER-ready.',
  optional: true,
} as const;
