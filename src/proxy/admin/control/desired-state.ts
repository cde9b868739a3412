import { isDeepStrictEqual } from 'node:util';
import { without } from '../../../common/without.ts';
import type { MeshNode } from '../../../mesh/node/mesh-node.ts';
import type { SiteList } from '../../../mesh/protocol/index.ts';
import type { Logger } from '../../../runtime/logger.ts';
import type { PodSettings } from '../../../schema/config/pod-settings.ts';
import { proxySchema } from '../../../schema/config/proxy-config-schema.ts';
import { sitedTargets, type ListenerConfig, type ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { splitChange } from '../../../schema/config/restart-fields.ts';
import type { ControlState } from '../../../schema/reports/control.ts';
import type { Readiness } from '../readiness.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { NewCallPlacement } from '../../cluster/placement.ts';
import { usableRouting } from '../../routing/routes/usable-routing.ts';
import type { HangUps } from '../../failover/orders/hang-ups.ts';
import type { Handovers } from '../../failover/handover/handovers.ts';
import type { MoveBrake } from '../../failover/brake/move-brake.ts';
import type { RequestedMoves } from '../../failover/call-moves/requested-moves.ts';
import { withAddresses, type AddressAssignment, type Listeners } from '../../transport/listeners.ts';

/**
 * How far the term may rise in one step. It is far more than the number of leaders that an operator has in its
 * lifetime.
 */
const MAX_TERM_STEP = 1_000_000;

/** The newest state that an operator wants this pod to have. */
export class DesiredState {
  /** The folders that the state names, but that only newer pods mount. */
  missingMounts: readonly string[] = [];
  #state: ControlState | undefined;

  /** The last accepted state; undefined before the first. */
  get current(): ControlState | undefined {
    return this.#state;
  }

  get term(): number {
    return this.#state?.term ?? 0;
  }

  get revision(): number {
    return this.#state?.revision ?? 0;
  }

  /**
   * Accepts a state from any sender, including a repeat of the current one. It refuses an older state, and a term that
   * no operator can have reached, which would lock out all real operators.
   */
  accept(state: ControlState): 'accepted' | 'CONTROL_STALE' | 'CONTROL_TERM' {
    const { term, revision } = this;
    if (state.term < term || (state.term === term && state.revision < revision)) return 'CONTROL_STALE';
    if (state.term > term + MAX_TERM_STEP) return 'CONTROL_TERM';
    this.#state = state;
    return 'accepted';
  }
}

/** The parts of a pod that a state changes. Its settings reach the services through `live`. */
export interface ConfiguredPod {
  readonly assignment: AddressAssignment;
  readonly brake: MoveBrake;
  readonly handovers: Handovers;
  readonly hangUps: HangUps;
  readonly listeners: Listeners;
  readonly live: LiveConfig;
  readonly node: MeshNode;
  readonly placement: NewCallPlacement;
  readonly readiness: Readiness;
  readonly requestedMoves: RequestedMoves;
}

/** Applies the desired state to the pod. Calls that are up are not affected. */
export class StateApplier {
  readonly #pod: ConfiguredPod;
  readonly #log: Logger;
  #callMove: ControlState['callMove'];

  constructor(pod: ConfiguredPod, log: Logger) {
    this.#pod = pod;
    this.#log = log;
  }

  /** Why a state is not for this kind of pod; undefined if it is. */
  misfit({ paused, siteList }: ControlState): string | undefined {
    const fits = paused === true || (this.#pod.live.current.site === undefined) === (siteList === undefined);
    return fits ? undefined : 'siteList: must be given if and only if the pod has a site';
  }

  apply(state: ControlState): void {
    this.#pod.assignment.assign(state.addresses ?? {}, state.changeAddresses);
    this.#pod.listeners.learnNames(state.renamedListeners ?? []);
    this.#applySettings(state);
    if (state.hangUp) this.#pod.hangUps.request(state.hangUp, 'operator');
    this.#pod.brake.forced.byOrder = state.forceMoves === true;
    if (state.paused === true) return;
    if (state.siteList) this.#publishList(state, state.siteList);
    else this.#applyMesh(state);
    this.#applyCallMove(state);
    this.#applyCordon(state);
  }

  #applySettings(state: ControlState): void {
    const { live } = this.#pod;
    const running = { ...live.current };
    // A state without this section turns it off.
    delete running.capture;
    const listeners = running.listeners.map(({ name }) => name);
    const { routes, targets } = usableRouting(state, running, listeners);
    const next = withState(running, { ...state, routes, targets, addresses: {} });
    // With sites, the shards are those of all lists.
    const { shardGroups, shards } = state.paused === true || state.siteList ? running : next;
    const changed = live.replace({ ...next, shardGroups, shards });
    if (changed.length > 0) this.#log.info('settings changed', { sections: changed });
  }

  #applyMesh({ peers, roster, shards }: ControlState): void {
    const { node } = this.#pod;
    node.setPeers(peers);
    this.#adoptRoster(roster);
    node.setShards(shards.map(({ shard, placement }) => ({ shard, placement })));
  }

  #publishList({ peers, roster, shards }: ControlState, number: NonNullable<ControlState['siteList']>): void {
    const list: SiteList = {
      ...number,
      site: this.#pod.live.current.site ?? '',
      pods: peers.map(({ pod, mesh, node, zone }) => ({ pod, mesh, node, zone })),
      shards: shards.map((shard) => ({ ...shard, placement: [...shard.placement] })),
    };
    this.#adoptRoster(roster);
    this.#pod.node.publishList(list, roster.members);
  }

  #adoptRoster(roster: ControlState['roster']): void {
    const floor = new Map(Object.entries(roster.floor));
    if (roster.number > 0) this.#pod.node.adoptRoster({ ...roster, floor });
  }

  #applyCallMove({ callMove }: ControlState): void {
    if (!isDeepStrictEqual(callMove, this.#callMove)) this.#pod.requestedMoves.replace(callMove);
    this.#callMove = callMove;
  }

  #applyCordon({ cordoned, cordonReason, handOver }: ControlState): void {
    const { handovers, placement, readiness } = this.#pod;
    if (cordoned && readiness.cordon === undefined) this.#log.info('pod cordoned', { why: cordonReason });
    if (!cordoned && readiness.cordon !== undefined) this.#log.info('pod uncordoned');
    readiness.cordon = cordoned ? cordonReason : undefined;
    // A pod that shuts down drains itself, whatever the operator wants.
    if (readiness.isDraining) return;
    placement.isCordoned = cordoned;
    handovers.plan(handOver);
  }
}

/** The config with what an operator has set since it was written. */
export function withState(config: ProxyConfig, state: ControlState | undefined): ProxyConfig {
  if (state === undefined) return config;
  const { shards, routes, targets, servers, serviceNames, rehoming, addresses = {}, capture } = state;
  const grouped = shards.filter(({ group }) => group !== '');
  const settled = withSettings(config, state);
  return {
    ...settled,
    shards: shards.map(({ shard }) => shard),
    shardGroups: Object.fromEntries(grouped.map(({ shard, group }) => [shard, group])),
    routes,
    targets: sitedTargets(targets, config.site),
    servers,
    serviceNames,
    rehoming,
    ...(capture && { capture }),
    listeners: withAddresses(settled.listeners, addresses),
  };
}

/**
 * The config with the settings of a state. Settings that need a restart keep their values: the operator replaces the
 * pod for them.
 */
function withSettings(config: ProxyConfig, { settings, renamedListeners = [] }: ControlState): ProxyConfig {
  if (settings === undefined) return config;
  const listeners = config.listeners.map((listener) => {
    const renamed = renamedListeners.find(({ formerNames }) => formerNames.includes(listener.name));
    const wanted = settings.listeners.find(({ name }) => name === (renamed ?? listener).name);
    return wanted === undefined ? listener : withListenerSettings(listener, wanted);
  });
  return splitChange(proxySchema, config, { ...without(config, 'cdr', 'dnsNames'), ...settings, listeners })
    .live;
}

function withListenerSettings(
  running: ListenerConfig,
  wanted: PodSettings['listeners'][number],
): ListenerConfig {
  const kept = without(
    running,
    'accounts',
    'contact',
    'contactTransports',
    'dialing',
    'origins',
    'proxyProtocol',
    'sources',
  );
  const { tls, ...others } = wanted;
  // A listener begins or ceases to offer TLS only with a new pod.
  return { ...kept, ...others, ...(running.tls && tls && { tls }), name: running.name };
}
