import { randomBytes, randomInt } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { registerProcessMetrics } from '../runtime/process-metrics.ts';
import { endServer, listenAt } from '../runtime/listen.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import { API_VERSION } from '../schema/resources/sip-cluster.ts';
import { KubeconfigError, type ApiAccess } from '../kube/credentials/access.ts';
import { findAccess } from '../kube/credentials/find-access.ts';
import { EventRecorder } from '../kube/event-recorder.ts';
import { LEADER_TIMES } from '../kube/leader-election.ts';
import { RestClient } from '../kube/rest-client.ts';
import type { StepOf } from '../reconcile/step.ts';
import { systemClock } from '../runtime/clock.ts';
import { newLogger, reportOutput, type Logger } from '../runtime/logger.ts';
import { untilShutdownSignal } from '../runtime/shutdown-signal.ts';
import { VERSION } from '../runtime/version.ts';
import { healthServer } from './health.ts';
import { OperatorMetrics } from './metrics.ts';
import { Operator } from './operator.ts';
import type { OperatorOptions } from './options.ts';

/** Reporting controller of Events. */
const CONTROLLER = 'rehome-operator';
const IDENTITY_BYTES = 4;
/** Upper limit of `randomInt`. */
const RANDOM_STEPS = 2 ** 48 - 1;
/** Number of requests that may time out before the Lease expires. */
const LEASE_ATTEMPTS = 3;
/**
 * How long the shutdown waits for work in progress. It is shorter than the pod's grace period, since a request without
 * an answer must not delay the shutdown.
 */
const STOP_TIMEOUT_MS = 10_000;

/** Runs `rehome operator`. Resolves after SIGTERM or SIGINT; rejects if it cannot run. */
export async function runOperator(options: OperatorOptions): Promise<void> {
  const access = operatorAccess(options);
  const shutdown = untilShutdownSignal();
  const identity = options.identity || `operator_${randomBytes(IDENTITY_BYTES).toString('hex')}`;
  const log = newLogger(options.logLevel, { operator: identity });
  keepRunning(log);
  const metrics = new OperatorMetrics();
  registerProcessMetrics(metrics.registry);
  reportOutput(log, metrics);
  const operator = newOperator(options, access, identity, { log, metrics });
  const health = healthServer(operator, metrics);
  await listenAt(health, options.http);
  log.info('started', { version: VERSION, node: process.version });
  const started = operator.start();
  await shutdown;
  log.info('shutting down');
  const stopped = operator.stop().then(() => started);
  await Promise.race([stopped, setTimeout(STOP_TIMEOUT_MS)]);
  await endServer(health);
  log.info('stopped');
}

function newOperator(
  options: OperatorOptions,
  access: ApiAccess,
  identity: string,
  { log, metrics }: { log: Logger; metrics: OperatorMetrics },
): Operator {
  const leaseNamespace = options.leaseNamespace || (access.namespace ?? 'default');
  const random = (): number => randomInt(RANDOM_STEPS) / RANDOM_STEPS;
  const api = new RestClient({ ...access, random });
  const requestTimeoutMs = Math.floor(LEADER_TIMES.renewDeadlineMs / LEASE_ATTEMPTS);
  const leaseApi = new RestClient({ ...access, random, requestTimeoutMs });
  const wallMs = Date.now;
  const recorder = new EventRecorder({
    api,
    clock: systemClock,
    wallMs,
    controller: CONTROLLER,
    instance: identity,
    onFailure: (error) => {
      log.info('writing an Event failed', { error: String(error) });
    },
    onDropped: () => {
      metrics.eventsDropped.inc();
    },
  });
  return new Operator({
    ...options,
    api,
    leaseApi,
    leaseNamespace,
    identity,
    event: ({ about, eventType, eventReason, note }, where) => {
      const happening = { type: eventType, reason: eventReason, action: eventReason, note };
      recorder.record(subjectOf(about, where), happening);
    },
    clock: systemClock,
    wallMs,
    random,
    log,
    metrics,
  });
}

function subjectOf({ kind, name, uid }: StepOf<'event'>['about'], namespace: string): KubeObject {
  return { apiVersion: kind === 'Pod' ? 'v1' : API_VERSION, kind, metadata: { name, namespace, uid } };
}

/** Logs errors that were not caught, and keeps managing the clusters. */
function keepRunning(log: Logger): void {
  process.on('uncaughtException', (error) => {
    log.error('uncaught error', { code: 'UNCAUGHT', error: String(error), stack: error.stack });
  });
}

/**
 * Access to the API server that the options name, or else to the one in a kubeconfig or ServiceAccount. Throws
 * KubeconfigError if there is none.
 */
function operatorAccess(options: OperatorOptions): ApiAccess {
  const { apiServer: server, tokenFile, caFile, kubeconfig, context } = options;
  if (server !== '')
    return {
      server,
      ...(tokenFile !== '' && { token: { file: tokenFile } }),
      ...(caFile !== '' && { ca: { file: caFile } }),
    };
  const named = { kubeconfig: kubeconfig || undefined, context: context || undefined };
  const found = findAccess(named);
  if (found !== undefined) return found;
  throw new KubeconfigError('no Kubernetes API found: there is neither a kubeconfig nor a ServiceAccount');
}
