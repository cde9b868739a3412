import { unknownFields } from '../../schema/reports/understanding.ts';
import { isLost } from '../views/evidence.ts';
import type { OldPod } from '../config/held-routing.ts';
import { listed } from './listed.ts';
import { objectProblems } from './object-problems.ts';
import { followsSettings, hasStartedWith } from '../pods/outdated-pods.ts';
import { settingsOfPods } from '../config/pod-settings.ts';
import type { PodView } from '../views/pod-view.ts';
import { conditionIn, met, unmet, type Finding } from './status.ts';
import type { World } from '../views/world.ts';

/** How far the spec has come on its way to the pods. */
export interface Delivery {
  /** Pods for which the routes and targets of the spec are held back. */
  behind: readonly OldPod[];
  /** Pods that have acknowledged their desired state. */
  served: ReadonlySet<PodView>;
}

/** Whether all running pods have the settings, routes and targets of the current spec, and the tables and Secrets that it names. */
export function appliedFinding(world: World, { behind, served }: Delivery, rejected: string): Finding {
  if (rejected !== '') return unmet('SpecInvalid', 'the pods keep the last valid spec');
  if (behind.length > 0)
    return tooOld(behind, 'the former routes and targets stay in force; set image to a newer release');
  // A pod that has never answered gets its state before it is ready.
  const running = world.pods.filter(
    (pod) => !pod.dead && !isLost(pod, world) && (pod.report !== undefined || pod.ready),
  );
  const stale = running.filter((pod) => hasFormerSettings(pod, world));
  if (stale.length > 0)
    return unmet('RollingOut', `these pods take settings only when they are replaced: ${namesOf(stale)}`);
  const ignoring = running.flatMap((pod) => ignoredBy(pod, world));
  if (ignoring.length > 0) return tooOld(ignoring, 'set image to a newer release');
  const problem = objectProblems(world).find(({ isSpecInForce }) => isSpecInForce !== true);
  if (problem !== undefined) return unmet(problem.reason, problem.message);
  const awaited = awaitedTable(running, world) ?? awaitedChange(running, served, world);
  if (awaited !== undefined) return unmet('Applying', awaited);
  return met('all pods have the current settings, routes, targets and number tables');
}

/**
 * `status.appliedConfigMaps`: the versions of the ConfigMaps with number tables when the condition Applied was last
 * True; undefined if there were none.
 */
export function appliedConfigMaps(
  { observed }: World,
  isApplied: boolean,
): Readonly<Record<string, string>> | undefined {
  const { cluster, tableVersions = {}, unreadTables = [] } = observed;
  if (!isApplied || unreadTables.length > 0) return cluster.status?.appliedConfigMaps;
  return Object.keys(tableVersions).length === 0 ? undefined : tableVersions;
}

function awaitedTable(running: readonly PodView[], { observed }: World): string | undefined {
  for (const { digest, source } of observed.numberTables ?? []) {
    if (digest === undefined) continue;
    const waiting = running.filter(
      ({ report }) =>
        report !== undefined &&
        report.status.numberTables?.find((each) => each.source === source)?.digest !== digest,
    );
    if (waiting.length > 0) return `waiting for ${namesOf(waiting)} to take the number table in ${source}`;
  }
  return undefined;
}

function awaitedChange(
  running: readonly PodView[],
  served: Delivery['served'],
  world: World,
): string | undefined {
  if (wasApplied(world)) return undefined;
  const [unread] = world.observed.unreadTables ?? [];
  if (unread !== undefined) return `reading the number table in ${unread}`;
  if (running.length === 0) return 'no pod runs yet';
  const waiting = running.filter((pod) => !served.has(pod));
  return waiting.length === 0 ? undefined : `waiting for ${namesOf(waiting)}`;
}

/**
 * Whether this generation of the spec and these tables were already applied. If so, Applied stays True while pods wait
 * for a new state, because states also change with rosters, moves and endpoints.
 */
function wasApplied({ observed, generation }: World): boolean {
  const { status } = observed.cluster;
  const before = conditionIn(status?.conditions, 'Applied');
  if (before?.status !== 'True' || before.observedGeneration !== generation) return false;
  return Object.entries(observed.tableVersions ?? {}).every(
    ([name, version]) => status?.appliedConfigMaps?.[name] === version,
  );
}

function hasFormerSettings(pod: PodView, { spec }: World): boolean {
  if (pod.report?.missingMounts !== undefined) return true;
  return pod.report !== undefined && !followsSettings(pod, spec) && !hasStartedWith(pod, spec);
}

/**
 * The fields that a pod ignores because it is too old. Of the settings, only `cdr` counts: a pod that does not follow
 * settings has read them from its config, which lacks `capture`, `cdr` and parts of very long lists.
 */
function ignoredBy(pod: PodView, { spec }: World): OldPod[] {
  if (pod.report === undefined) return [];
  const parts = { capture: spec.capture, settings: settingsOfPods(spec) };
  const unknown = unknownFields(pod.report, parts).filter(
    (name) => name === 'settings.cdr' || !name.startsWith('settings'),
  );
  return unknown.length === 0 ? [] : [{ pod, unknown }];
}

function tooOld(pods: readonly OldPod[], advice: string): Finding {
  const fields = listed([...new Set(pods.flatMap(({ unknown }) => unknown))]);
  return unmet('PodsTooOld', `${namesOf(pods.map(({ pod }) => pod))} cannot take ${fields}: ${advice}`);
}

function namesOf(pods: readonly PodView[]): string {
  return listed(pods.map(({ name }) => name));
}
