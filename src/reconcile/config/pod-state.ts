import { parseHangUps } from '../../schema/reports/orders.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import { rosterOf } from '../../schema/resources/cluster-sites.ts';
import type { ControlPeer, ControlState } from '../../schema/reports/control.ts';
import type { RosterStatus } from '../../schema/resources/sip-cluster.ts';
import type { Decisions } from '../shards/moves.ts';
import { isForced } from '../views/brake.ts';
import { routesOfPods } from './config-map.ts';
import { missingShards } from '../cluster-objects.ts';
import { SHARED_CONFIG } from './config-map.ts';
import { stateDigest, type StateForPod } from '../digest.ts';
import { withFormerNames } from '../network/former-names.ts';
import { withListenerContacts } from '../network/service-contact.ts';
import { serviceNamesOf } from '../network/service-names.ts';
import { understoodRouting, type OldPod } from './held-routing.ts';
import { hasRunOutOfTime } from '../pods/evictions.ts';
import { isStandIn } from '../pods/outdated-pods.ts';
import { settingsOfPods } from './pod-settings.ts';
import { makesUnready } from '../pods/departures.ts';
import { startedCallMove } from '../shards/call-move.ts';
import { compareText } from '../../common/order.ts';
import type { PodView } from '../views/pod-view.ts';
import { numberSiteList } from '../sites/site-list.ts';
import type { OwnerAndStandbys } from '../shards/standbys.ts';
import type { Step } from '../step.ts';
import { areTargetsPending, observedServers, targetsOfPods } from './target-addresses.ts';
import { addressState } from '../network/address-changes.ts';
import type { World } from '../views/world.ts';

/** What the states of all pods are made from. */
export interface StateView extends Decisions {
  placements: readonly OwnerAndStandbys[];
  /** Pods that do not understand the routes and targets in force. */
  behind: readonly OldPod[];
}

/** The steps that send states, and the pods that already have their desired state (`served`). */
export interface StatePlan {
  steps: Step[];
  served: Set<PodView>;
}

/**
 * Sends its desired state to every reachable pod that has not acknowledged it. A state without a shard would withdraw that shard, so nothing
 * is sent while a DialogShard of `spec.shards` is missing.
 */
export function planStates(world: StateView): StatePlan {
  const isPaused = world.paused !== undefined;
  const planned: StatePlan = { steps: [], served: new Set() };
  if (missingShards(world).length > 0 || areTargetsPending(world)) return planned;
  const shared = { ...sharedState(world), ...(isPaused && { paused: true }) };
  for (const pod of world.pods) {
    const { name, report, uid } = pod;
    if (report === undefined || !getsState(pod)) continue;
    const routing = world.behind.some((each) => each.pod === pod) && understoodRouting(report, shared);
    const state = firstState(world, pod) ?? { ...shared, ...routing, ...ownState(world, pod) };
    if (hasState(pod, state, world.observed.operator.term)) planned.served.add(pod);
    else planned.steps.push({ type: 'sendState', pod: name, uid, state, reason: reasonFor(pod, state) });
  }
  return planned;
}

/**
 * The first state for a new stand-in, made from the last good spec; undefined for any other pod. An outdated pod keeps
 * its former value of each setting whose volume it lacks (decision 0025). A stand-in has no former values, so it gets
 * this state before the current one.
 */
function firstState(world: StateView, pod: PodView): StateForPod | undefined {
  const { lastGood, outdated, paused } = world;
  const isDue = pod.report?.revision === 0 && isStandIn(pod) && outdated.has(pod) && paused === undefined;
  if (!isDue || lastGood === undefined) return undefined;
  const former = { ...world, spec: lastGood.spec };
  return { ...sharedState(former), ...ownState(former, pod) };
}

function getsState({ dead, mesh, reachable }: PodView): boolean {
  return !dead && reachable && mesh !== '';
}

/** Whether the pod has acknowledged this state and still has it. A restarted process has lost its state. */
function hasState({ object, report }: PodView, state: StateForPod, term: number): boolean {
  const isForgotten = report !== undefined && (report.revision === 0 || report.term < term);
  return !isForgotten && object.sentState === stateDigest(state);
}

type OwnState = Pick<
  StateForPod,
  'handOver' | 'cordoned' | 'cordonReason' | 'addresses' | 'changeAddresses' | 'hangUp' | 'forceMoves'
>;
type SharedState = Omit<StateForPod, keyof OwnState>;

function sharedState(world: StateView): SharedState {
  const { placements, roster } = world;
  const { capture, routes, rehoming, sites } = world.spec;
  const { numberTables = [] } = world.observed;
  const callMove = startedCallMove(world);
  const renamedListeners = renamedIn(world);
  const servers = observedServers(world);
  const list = {
    peers: peersOf(world),
    shards: placements.map(({ shard, owner, standbys }) => ({
      shard: shard.name,
      group: shard.group,
      placement: [...(owner === undefined ? [] : [owner]), ...standbys].map((pod) => pod.member),
    })),
  };
  return {
    roster: sites === undefined ? sentRoster(roster) : { ...rosterOf(sites), floor: {} },
    ...list,
    ...(sites && { siteList: numberSiteList(world, list) }),
    routes: routesOfPods(routes),
    targets: targetsOfPods(world),
    ...(numberTables.length > 0 && { numberTables }),
    serviceNames: serviceNamesOf(world.observed.cluster.metadata, world.spec),
    rehoming,
    settings: settingsOfPods(withListenerContacts(world)),
    ...(servers && { servers }),
    ...(capture && { capture }),
    ...(callMove && { callMove }),
    ...(renamedListeners.length > 0 && { renamedListeners }),
  };
}

function sentRoster(roster: RosterStatus | undefined): ControlState['roster'] {
  return {
    number: roster?.number ?? 0,
    resets: roster?.resets ?? 0,
    members: (roster?.members ?? []).map(({ pod, role, mesh }) => ({ pod, role, mesh })),
    floor: { ...roster?.floor },
  };
}

function renamedIn({ observed, spec }: World): NonNullable<ControlState['renamedListeners']> {
  const config = observed.cluster.configMap?.data[SHARED_CONFIG];
  return withFormerNames(spec, config).flatMap(({ name, formerNames = [] }) =>
    formerNames.length === 0 ? [] : [{ name, formerNames: [...formerNames] }],
  );
}

function ownState(world: StateView, pod: PodView): OwnState {
  const { draining, moves } = world;
  const found = draining.get(pod.name);
  const hangUp = hangUpsFor(world);
  const cordoned = makesUnready(found);
  return {
    handOver: moves
      .filter((move) => move.from === pod && move.requested)
      .map(({ shard, to, cause, reason }) => ({ shard: shard.name, to: to.member, cause, reason }))
      .sort((left, right) => compareText(left.shard, right.shard)),
    ...addressState(world, pod, draining),
    ...forceState(pod, world),
    ...(hangUp && { hangUp }),
    cordoned,
    cordonReason: cordoned && found !== undefined ? found.reason : '',
  };
}

function forceState(pod: PodView, world: StateView): Pick<OwnState, 'forceMoves'> {
  return isForced(pod) || hasRunOutOfTime(pod, world) ? { forceMoves: true } : {};
}

function hangUpsFor({ observed }: World): string[] | undefined {
  const text = observed.cluster.metadata.annotations?.[ANNOTATIONS.hangUp.key];
  return text === undefined ? undefined : parseHangUps(text);
}

/** All living pods, and the operator while it is a voter. */
function peersOf({ observed, pods, roster }: Decisions): ControlPeer[] {
  const { operator } = observed;
  const isVoter = roster?.members.some((member) => member.pod === operator.member) === true;
  return [
    ...pods
      .filter((pod) => !pod.dead && pod.mesh !== '')
      .map(({ member, mesh, node, zone }): ControlPeer => ({ pod: member, role: 'proxy', mesh, node, zone })),
    ...(isVoter
      ? [{ pod: operator.member, role: 'witness' as const, mesh: operator.mesh, node: '', zone: '' }]
      : []),
  ];
}

function reasonFor({ name }: PodView, state: StateForPod): string {
  if (state.paused === true) return `sending settings and routes to ${name}`;
  if (state.handOver.length > 0) {
    const shards = state.handOver.map((each) => each.shard).join(', ');
    return `asking ${name} to hand over ${shards}: ${state.handOver[0]?.reason ?? ''}`;
  }
  if (state.cordoned) return `draining ${name}: ${state.cordonReason}`;
  return `sending roster ${state.roster.number}, peers, shards and routes to ${name}`;
}
