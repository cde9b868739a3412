// The process of a proxy: builds the pod with its real sockets, mesh and files, starts them in order, and drains and
// stops them at the end.

import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { registerProcessMetrics } from '../runtime/process-metrics.ts';
import { maskSecrets } from '../dialog/privacy/mask-secrets.ts';
import { AtomicFile } from '../mesh/node/atomic-file.ts';
import { CallFile } from '../mesh/node/call-file.ts';
import { TUNED_SECTIONS } from '../mesh/node/mesh-config.ts';
import { MeshNode } from '../mesh/node/mesh-node.ts';
import type { CheckedStore } from '../mesh/node/voter-check.ts';
import { sharedClock, systemClock } from '../runtime/clock.ts';
import { Descriptors } from '../runtime/descriptors.ts';
import { FollowedFile, type ReadFile } from '../runtime/followed-file.ts';
import { CompilerPause } from '../runtime/compiler-pause.ts';
import { HeapGrowth } from '../runtime/heap-growth.ts';
import { newLogger, reportOutput, type Logger } from '../runtime/logger.ts';
import { MemoryBudget } from '../runtime/memory-budget.ts';
import { MEMORY_BYTES, MEMORY_SHARES, PROCESS_MEMORY } from '../runtime/memory-shares.ts';
import { isShutdownSignalled, untilShutdownSignal } from '../runtime/shutdown-signal.ts';
import { START_AGAIN } from '../runtime/start-again.ts';
import { VERSION } from '../runtime/version.ts';
import type { ControlState } from '../schema/reports/control.ts';
import { followsLists, type ProxyConfig } from '../schema/config/proxy-config.ts';
import { AccountFiles } from './b2bua/registrar/account-files.ts';
import { Restart } from './admin/restart.ts';
import { buildAdmin, type AdminServices } from './admin/services.ts';
import { newVoterStore } from './admin/voter-store.ts';
import { warningsAbout } from './base/config-warnings/config-warnings.ts';
import { PodKeys } from './base/keys.ts';
import { ProxyMetrics } from './base/metrics.ts';
import { newRuntime, reportFailure, writeToOutput, type Runtime } from './base/runtime.ts';
import { CDR_PREFIX, rankOnDisk } from './cdr/cdr-record.ts';
import { HistoryFiles } from './cdr/history-files.ts';
import { HttpReceiver } from './cdr/http-receiver.ts';
import { PostgresReceiver } from './cdr/postgres-receiver.ts';
import { HepExport } from './admin/trace/hep-export.ts';
import { MeshView } from './cluster/mesh-view.ts';
import { ConfigReload, type ConfigFile } from './admin/control/config-reload.ts';
import type { Control } from './admin/control/control.ts';
import { ReportFeed } from './admin/control/control-reports.ts';
import { withState } from './admin/control/desired-state.ts';
import { buildControl } from './admin/control/services.ts';
import { ListedShards } from './admin/control/listed-shards.ts';
import { mountedConfig } from './admin/control/mounted-state.ts';
import { Mounts } from './admin/control/mounts.ts';
import { SavedState } from './admin/control/saved-state.ts';
import { RelayClient } from './media/relay-client.ts';
import { openNumbers, type NumbersServices } from './routing/numbers/services.ts';
import { newPod, type Pod } from './pod.ts';
import type { Finding } from './admin/problems/problem-list.ts';
import { buildProblems, type ProblemServices } from './admin/problems/services.ts';
import { OPERATOR_SILENT, configProblems } from './admin/problems/setting-problems.ts';
import { TargetHosts } from './transport/dns/target-hosts.ts';
import { WatchedNames } from './transport/dns/watched-names.ts';
import { AddressAssignment } from './transport/listeners.ts';
import { followNetworkSettings, newTransports, type PodNetwork } from './transport/pod-network.ts';
import { reportReceiveBuffers } from './transport/receive-buffers.ts';
import { TargetTls } from './transport/target-tls.ts';
import type { Transports } from './transport/transports.ts';
import { buildWarmUp } from './warm-up/services.ts';

const VOTER_FILE = 'voter';
const LISTS_FILE = 'lists';
const STATE_FILE = 'state';
const ORDERS_FILE = 'orders';
const CALL_FILE = 'calls';
/**
 * The largest call file: half of the memory. That is room for this pod's records, its copies of other pods' records,
 * and their outdated versions.
 */
const MAX_CALL_FILE_BYTES = MEMORY_BYTES / 2;

/** How often a pod that stops tells the witnesses so, in ms. */
const ANNOUNCE_MS = 1_000;

/** How long a pod whose drain has ended calls stays, so that the operator reads their number and writes an Event, in ms. */
const LAST_REPORT_MS = 3_000;
/** A takeover of at least this many records prepares V8 for a burst, since the pod probably gets thousands in all. */
const MANY_RECORDS = 200;
/** Exit code of a proxy that its cluster has given up. */
const EXIT_REMOVED = 3;

/** What a proxy starts and stops. */
interface ProxyProcess {
  readonly accountFiles: AccountFiles;
  readonly admin: AdminServices;
  readonly assignment: AddressAssignment;
  readonly configWatch: FollowedFile;
  readonly control: Control | undefined;
  readonly feed: ReportFeed;
  readonly hep: HepExport;
  readonly history: HistoryFiles;
  readonly keys: PodKeys;
  readonly node: MeshNode;
  readonly numbers: NumbersServices;
  readonly pod: Pod;
  readonly problems: ProblemServices;
  readonly restart: Restart;
  readonly saved: SavedState;
  readonly transports: Transports;
  readonly voterFile: CheckedStore;
}

/** Runs a proxy until SIGTERM or SIGINT, or until its cluster gives it up, then drains and stops it. Returns the exit code. */
export async function runProxy(written: ProxyConfig, file: ConfigFile): Promise<number> {
  const log = newLogger(written.log.level, { cluster: written.cluster, pod: written.pod }, maskSecrets);
  const runtime = newRuntime(log, new ProxyMetrics(), (cdr) => {
    writeToOutput(cdr);
    built.hep.sendCdr(cdr);
  });
  keepRunning(runtime);
  registerProcessMetrics(runtime.metrics.registry);
  reportOutput(log, runtime.metrics);
  const built = await build(written, file, runtime);
  const { admin, assignment, control, feed, keys, node, pod, transports, voterFile } = built;
  const { config, mesh } = pod;
  const stop = Promise.race([untilStop(mesh, log), built.restart.requested]);

  built.history.start();
  await startSteering(built);
  await admin.server.start(config.http.bind);
  const isOpen = assignment.missing.length === 0;
  if (isOpen) await pod.start();
  await node.start();
  voterFile.start(pod.unwritable.announce.bind(pod.unwritable));
  if (config.control) await control?.start(config.control.bind);
  keys.follow(feed.touch);
  built.problems.startLooking();
  await Promise.race([stop, assignment.complete]);
  if (!isOpen && assignment.missing.length === 0) await pod.start();
  if (!config.managed) void built.configWatch.start(file.firstState);
  log.info('started', { version: VERSION, node: process.version, boot: node.bootId });
  reportReceiveBuffers(runtime, { mesh: node.receiveBuffer, sip: transports.receiveBuffer });
  const warmUp = buildWarmUp(pod, node);
  warmUp.start();

  await stop;
  warmUp.stop();

  log.info('shutting down');
  await drainAndStop(built);
  log.info('stopped');
  if (mesh.isRemoved) return EXIT_REMOVED;
  // A signal during the drain overrules the restart.
  return built.restart.isRequested && !isShutdownSignalled() ? START_AGAIN : 0;
}

async function startSteering({ admin, control, pod }: ProxyProcess): Promise<void> {
  const { config } = pod;
  const { readiness, reports } = admin;
  if (config.role === 'witness') return;
  const store = new AtomicFile(join(config.dataDir, ORDERS_FILE));
  await pod.startSteering({ readiness, reports, store, isPaused: () => control?.isPaused === true });
}

async function drainAndStop(built: ProxyProcess): Promise<void> {
  const { admin, configWatch, control, feed, hep, keys, node, numbers, pod, saved, voterFile } = built;
  admin.readiness.isDraining = true;
  pod.drainWaits.stop();
  feed.touch();
  const announcingToWitnesses = setInterval(() => {
    announceToWitnesses(built);
  }, ANNOUNCE_MS);
  announceToWitnesses(built);
  await pod.leave(control && (() => control.plannedMoves));
  pod.leaving.announce(false);
  if (control && pod.lastCalls.ended > 0) {
    built.problems.problems.look();
    feed.touch();
    await sleep(LAST_REPORT_MS);
  }
  configWatch.stop();
  keys.stop();
  await control?.stop();
  await saved.close();
  await numbers.stop();
  await built.accountFiles.follow([]);
  await pod.stop();
  await pod.cdrQueue.delivery.stop();
  pod.cdrQueue.share();
  await pod.historyHandover.run();
  await built.history.stop();
  await hep.stop();
  voterFile.stop();
  clearInterval(announcingToWitnesses);
  const lastCdrs = pod.lastCdrs.find(node.copies(CDR_PREFIX));
  await node.stop();
  pod.lastCdrs.report(lastCdrs, ({ key, shard }) => node.isSaved(shard, key));
  await admin.server.stop();
}

/**
 * Tells the witnesses that this pod leaves. Broadcasts reach only proxies, and a witness would report the stop as a
 * failure.
 */
function announceToWitnesses({ node, pod }: ProxyProcess): void {
  for (const { alive, pod: name, role } of node.report().members)
    if (alive && role === 'witness') pod.messenger.send(name, { kind: 'leaving', hasCalls: false });
}

/** Builds the pod and what surrounds it, without opening a socket. */
async function build(written: ProxyConfig, file: ConfigFile, runtime: Runtime): Promise<ProxyProcess> {
  const { addresses, config, saved } = await restore(written, runtime.log);
  const keys = new PodKeys(config, runtime.log, runtime.metrics);
  const voterFile = newVoterStore(join(config.dataDir, VOTER_FILE), runtime);
  const hostNames = new WatchedNames(runtime);
  // The mesh asks for no record and has no effect before it starts, and by then the pod is there.
  const node = await openMesh(config, runtime, { hostNames, keys, voterFile }, () => ({ listed, pod }));
  const mesh = new MeshView(config.pod, node);
  const feed = new ReportFeed(runtime.wheel, node.bootId);
  const memory = new MemoryBudget(MEMORY_SHARES, PROCESS_MEMORY);
  const { targetHosts, ...sockets } = await openTransports(config, runtime, { hostNames, memory });
  const numbers = await openNumbers({ config, file, runtime, touchReport: feed.touch });
  const accountFiles = new AccountFiles(runtime, dirname(file.path));
  await accountFiles.start(config.listeners);
  const pod: Pod = newPod({
    accountTables: accountFiles.tables,
    config: numbers.tables.config,
    hostNames,
    memory,
    mesh,
    relayChannel: new RelayClient(runtime, hostNames.find),
    runtime,
    sockets: sockets.transports,
    targetHosts,
    tokens: keys.tokens,
    touchReport: feed.touch,
  });
  numbers.tables.follow(pod.live);
  const listed: ListedShards | undefined = newListedShards(pod, node);
  const assignment = new AddressAssignment(config.listeners, addresses, pod.listeners, runtime.log);
  const network: PodNetwork = { ...sockets, assignment };
  const watched = { accountFiles, keys, network, node, numbers, voterFile };
  const problems = buildProblems(pod, watched);
  const restart = new Restart(pod, () => file.check());
  const admin = buildAdmin(pod, { ...watched, problems: problems.problems, restart });
  const hep = new HepExport(runtime, { config, events: pod.events, names: hostNames.of('collector') });
  followSettings(pod, { accountFiles, hep, keys, node });
  followNetworkSettings(network, pod.live);
  const control = buildControl(pod, { admin, feed, keys, network, node, numbers, saved });
  problems.problems.watch(() => problemsOfSettings(config, admin, control));
  return {
    accountFiles,
    admin,
    assignment,
    configWatch: newConfigWatch(file, pod, admin),
    control,
    feed,
    hep,
    history: new HistoryFiles(pod, () => new CallFile(join(config.dataDir, CALL_FILE)).room()),
    keys,
    node,
    numbers,
    pod,
    problems,
    restart,
    saved,
    transports: sockets.transports,
    voterFile,
  };
}

/** What keeps the pod from getting new settings. */
function problemsOfSettings(
  { managed }: ProxyConfig,
  { reports }: AdminServices,
  control: Control | undefined,
): Finding[] {
  return [
    ...configProblems(reports.configFile),
    ...(managed && control?.isWatched === false ? [OPERATOR_SILENT] : []),
  ];
}

/** The config with what the operator has last sent to this pod. */
async function restore(
  written: ProxyConfig,
  log: Logger,
): Promise<{ addresses: NonNullable<ControlState['addresses']>; config: ProxyConfig; saved: SavedState }> {
  const saved = new SavedState(new AtomicFile(join(written.dataDir, STATE_FILE)), log);
  const state = written.managed ? await saved.read() : undefined;
  const config = state ? mountedConfig(withState(written, state), new Mounts()) : written;
  for (const warning of warningsAbout(config)) log.warn(warning, { code: 'CONFIG_WARNING' });
  return { addresses: state?.addresses ?? {}, config, saved };
}

function newListedShards({ config, live, runtime }: Pod, node: MeshNode): ListedShards | undefined {
  return followsLists(config) ? new ListedShards(live, node, runtime.wheel) : undefined;
}

/** Reads the certificates for targets, and prepares the sockets. */
async function openTransports(
  config: ProxyConfig,
  runtime: Runtime,
  { hostNames, memory }: { hostNames: WatchedNames; memory: MemoryBudget },
): Promise<Omit<PodNetwork, 'assignment'> & Pick<Pod, 'targetHosts'>> {
  const targetHosts = new TargetHosts(hostNames);
  const targetTls = new TargetTls(runtime, targetHosts);
  await targetTls.replace(config.targets);
  const descriptors = new Descriptors();
  const transports = newTransports(config, runtime, { descriptors, memory, targetHosts, targetTls });
  return { descriptors, targetHosts, targetTls, transports };
}

/** Reloads the config file of a pod without an operator, once it is started. */
function newConfigWatch(file: ConfigFile, { live, runtime }: Pod, { reports }: AdminServices): FollowedFile {
  const reload = new ConfigReload(runtime, live, (status) => {
    reports.configFile = status;
  });
  const read: ReadFile = async (isWanted) => {
    const config = await file.read();
    // If the file has changed meanwhile, it may have been read half-written, and is not applied.
    if (await isWanted()) reload.apply(config);
  };
  return new FollowedFile(file.path, read, sharedClock);
}

/** Makes what surrounds the pod follow the config in force. */
function followSettings(
  { cdrQueue, hostNames, live }: Pod,
  { accountFiles, hep, keys, node }: Pick<ProxyProcess, 'accountFiles' | 'hep' | 'keys' | 'node'>,
): void {
  live.onChange(['listeners'], ({ listeners }) => void accountFiles.follow(listeners));
  live.follow(['capture'], ({ capture }) => {
    hep.replace(capture?.hep);
  });
  live.follow(['cdr'], ({ cdr: { http, postgres } = {} }) => {
    if (live.current.role === 'witness') return;
    const names = hostNames.of('receiver');
    if (!postgres && !http) names.keep([]);
    cdrQueue.delivery.use(
      postgres ? new PostgresReceiver(postgres, names) : http && new HttpReceiver(http, names),
    );
  });
  live.onChange(['control', 'mesh', 'tokens'], (config) => {
    keys.replace(config);
  });
  live.onChange(TUNED_SECTIONS, (config) => {
    node.tune(config);
  });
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

function openMesh(
  config: ProxyConfig,
  { clock, lag, log, loop, metrics, random, wallMs }: Runtime,
  { hostNames, keys, voterFile }: Pick<ProxyProcess, 'keys' | 'voterFile'> & Pick<Pod, 'hostNames'>,
  built: () => { listed: ListedShards | undefined; pod: Pod },
): Promise<MeshNode> {
  const heap = new HeapGrowth(sharedClock);
  heap.follow(loop, () => lag.messages);
  const compilerPause = new CompilerPause(sharedClock);
  return MeshNode.open({
    config,
    log,
    metrics,
    clock: systemClock,
    keys: keys.mesh,
    names: hostNames.of('member'),
    store: voterFile,
    listsStore: followsLists(config) ? new AtomicFile(join(config.dataDir, LISTS_FILE)) : undefined,
    savedCalls: {
      store: new CallFile(join(config.dataDir, CALL_FILE)),
      isEnabled: config.replication.saveToDisk !== false,
      maxBytes: MAX_CALL_FILE_BYTES,
      rankOf: rankOnDisk,
      metrics,
      wallMs: () => wallMs() + clock.offsetMs(),
    },
    random: () => random.next(),
    source: { read: (shard, key) => built().pod.records.read(shard, key) },
    onEffect: (effect) => {
      const { listed, pod } = built();
      if (effect.kind === 'takenOver' && effect.records.length >= MANY_RECORDS) {
        heap.expectLoad();
        compilerPause.begin();
      }
      listed?.update(effect);
      pod.meshEvents.dispatch(effect);
    },
  });
}

/** Promise 7: an error that nobody caught must not end the calls of this process. */
function keepRunning(runtime: Runtime): void {
  process.on('uncaughtException', (error) => {
    reportFailure(runtime, 'UNCAUGHT', error);
  });
}
