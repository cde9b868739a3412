import { join } from 'node:path';
import { configWarnings } from '../compat/stored/warnings.ts';
import { MeshNode } from '../mesh/node/mesh-node.ts';
import { serverSettings } from '../mesh/node/tls-settings.ts';
import { VoterFile } from '../mesh/node/voter-file.ts';
import { systemClock } from '../runtime/clock.ts';
import { newLogger, type Logger } from '../runtime/logger.ts';
import { untilShutdownSignal } from '../runtime/shutdown-signal.ts';
import { VERSION } from '../runtime/version.ts';
import type { ProxyConfig } from '../schema/proxy-config.ts';
import { AdminServer } from './admin/admin-server.ts';
import { PodReports, Readiness } from './admin/pod-reports.ts';
import { PodKeys } from './base/keys.ts';
import { LimitReports } from './base/limit-reports.ts';
import { ProxyMetrics } from './base/metrics.ts';
import { newRuntime, reportFailure, type Runtime } from './base/runtime.ts';
import { MeshView } from './cluster/mesh-view.ts';
import { Control, type ControlledPod } from './control/control.ts';
import { ReportFeed } from './control/control-reports.ts';
import { SavedState, withState } from './control/desired-state.ts';
import { RelayClient } from './media/relay-client.ts';
import { Pod } from './pod.ts';
import type { Rehoming } from './rehoming/rehoming.ts';
import { MeshEvents } from './takeover/mesh-events.ts';
import { TargetHosts } from './transport/dns/target-hosts.ts';
import { ListenerTls } from './transport/listener-tls.ts';
import { AddressAssignment } from './transport/listeners.ts';
import { TargetTls } from './transport/target-tls.ts';
import { DEFAULT_TCP_LIMITS, type TransportEvents } from './transport/tcp-listener.ts';
import { Transports, type BoundListener } from './transport/transports.ts';
import { SimulatedPod } from './warm-up/simulated-pod.ts';
import { newSpecimens } from './warm-up/specimens.ts';
import { WarmUp } from './warm-up/warm-up.ts';

const VOTER_FILE = 'voter';
const STATE_FILE = 'state';
const US_PER_MS = 1000;

/** Exit code of a proxy that its cluster has given up. */
const EXIT_REMOVED = 3;

/** Runs a proxy until SIGTERM or SIGINT, or until its cluster gives it up, then drains and stops it. Returns the exit code. */
export async function runProxy(written: ProxyConfig): Promise<number> {
  const log = newLogger(written.log.level, { cluster: written.cluster, pod: written.pod });
  const runtime = newRuntime(log, new ProxyMetrics());
  keepRunning(runtime);
  const saved = new SavedState(new VoterFile(join(written.dataDir, STATE_FILE)), log);
  const state = written.managed ? await saved.read() : undefined;
  const config = withState(written, state);
  for (const warning of configWarnings(config)) log.warn(warning, { code: 'CONFIG_WARNING' });
  const keys = new PodKeys(config, log, runtime.metrics);
  const events = new MeshEvents(runtime);
  const node = await openMesh(config, runtime, keys, events);
  const mesh = new MeshView(config.pod, node);
  const stop = untilStop(mesh, log);
  const feed = new ReportFeed(runtime.wheel, node.bootId);
  const targetHosts = new TargetHosts(runtime);
  const targetTls = new TargetTls(runtime, targetHosts);
  await targetTls.replace(config.targets);
  const transports = newTransports(config, runtime, targetTls);
  const relayClient = new RelayClient(runtime);
  const base = { config, mesh, relayClient, runtime, targetHosts, tokens: keys.tokens, transports };
  const pod = new Pod({ ...base, touchReport: feed.touch });
  events.connect(pod.receivers);
  const { listeners } = pod.transport;
  const addresses = new AddressAssignment(config.listeners, state?.addresses ?? {}, listeners, log);
  const readiness = new Readiness(config.role, { addresses, transports });
  const observed = { ...base, ...partsOf(pod), addresses, feed, keys, node, readiness, saved, targetTls };
  const reports = new PodReports(runtime, observed);
  const admin = new AdminServer(reports, log, config.http.token);
  const control = newControl(config, runtime, { ...observed, reports });

  await admin.start(config.http.bind);
  const isOpen = addresses.missing.length === 0;
  if (isOpen) await pod.start();
  await node.start();
  if (config.control) await control?.start(config.control.bind);
  keys.follow(feed.touch);
  await Promise.race([stop, addresses.complete]);
  if (!isOpen && addresses.missing.length === 0) await pod.start();
  log.info('started', { version: VERSION, node: process.version, boot: node.bootId });
  const warmUp = newWarmUp(runtime, { mesh, node, rehoming: pod.calls.rehoming });
  warmUp.start();
  await stop;
  warmUp.stop();

  log.info('shutting down');
  readiness.isDraining = true;
  feed.touch();
  await pod.newDrain(() => control?.plannedMoves ?? []).run();
  keys.stop();
  await control?.stop();
  await saved.close();
  await pod.stop();
  await node.stop();
  await admin.stop();
  log.info('stopped');
  return mesh.isRemoved ? EXIT_REMOVED : 0;
}

/** Resolves when the process is to end. */
async function untilStop({ removed }: MeshView, log: Logger): Promise<void> {
  const isRemoved = await Promise.race([untilShutdownSignal(), removed.then(() => true)]);
  if (isRemoved !== true) return;
  log.error('removed from the cluster; relaying late messages before exit', {
    code: 'POD_REMOVED',
    exitCode: EXIT_REMOVED,
  });
}

function newWarmUp(runtime: Runtime, parts: { mesh: MeshView; node: MeshNode; rehoming: Rehoming }): WarmUp {
  let silent: Runtime | undefined;
  const silentRuntime = (): Runtime =>
    (silent ??= newRuntime(newLogger('silent', {}), new ProxyMetrics(), () => undefined));
  return new WarmUp(runtime, {
    ...parts,
    cpuMs,
    newSimulatedPod: () => new SimulatedPod(silentRuntime(), parts.rehoming.policy),
    newSpecimens: () => newSpecimens(silentRuntime(), parts.rehoming.policy),
  });
}

function cpuMs(): number {
  const { system, user } = process.cpuUsage();
  return (system + user) / US_PER_MS;
}

function newTransports(
  { limits, listeners, sip }: ProxyConfig,
  runtime: Runtime,
  targetTls: TargetTls,
): Transports {
  const bindings = listeners.map(({ tls, ...listener }): BoundListener => ({
    ...listener,
    tls: tls && new ListenerTls(tls, runtime),
    targetTls,
  }));
  const limitReports = new LimitReports(runtime);
  const events: TransportEvents = {
    drop: (reason) => {
      limitReports.drop(reason);
    },
    limit: (reason, address) => {
      limitReports.add(reason, address);
    },
    refused: (reason, address, error) => {
      limitReports.refuse(reason, address, error);
    },
    unconnected: (address, error) => {
      limitReports.unconnected(address, error);
    },
  };
  const { connections, connectionsPerSource } = limits;
  const tcpLimits = { ...DEFAULT_TCP_LIMITS, connections, connectionsPerSource };
  return new Transports(bindings, events, tcpLimits, sip.batchDelayMs);
}

function openMesh(
  config: ProxyConfig,
  { log, metrics, random }: Runtime,
  keys: PodKeys,
  events: MeshEvents,
): Promise<MeshNode> {
  return MeshNode.open({
    config,
    log,
    metrics,
    clock: systemClock,
    keys: keys.mesh,
    store: new VoterFile(join(config.dataDir, VOTER_FILE)),
    random: () => random.next(),
    source: events,
    onEffect: events.dispatch,
  });
}

/** The parts of a pod that its reports read and an operator configures. */
function partsOf({
  transport: { listeners, transactions },
  calls: { credentials, rehoming, relays, table: calls },
  routing: { held, placement, routes, shards, sources, limitedCalls, targetRegistrations, targets },
  handover: { handovers, history, requestedMoves },
}: Pod): PodParts {
  return {
    calls,
    credentials,
    handovers,
    held,
    history,
    listeners,
    placement,
    rehoming,
    relays,
    requestedMoves,
    routes,
    shards,
    sources,
    limitedCalls,
    targetRegistrations,
    targets,
    transactions,
  };
}

type PodParts = Pick<Pod['transport'], 'listeners' | 'transactions'> &
  Pick<Pod['calls'], 'credentials' | 'rehoming' | 'relays'> & {
    calls: Pod['calls']['table'];
  } & Pick<
    Pod['routing'],
    | 'held'
    | 'placement'
    | 'routes'
    | 'shards'
    | 'sources'
    | 'limitedCalls'
    | 'targetRegistrations'
    | 'targets'
  > &
  Pick<Pod['handover'], 'handovers' | 'history' | 'requestedMoves'>;

/** Undefined if the config has no control API. */
function newControl(config: ProxyConfig, runtime: Runtime, pod: ControlledPod): Control | undefined {
  return config.control && new Control(runtime, pod, serverSettings(pod.keys.mesh));
}

/** Promise 7: an error that nobody caught must not end the calls of this process. */
function keepRunning(runtime: Runtime): void {
  process.on('uncaughtException', (error) => {
    reportFailure(runtime, 'UNCAUGHT', error);
  });
}
