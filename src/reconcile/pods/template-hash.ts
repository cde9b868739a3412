import { memoised } from '../../common/memoised.ts';
import { isPlainObject } from '../../common/plain-object.ts';
import type { ObjectMember } from '../../schema/base/schema.ts';
import { servicesOf } from '../../schema/resources/cluster-policy.ts';
import { tableClaims } from '../../schema/routing/number-settings.ts';
import { sipClusterSchema } from '../../schema/resources/sip-cluster-schema.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { digest } from '../digest.ts';
import { isEqual } from '../equal.ts';

/** Fields whose change replaces no pod: pods of every release follow or ignore them, or only the operator uses them. */
const LIVE_FIELDS: readonly (keyof SipClusterSpec)[] = [
  'replicas',
  'shards',
  'routes',
  'targets',
  'service',
  'services',
  'networkPolicy',
  'drain',
  'keys',
  'rehoming',
  'capture',
  'rollout',
  'rebalance',
];

/**
 * The fields of a spec, with the defaults that hashes leave out. The default image changes with each release, but all
 * releases of the operator must compute the same hashes, so the default here is the image of the first release.
 */
export const HASHED_MEMBERS: readonly ObjectMember[] = (sipClusterSchema.members ?? []).map((member) =>
  member.name === 'image' ? { ...member, field: { ...member.field, default: 'rehome:0.1.0' } } : member,
);

/**
 * Hash of all that a pod is given when it starts. Fields with their default are left out, so that a
 * new version of the operator, with new fields, does not replace any pod.
 */
export const templateHash: (spec: SipClusterSpec) => string = memoised((spec) => {
  const { image, replication, failover } = spec;
  const { lagMs, podNames } = spec.dns ?? {};
  const members = HASHED_MEMBERS.filter(({ name }) => !LIVE_FIELDS.some((live) => live === name));
  const template = sipClusterSchema.write({
    ...spec,
    listeners: spec.listeners.map((listener) => ({
      ...listener,
      reservedAddresses: undefined,
      // All releases must compute the same hashes, so `true` is left out like a default.
      trusted: listener.trusted ? undefined : false,
    })),
    dns: lagMs === undefined && podNames === undefined ? undefined : { lagMs, podNames },
    replication: { ...replication, factor: undefined },
    failover: { ...failover, unreadyAfterMs: undefined },
  });
  return digest([
    image,
    [...credentialSecrets(spec), ...tlsSecrets(spec), ...tableClaims(spec)],
    withoutDefaults(template, members),
  ]);
});

/** Removes from a part of a spec, as the user would write it, the fields that have their default value. */
export function withoutDefaults(written: unknown, members: readonly ObjectMember[] | undefined): unknown {
  if (members === undefined) return written;
  if (Array.isArray(written)) return written.map((each) => withoutDefaults(each, members));
  if (!isPlainObject(written)) return written;
  const entries = members.flatMap(({ key, field }) => {
    const value = withoutDefaults(written[key], field.schema.members);
    return isEqual(value, field.default) ? [] : [[key, value] as const];
  });
  return Object.fromEntries(entries);
}

/** Names of the Secrets with certificates, without duplicates. */
export function tlsSecrets({
  listeners,
  targets,
  ...spec
}: Pick<SipClusterSpec, 'cdr' | 'listeners' | 'routes' | 'targets'>): string[] {
  const names = [
    ...listeners.flatMap(({ tls }) => [...(tls?.secretNames ?? []), tls?.clients?.secretName]),
    ...targets.flatMap(({ tls }) => [tls?.caSecretName, tls?.secretName]),
    ...servicesOf(spec).map(({ caSecretName }) => caSecretName),
  ];
  return [...new Set(names.filter((name) => name !== undefined))].sort();
}

/** Names of the Secrets with credentials of accounts, targets, hooks and the receiver of CDRs, without duplicates. */
export function credentialSecrets({
  listeners,
  targets,
  ...spec
}: Pick<SipClusterSpec, 'cdr' | 'listeners' | 'routes' | 'targets'>): string[] {
  const names = [
    ...listeners.map(({ accounts }) => accounts?.secretName),
    ...targets.map(({ credentials }) => credentials?.secretName),
    ...servicesOf(spec).map(({ secretName }) => secretName),
  ];
  return [...new Set(names.filter((name) => name !== undefined))].sort();
}
