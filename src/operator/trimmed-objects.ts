import { withoutFilledInTrust } from '../migrations/former-defaults.ts';
import { withEmptiedSections } from '../schema/resources/emptied-sections.ts';
import { ANNOTATIONS } from '../schema/resources/annotations.ts';
import type { KubeObject, ObjectMeta } from '../schema/resources/object-type.ts';
import type { KubeLease, Node, Pod, Service } from '../kube/objects.ts';

// What the operator's caches keep of objects. Objects that it does not own are reduced to the fields that a plan reads,
// so that their size does not matter.

/** Drops `managedFields` from an object of the operator. That record is often more than half of the object. */
export function trimOwn<T extends KubeObject>(object: T): T {
  const metadata: ObjectMeta & { managedFields?: unknown } = { ...object.metadata };
  delete metadata.managedFields;
  return { ...withEmptiedSections(withoutFilledInTrust(object)), metadata };
}

/** Keeps the name and the owners of an object. */
export function trimNamesake({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  return { apiVersion, kind, metadata: { ...identityOf(metadata), ...only(metadata, ['ownerReferences']) } };
}

/** Keeps what decides whether pods can run on a node, and its addresses. */
export function trimNode({ apiVersion, kind, metadata, spec, status = {} }: Node): Node {
  const ready = (status.conditions ?? []).filter(({ type }) => type === 'Ready');
  return {
    apiVersion,
    kind,
    metadata: { ...identityOf(metadata), ...only(metadata, ['labels', 'creationTimestamp']) },
    spec: only(spec, ['unschedulable', 'taints', 'podCIDRs']),
    status: {
      ...only(status, ['allocatable', 'addresses']),
      conditions: ready.map((each) => ({ type: each.type, status: each.status })),
    },
  };
}

/** Keeps the time of the last renewal of a node's Lease. */
export function trimLease({ apiVersion, kind, metadata, spec }: KubeLease): KubeLease {
  return { apiVersion, kind, metadata: identityOf(metadata), spec: only(spec, ['renewTime']) };
}

/** Keeps the cluster IP, the ports and the selector of a target's Service, and who may use it. */
export function trimService({ apiVersion, kind, metadata, spec }: Service): Service {
  return {
    apiVersion,
    kind,
    metadata: withAnnotation(metadata, ANNOTATIONS.allowFrom.key),
    spec: only(spec, ['type', 'clusterIP', 'externalName', 'ports', 'selector']),
  };
}

/**
 * Keeps the content of an EndpointSlice or a ConfigMap, but no labels or annotations. An annotation of kubectl may
 * repeat the whole content.
 */
export function trimMetadata<T extends KubeObject>(object: T): T {
  return { ...object, metadata: identityOf(object.metadata) };
}

/** Keeps whether the pod of a media relay is cordoned. */
export function trimRelayPod({ apiVersion, kind, metadata }: Pod): Pod {
  return {
    apiVersion,
    kind,
    metadata: withAnnotation(metadata, ANNOTATIONS.cordon.key),
    spec: { containers: [] },
  };
}

function identityOf(metadata: ObjectMeta): ObjectMeta {
  return only(metadata, ['name', 'namespace', 'uid', 'resourceVersion']);
}

function withAnnotation(metadata: ObjectMeta, key: string): ObjectMeta {
  return { ...identityOf(metadata), annotations: only(metadata.annotations ?? {}, [key]) };
}

function only<T extends object, Key extends keyof T>(object: T, keys: readonly Key[]): Pick<T, Key> {
  const present = keys.filter((key) => object[key] !== undefined);
  return Object.fromEntries(present.map((key) => [key, object[key]])) as Pick<T, Key>;
}
