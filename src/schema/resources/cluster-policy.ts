// The operator's policy: what a SipCluster may ask of it, such as Secrets, privileges and the hosts of hooks, and the
// check of a spec against that.

import { isPlainObject } from '../../common/plain-object.ts';
import { DocumentPosition } from '../base/document-position.ts';
import type { PodTemplate } from './pod-template-schema.ts';
import type { Parsed, Problem } from '../base/problem.ts';
import { list, object } from '../base/schema.ts';
import type { Field, ValueOf } from '../base/schema.ts';
import { flag, line } from '../base/schema-value.ts';
import { hostOf, type ClusterHookSettings } from '../routing/service-settings.ts';
import type { SipClusterSpec } from './sip-cluster.ts';

const allowed = (what: string): Field<boolean> => ({
  schema: flag,
  doc: `Whether SipClusters may use ${what}.`,
  default: false,
});
const names = (what: string): Field<readonly string[]> => ({
  schema: list(line),
  doc: `Names of ${what} that SipClusters may use: NAME, NAMESPACE/NAME, or * for all.`,
  default: [],
});

const policySchema = object({
  privileged: allowed('security contexts that Pod Security restricted rejects'),
  hostNetwork: allowed('the network of nodes'),
  capabilities: names('Linux capabilities'),
  priorityClasses: names('PriorityClasses'),
  serviceAccounts: names('ServiceAccounts'),
  secrets: names('Secrets'),
  siteSecrets: names('Secrets with the keys of sites'),
  volumeClaims: names('PersistentVolumeClaims'),
  hooks: names('hosts of hooks and of `cdr.http`, with the port if the URL has one,'),
});

/**
 * What SipClusters may use. The operator creates the pods, so without this policy the author of a SipCluster could use
 * what they have no permission for. It is the value `policy` of the operator's Helm chart, which also has the API
 * server check it (templates/admission-policy.yaml).
 */
export type ClusterPolicy = ValueOf<typeof policySchema>;

/** Reads a policy; what it leaves out is not allowed. */
export function parseClusterPolicy(document: unknown): Parsed<ClusterPolicy> {
  const at = new DocumentPosition('policy');
  return at.result(policySchema.read(document, at));
}

/** A field of a spec that needs the consent of the policy. */
interface Use {
  path: string;
  needs: keyof ClusterPolicy;
  /** The name that must be in the policy's list, if `needs` is a list. */
  name?: string;
}

/** Fields of a valid spec that the policy does not allow, each with the value that would allow it. */
export function checkClusterPolicy(
  spec: SipClusterSpec,
  namespace: string | undefined,
  policy: ClusterPolicy,
): Problem[] {
  return usesOf(spec)
    .filter((use) => !isAllowed(use, namespace, policy))
    .map(({ path, needs, name }) => ({
      path: `spec.${path}`,
      code: 'CONFIG_FORBIDDEN',
      message:
        name === undefined
          ? `is not allowed without policy.${needs}: true in the Helm chart of the operator`
          : `${name} is not allowed: add it to policy.${needs} in the Helm chart of the operator`,
    }));
}

/** One line for each entry that the hooks of a spec need in the policy, for readers who cannot see the policy. */
export function hookConsents(spec: SipClusterSpec): string[] {
  const lines = hookUses(spec).map(
    ({ name = '', needs, path }) =>
      `${path.startsWith('cdr') ? 'cdr' : 'a hook'} needs ${name} in policy.${needs} in the Helm chart of the operator`,
  );
  return [...new Set(lines)];
}

function isAllowed({ needs, name = '' }: Use, namespace = '', policy: ClusterPolicy): boolean {
  const consent = policy[needs];
  if (typeof consent === 'boolean') return consent;
  return ['*', name, `${namespace}/${name}`].some((each) => consent.includes(each));
}

function usesOf(spec: SipClusterSpec): Use[] {
  const { hostNetwork, podTemplate } = spec;
  const { priorityClassName, serviceAccountName, securityContext, containerSecurityContext } = podTemplate;
  return [
    ...(hostNetwork ? [{ path: 'hostNetwork', needs: 'hostNetwork' } as const] : []),
    ...named('podTemplate.priorityClassName', 'priorityClasses', priorityClassName),
    ...named('podTemplate.serviceAccountName', 'serviceAccounts', serviceAccountName),
    ...secretUses(spec),
    ...named('sites.keysSecretName', 'siteSecrets', spec.sites?.keysSecretName),
    ...hookUses(spec),
    ...spec.routes.flatMap(({ numbers }, index) =>
      named(`routes[${index}].numbers.claimName`, 'volumeClaims', numbers?.claimName),
    ),
    ...securityUses('podTemplate.securityContext', securityContext),
    ...securityUses('podTemplate.containerSecurityContext', containerSecurityContext),
    ...appArmorUses(podTemplate),
  ];
}

function named(path: string, needs: keyof ClusterPolicy, name: string | undefined): Use[] {
  return name === undefined ? [] : [{ path, needs, name }];
}

function secretUses({ listeners, podTemplate, targets }: SipClusterSpec): Use[] {
  const secret = (path: string, name: string | undefined): Use[] => named(path, 'secrets', name);
  return [
    podTemplate.imagePullSecrets.map((name, index) => secret(`podTemplate.imagePullSecrets[${index}]`, name)),
    podTemplate.env.map(({ valueFrom }, index) =>
      secret(`podTemplate.env[${index}].valueFrom.secretKeyRef`, nameIn(valueFrom?.['secretKeyRef'])),
    ),
    listeners.flatMap(({ accounts, tls }, index) => [
      secret(`listeners[${index}].accounts.secretName`, accounts?.secretName),
      ...(tls?.secretNames ?? []).map((name, at) =>
        secret(`listeners[${index}].tls.secretNames[${at}]`, name),
      ),
      secret(`listeners[${index}].tls.clients.secretName`, tls?.clients?.secretName),
    ]),
    targets.flatMap(({ tls }, index) => [
      secret(`targets[${index}].tls.caSecretName`, tls?.caSecretName),
      secret(`targets[${index}].tls.secretName`, tls?.secretName),
    ]),
    targets.map(({ credentials }, index) =>
      secret(`targets[${index}].credentials.secretName`, credentials?.secretName),
    ),
  ].flat(2);
}

/**
 * The hosts and Secrets of hooks and of the CDR receiver. Their hosts need consent, since pods send requests to them
 * from inside the cluster. The host of a database is in its Secret, and is not checked.
 */
function hookUses(spec: SipClusterSpec): Use[] {
  return servicesOf(spec).flatMap(({ caSecretName, path, secretName, url }) => [
    ...named(`${path}.url`, 'hooks', url && hostOf(url)),
    ...named(`${path}.secretName`, 'secrets', secretName),
    ...named(`${path}.caSecretName`, 'secrets', caSecretName),
  ]);
}

/** The hooks of a spec and its receiver of CDRs, each with its path. */
export function servicesOf({
  cdr,
  routes,
}: Pick<SipClusterSpec, 'cdr' | 'routes'>): (Partial<ClusterHookSettings> & { path: string })[] {
  return [
    ...routes.flatMap(({ hook }, index) => (hook ? [{ ...hook, path: `routes[${index}].hook` }] : [])),
    { ...cdr?.http, path: 'cdr.http' },
    { ...cdr?.postgres, path: 'cdr.postgres' },
  ];
}

function nameIn(reference: unknown): string | undefined {
  return isPlainObject(reference) ? String(reference['name']) : undefined;
}

const isConfined = (profile: unknown): boolean =>
  isPlainObject(profile) && ['RuntimeDefault', 'Localhost'].includes(String(profile['type']));

/** Fields of security contexts with the values that Pod Security restricted accepts. Any other field needs `privileged`. */
const HARMLESS: Readonly<Record<string, (value: unknown) => boolean>> = {
  allowPrivilegeEscalation: (value) => value === false,
  appArmorProfile: isConfined,
  capabilities: (value) => isPlainObject(value) && dropsAll(value['drop']),
  fsGroup: () => true,
  fsGroupChangePolicy: () => true,
  privileged: (value) => value === false,
  procMount: (value) => value === 'Default',
  readOnlyRootFilesystem: () => true,
  runAsGroup: () => true,
  runAsNonRoot: (value) => value === true,
  runAsUser: (value) => value !== 0,
  seccompProfile: isConfined,
  supplementalGroups: () => true,
};

/** Whether `capabilities.drop` drops all capabilities. Without a list, the operator's default does so. */
function dropsAll(drop: unknown): boolean {
  return drop === undefined || (Array.isArray(drop) && drop.includes('ALL'));
}

function securityUses(path: string, context: Readonly<Record<string, unknown>> = {}): Use[] {
  const { capabilities } = context;
  const added = isPlainObject(capabilities) ? (capabilities['add'] ?? []) : [];
  return [
    ...Object.entries(context).flatMap(([key, value]): Use[] =>
      Object.hasOwn(HARMLESS, key) && HARMLESS[key]?.(value) === true
        ? []
        : [{ path: `${path}.${key}`, needs: 'privileged' }],
    ),
    ...(Array.isArray(added) ? added : [added]).map((name, index): Use => ({
      path: `${path}.capabilities.add[${index}]`,
      needs: 'capabilities',
      name: String(name),
    })),
  ];
}

/** Annotations that turn AppArmor off, like `appArmorProfile`. */
function appArmorUses({ annotations }: PodTemplate): Use[] {
  return Object.keys(annotations)
    .filter((key) => key.startsWith('container.apparmor.security.beta.kubernetes.io/'))
    .map((key) => ({ path: `podTemplate.annotations.${key}`, needs: 'privileged' }));
}
