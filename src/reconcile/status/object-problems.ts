import type { ConditionReason } from '../../schema/reports/problem-kinds.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { addressProblems } from '../network/advertised-addresses.ts';
import { credentialsDirectory, tlsDirectory } from '../config/config-map.ts';
import { obstructingObjects } from '../views/foreign-objects.ts';
import { KEY_RINGS, KEY_SECRET, keyEntry } from '../config/key-secret.ts';
import type { World } from '../views/world.ts';
import { targetProblems } from '../config/target-addresses.ts';
import { tlsSecrets } from '../pods/template-hash.ts';

/** A problem of an object that the cluster refers to, or that the operator creates for it. */
export interface ObjectProblem {
  reason: ConditionReason;
  message: string;
  /**
   * Set if the spec counts as applied in spite of the problem: the servers of targets and the addresses of pods come
   * and go.
   */
  isSpecInForce?: boolean;
}

/**
 * All problems of objects, in this order: refused number tables, missing references, names taken by others, objects
 * that Kubernetes rejected, and objects that another client keeps changing.
 */
export function objectProblems(world: World): ObjectProblem[] {
  const missing = [
    ...keyProblems(world),
    ...world.spec.targets.flatMap((target) => credentialProblems(target, world)),
    ...certificateProblems(world),
    ...serviceSecretProblems(world),
  ];
  const awaited = [...targetProblems(world), ...addressProblems(world)];
  const taken = obstructingObjects(world).map(
    ({ kind, name }) => `${kind} ${name} exists, but does not belong to this cluster`,
  );
  const rejected = (world.observed.rejectedObjects ?? []).map(
    ({ name, why }) => `Kubernetes rejected ${name}: ${why}`,
  );
  const contested = (world.observed.contestedObjects ?? []).map(
    (name) => `another client keeps changing ${name}`,
  );
  const withReason = (reason: ConditionReason, messages: readonly string[]): ObjectProblem[] =>
    messages.map((message) => ({ reason, message }));
  return [
    ...withReason('NumberTableRefused', tableProblems(world)),
    ...withReason('ReferencesMissing', missing),
    ...withReason('ReferencesMissing', awaited).map((problem) => ({ ...problem, isSpecInForce: true })),
    ...withReason('NameTaken', taken),
    ...withReason('ObjectRejected', rejected),
    ...withReason('ObjectContested', contested),
  ];
}

/** The problems of Secrets whose keys are missing or invalid, so that pods do not get them. */
function keyProblems({ cluster, observed, spec }: World): string[] {
  const { keys = {}, siteKeyProblems = [] } = observed.cluster;
  if (spec.sites !== undefined) return [...siteKeyProblems];
  return KEY_RINGS.filter((ring) => keys[ring]?.length === 0).map(
    (ring) => `Secret ${KEY_SECRET} has no valid keys under ${keyEntry(cluster, ring)}`,
  );
}

/**
 * The pods whose reports tell which Secrets are missing: only pods with the current template mount them. The operator
 * cannot read the user's Secrets itself.
 */
function mountingPods({ pods, outdated }: World): World['pods'] {
  return pods.filter((pod) => pod.reachable && !outdated.has(pod));
}

function certificateProblems(world: World): string[] {
  const missing = new Set(mountingPods(world).flatMap(({ report }) => report?.missingCertificates ?? []));
  const causes = mountingPods(world).flatMap(({ report }) => report?.certificateProblems ?? []);
  return tlsSecrets(world.spec)
    .filter((secretName) => missing.has(tlsDirectory(secretName)))
    .map((secretName) => {
      const { why } = causes.find(({ directory }) => directory === tlsDirectory(secretName)) ?? {};
      return withCause(`Secret ${secretName} does not exist, or has no valid certificate`, why);
    });
}

/** The problems with the Secrets of accounts, of hooks and of the CDR receiver. */
function serviceSecretProblems(world: World): string[] {
  const { cdr, listeners, routes } = world.spec;
  const unusable = mountingPods(world)
    .flatMap(({ report }) => report?.status.problems ?? [])
    .filter(({ kind }) => kind === 'FileUnusable');
  const problemOf = (name: string | undefined, directoryOf: (name: string) => string): string[] => {
    const found = name && unusable.find(({ subject }) => `${subject}/`.startsWith(`${directoryOf(name)}/`));
    return found ? [`Secret ${name} does not exist, or cannot be used: ${found.what}`] : [];
  };
  const services = [...routes.map(({ hook }) => hook), cdr?.http, cdr?.postgres].filter(
    (each) => each !== undefined,
  );
  const found = services.flatMap(({ caSecretName, secretName }) => [
    ...problemOf(secretName, credentialsDirectory),
    ...problemOf(caSecretName, tlsDirectory),
  ]);
  const ofAccounts = listeners.flatMap(({ accounts }) =>
    problemOf(accounts?.secretName, credentialsDirectory),
  );
  return [...new Set([...ofAccounts, ...found])];
}

/** Appends the cause to a problem, if there is one. */
function withCause(problem: string, why: string | undefined): string {
  return why === undefined ? problem : `${problem}: ${why}`;
}

function credentialProblems(
  { name, credentials }: SipClusterSpec['targets'][number],
  world: World,
): string[] {
  if (credentials === undefined) return [];
  const reported = mountingPods(world).flatMap(({ report }) => report?.missingCredentials ?? []);
  const missing = new Set(reported.flatMap(({ target, files }) => (target === name ? files : [])));
  if (missing.size === 0) return [];
  const what = `Secret ${credentials.secretName} with the credentials of target ${name}`;
  const { why } = reported.find(({ target }) => target === name) ?? {};
  return [withCause(`${what} does not exist, or has no ${[...missing].join(' and no ')}`, why)];
}

/** Why the operator refuses the newest content of number tables, or else why pods have not taken it. */
function tableProblems({ observed, pods }: World): string[] {
  // Pods that lack a mount are ignored: a table may name a target that only the pods with that target's Secret have.
  const statuses = pods
    .filter((pod) => pod.reachable && pod.report?.missingMounts === undefined)
    .flatMap(({ report }) => report?.status.numberTables ?? []);
  return (observed.numberTables ?? []).flatMap(({ digest, problem, source }) => {
    const behind = statuses.filter((each) => each.source === source && each.digest !== digest);
    return problem ?? [...new Set(behind.flatMap((each) => each.problem ?? []))];
  });
}
