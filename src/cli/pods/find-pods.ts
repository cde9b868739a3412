import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PODS } from '../../kube/kinds.ts';
import { containerPort } from '../../kube/objects.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { LABELS } from '../../schema/resources/annotations.ts';
import { HTTP_PORT, PORT_NAMES } from '../../schema/resources/pod-ports.ts';
import { askPod, memberAt, podAt, sourceOf, type DirectPod, type PodSource } from './ask-pods.ts';
import { operatorProblems } from '../status/cluster-problems.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext, Session } from '../console-context.ts';
import { explainRefusal } from './missing-role.ts';

/** Where the unit for systemd expects the config. */
export const LOCAL_CONFIG = '/etc/rehome/config.yaml';
const KUBERNETES_OPTIONS = ['namespace', 'all-namespaces', 'context', 'kubeconfig'];
/** How long the search for further pods waits for the other named ones, once one has answered. */
const PATIENCE_MS = 300;
/** How often a command that keeps running asks the pods for their members. */
const MEMBERS_EVERY_MS = 3000;

/** Which pods a command looks for, besides those that it is given. A witness has no calls, so most commands leave it out. */
export type PodScope = 'proxies' | 'all';

/** Where a command learns about a cluster. */
export interface ClusterSource {
  /** Rejects with KubeError and MissingRoleError. */
  readonly pods: () => Promise<PodSource[]>;
  /** What only its operator knows to be wrong. */
  readonly problems: () => Promise<ClusterProblem[]>;
}

/**
 * The cluster that a command line asks for: the one to which its direct pods belong, or else one SipCluster or all of
 * them. Rejects with UsageError and KubeconfigError.
 */
export async function clusterSource(
  line: CommandLine,
  context: ConsoleContext,
  scope: PodScope = 'proxies',
): Promise<ClusterSource> {
  const [cluster] = line.operands;
  const pods = await directPods(line, cluster, scope);
  if (pods.length > 0) return { pods: withOtherMembers(pods, scope), problems: () => Promise.resolve([]) };
  const session = await context.connect(line);
  const namespace =
    line.offers('all-namespaces') && line.has('all-namespaces') ? undefined : session.namespace;
  return {
    pods: () => proxiesIn(session, namespace, cluster),
    problems: () => operatorProblems(session, namespace, cluster),
  };
}

/** Returns a function that finds the proxies of the cluster that a command line asks for. */
export async function podFinder(line: CommandLine, context: ConsoleContext): Promise<ClusterSource['pods']> {
  return (await clusterSource(line, context)).pods;
}

/** The pods that options, the environment or the config of this machine name; none if the command is for Kubernetes. Rejects with UsageError. */
export async function directPods(
  line: CommandLine,
  sipCluster?: string,
  scope: PodScope = 'proxies',
): Promise<DirectPod[]> {
  const { KUBECONFIG, REHOME_TOKEN = '', REHOME_URL = '' } = process.env;
  const token = REHOME_TOKEN || null;
  const ofConfig = async (file: string): Promise<DirectPod[]> =>
    (await import('./local-pods.ts')).podsOfConfig(file, token).filter(isIn(scope));
  const atUrls = async (list: string): Promise<DirectPod[]> => {
    const pods = podsAt(list, token);
    const file = line.has('config') ? line.text('config') : LOCAL_CONFIG;
    return token === null && existsSync(file)
      ? (await import('./local-pods.ts')).withTokenOf(file, pods)
      : pods;
  };
  if (line.has('url')) return atUrls(line.texts('url').join());
  if (line.has('config')) return ofConfig(line.text('config'));
  if (sipCluster !== undefined || KUBERNETES_OPTIONS.some((name) => line.offers(name) && line.has(name)))
    return [];
  if (REHOME_URL !== '') return atUrls(REHOME_URL);
  return isProxyMachine(KUBECONFIG) ? ofConfig(LOCAL_CONFIG) : [];
}

function isIn(scope: PodScope): (pod: PodSource) => boolean {
  return ({ isWitness }) => scope === 'all' || isWitness !== true;
}

function isProxyMachine(kubeconfig = ''): boolean {
  return kubeconfig === '' && existsSync(LOCAL_CONFIG) && !existsSync(join(homedir(), '.kube', 'config'));
}

function podsAt(list: string, token: string | null): DirectPod[] {
  const urls = list.split(',').filter((url) => url !== '');
  // An unset variable in a script must not send the command to a cluster of Kubernetes.
  if (urls.length === 0) throw new UsageError('--url is empty');
  return urls.map((url) => podAt(url, token));
}

/**
 * Returns a function that finds the named pods and the other members of their cluster. It remembers the members, so
 * they are still found after the named pods have died, and it follows their changes in the background.
 */
export function withOtherMembers(
  named: readonly DirectPod[],
  scope: PodScope = 'proxies',
): () => Promise<DirectPod[]> {
  const known = new Map<DirectPod, PodDetails>();
  const questions = new Map<DirectPod, Promise<void>>();
  let latest: Statuses = known;
  let followAtMs = performance.now() + MEMBERS_EVERY_MS;
  const learn = async (pod: DirectPod): Promise<void> => {
    known.set(pod, await statusWithMembers(pod).finally(() => questions.delete(pod)));
  };
  const follow = async (pods: readonly DirectPod[]): Promise<void> => {
    followAtMs = Infinity;
    const answers = new Map<DirectPod, PodDetails>();
    await Promise.allSettled(pods.map(async (pod) => answers.set(pod, await statusWithMembers(pod))));
    if (answers.size > 0) latest = answers;
    followAtMs = performance.now() + MEMBERS_EVERY_MS;
  };
  return async () => {
    for (const pod of named) if (!known.has(pod) && !questions.has(pod)) questions.set(pod, learn(pod));
    const patience = Promise.any(questions.values()).then(
      () => sleep(PATIENCE_MS),
      () => undefined,
    );
    if (known.size === 0) await Promise.race([Promise.allSettled(questions.values()), patience]);
    const peers = otherMembersIn(latest, known).filter(isIn(scope));
    const unknown = named.filter((pod) => !known.has(pod));
    const further = peers.filter(({ url }) => !unknown.some((pod) => pod.url.host === url.host));
    // A named pod that has not answered may be one of the peers, at another address.
    const mayAllBeNamed = unknown.length >= peers.filter(isIn('proxies')).length;
    const pods = mayAllBeNamed && unknown.length > 0 ? [...named] : [...named, ...further];
    if (performance.now() >= followAtMs) void follow(pods);
    return pods;
  };
}

type Statuses = ReadonlyMap<DirectPod, PodDetails>;

async function statusWithMembers(pod: DirectPod): Promise<PodDetails> {
  const status = await askPod<PodDetails>(pod, '/debug/status');
  if (!Array.isArray(status.members)) throw new Error('the answer is not the status of a pod');
  return status;
}

/** The pods that have sent these statuses and the members that they list, without the named pods, sorted by name. */
function otherMembersIn(statuses: Statuses, named: Statuses): DirectPod[] {
  const peers = new Map([...statuses].map(([via, { cluster, pod }]) => [`${cluster} ${pod}`, via]));
  for (const [via, { cluster, httpAddresses, members }] of statuses)
    for (const { pod, role } of members) {
      const key = `${cluster} ${pod}`;
      // The witness of an operator has no status.
      if (httpAddresses?.[pod] !== undefined || (role === 'proxy' && !peers.has(key)))
        peers.set(key, { ...memberAt(pod, httpAddresses?.[pod], via), isWitness: role === 'witness' });
    }
  for (const { cluster, pod } of named.values()) peers.delete(`${cluster} ${pod}`);
  return [...peers.values()].sort((one, other) =>
    one.name.localeCompare(other.name, 'en', { numeric: true }),
  );
}

/** The name of a pod that has not answered, if the others tell it; or else its address. */
export function nameOfSource({ member, name, url }: PodSource, others: readonly PodDetails[]): string {
  const known = others.flatMap(({ httpAddresses = {} }) => Object.entries(httpAddresses));
  const pod = member ?? known.find(([, address]) => address === url?.host)?.[0];
  return pod === undefined ? name : podNameOf(pod);
}

/** The proxies of a SipCluster, or of all of them. */
export async function proxiesIn(
  { api, readPod }: Session,
  namespace: string | undefined,
  cluster: string | undefined,
): Promise<PodSource[]> {
  const { items } = await api.list(PODS, namespace === undefined ? {} : { namespace }).catch(explainRefusal);
  const proxies = items.filter(({ metadata, status }) => {
    const owner = metadata.labels?.[LABELS.cluster.key];
    return owner !== undefined && owner === (cluster ?? owner) && status?.podIP !== undefined;
  });
  return proxies
    .toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }))
    .map((pod) => {
      const ref = { namespace: pod.metadata.namespace ?? '', name: pod.metadata.name };
      const port = containerPort(pod, PORT_NAMES.http, HTTP_PORT);
      const token = pod.metadata.uid ?? '';
      return sourceOf(ref.name, token, (path, patience) =>
        readPod(ref, port, path, patience?.signal).catch(explainRefusal),
      );
    });
}
