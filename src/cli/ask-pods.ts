import { LABELS } from '../schema/resources/annotations.ts';
import { HTTP_PORT, PORT_NAMES } from '../schema/resources/pod-ports.ts';
import { readOfAnyRelease, upgradedReport } from '../compat/reports.ts';
import { KubeError } from '../kube/api.ts';
import { PODS } from '../kube/kinds.ts';
import { containerPort } from '../kube/objects.ts';
import { UsageError } from '../runtime/usage-error.ts';
import type { CommandLine } from './command-line.ts';
import type { ConsoleContext, Session } from './console-context.ts';
import { explainRefusal, MissingRoleError } from './missing-role.ts';
import { printable } from '../common/printable.ts';

const ANSWER_WITHIN_MS = 5_000;

/** A pod that can be asked for its pages. */
export interface PodSource {
  name: string;
  readonly read: (path: string) => Promise<string>;
}

/** A pod that is reached without Kubernetes. */
export interface DirectPod extends PodSource {
  readonly put: (path: string, body: string) => Promise<string>;
}

/** A pod has answered with an error. */
export class PageError extends Error {
  readonly status: number;
  readonly body: string;

  constructor(status: number, body: string) {
    super(`HTTP ${status} ${body}`);
    this.status = status;
    this.body = body;
  }
}

/** What pods answered. */
export interface Answers<T> {
  reports: T[];
  /** One line for each pod that did not answer, and for each namespace whose pods may not be asked. */
  failures: string[];
}

/**
 * Finds the pods that a command line asks for: those at its `--url`s, else the proxies of a SipCluster or of all of them. Rejects
 * with UsageError and KubeconfigError; the finder rejects with KubeError and MissingRoleError.
 */
export async function podFinder(
  line: CommandLine,
  context: ConsoleContext,
): Promise<() => Promise<PodSource[]>> {
  const pods = directPods(line);
  if (pods.length > 0) return () => Promise.resolve(pods);
  const session = await context.connect(line);
  const isEverywhere = line.offers('all-namespaces') && line.has('all-namespaces');
  const namespace = isEverywhere ? undefined : session.namespace;
  return () => proxiesIn(session, namespace, line.operands[0]);
}

/** The pods at the `--url`s of a command line. Throws UsageError. */
export function directPods(line: CommandLine): DirectPod[] {
  const urls = line.texts('url').flatMap((each) => each.split(',').filter((url) => url !== ''));
  // An unset variable in a script must not send the command to a cluster of Kubernetes.
  if (line.has('url') && urls.length === 0) throw new UsageError('--url is empty');
  return urls.map(podAt);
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
      return sourceOf(ref.name, token, (path) => readPod(ref, port, path).catch(explainRefusal));
    });
}

/** Asks all pods for a page at once; the reports are in the order of the pods. Rejects with MissingRoleError if none may be asked. */
export async function askPods<T>(pods: readonly PodSource[], page: string): Promise<Answers<T>> {
  const results = await Promise.allSettled(
    pods.map(async ({ read }) => upgradedReport(parsed(await read(page))) as T),
  );
  const refusals = results.flatMap((result) =>
    result.status === 'rejected' && result.reason instanceof MissingRoleError ? [result.reason] : [],
  );
  if (refusals[0] && refusals.length === pods.length) throw refusals[0];
  const answers: Answers<T> = { reports: [], failures: [...new Set(refusals.map(({ message }) => message))] };
  for (const [index, result] of results.entries()) {
    if (result.status === 'fulfilled') answers.reports.push(result.value);
    else if (!(result.reason instanceof MissingRoleError))
      answers.failures.push(`${pods[index]?.name ?? ''}: ${printable(reasonOf(result.reason as Error))}`);
  }
  return answers;
}

/** Adds the access token to the query of a path. */
function withToken(path: string, token: string | null): string {
  if (token === null) return path;
  const query = new URLSearchParams({ token }).toString();
  return `${path}${path.includes('?') ? '&' : '?'}${query}`;
}

/** The scheme may be left out, and then the port, too. */
function podAt(base: string): DirectPod {
  const hasScheme = base.includes('://');
  const url = URL.parse(hasScheme ? base : `http://${base}`);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(`not a URL: ${base}; write it as HOST:PORT or http://HOST:PORT`);
  if (!hasScheme && !/:\d+(?:[/?]|$)/.test(base)) url.port = String(HTTP_PORT);
  const token = url.searchParams.get('token');
  const request = async (path: string, init?: RequestInit): Promise<string> => {
    const response = await fetch(new URL(path, url), {
      ...init,
      signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    });
    const body = await response.text();
    if (!response.ok) throw new PageError(response.status, body.trim());
    return body;
  };
  return {
    // The token must not show in messages.
    ...sourceOf(base.replace(/\?.*/s, ''), token, request),
    put: (path, body) => request(withToken(path, token), { method: 'PUT', body, redirect: 'error' }),
  };
}

function sourceOf(name: string, token: string | null, read: PodSource['read']): PodSource {
  return { name, read: (path) => readOfAnyRelease(read, withToken(path, token)) };
}

function parsed(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    throw new Error('the answer is not JSON');
  }
}

/** Why a pod did not answer. */
export function reasonOf(error: Error): string {
  if (error instanceof KubeError) return error.message;
  if (error.name === 'TimeoutError') return `no answer within ${ANSWER_WITHIN_MS / 1000} s`;
  if (error.name !== 'TypeError') return error.message;
  // fetch() says only that it failed; why is in the cause.
  return (error.cause as Error | undefined)?.message ?? error.message;
}
