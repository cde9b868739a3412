import { isDeepStrictEqual } from 'node:util';
import type {
  PeerConfig,
  RosterConfig,
  ShardConfig,
  SiteList,
  VoterAddress,
} from '../../mesh/protocol/index.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { ControlState } from '../../schema/reports/control.ts';
import type { LiveConfig } from '../base/live-config.ts';
import type { NewCallPlacement } from '../cluster/placement.ts';
import { usableRouting } from '../routes/usable-routing.ts';
import type { Handovers } from '../takeover/handovers.ts';
import type { RequestedMoves } from '../takeover/requested-moves.ts';
import type { AddressAssignment, Listeners } from '../transport/listeners.ts';
import { withState } from './state-config.ts';

/** Far more than the leaders that an operator has in its lifetime. */
const MAX_TERM_STEP = 1_000_000;

/** The newest state that an operator wants this pod to have. */
export class DesiredState {
  #state: ControlState | undefined;

  /** Undefined before the first. */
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
   * Accepts a state from any sender, unless it is older than the current one, or has a term that no operator can have reached: that would
   * lock out all others. The current state is accepted again.
   */
  accept(state: ControlState): 'accepted' | 'CONTROL_STALE' | 'CONTROL_TERM' {
    const { term, revision } = this;
    if (state.term < term || (state.term === term && state.revision < revision)) return 'CONTROL_STALE';
    if (state.term > term + MAX_TERM_STEP) return 'CONTROL_TERM';
    this.#state = state;
    return 'accepted';
  }
}

/** The parts of a pod that a state changes. Its settings reach the layers through `live`. */
export interface ConfiguredPod {
  readonly assignment: AddressAssignment;
  readonly listeners: Listeners;
  readonly live: LiveConfig;
  readonly handovers: Handovers;
  readonly node: {
    adoptRoster(roster: RosterConfig): void;
    publishList(list: SiteList, voters: readonly VoterAddress[]): void;
    setPeers(peers: readonly PeerConfig[]): void;
    setShards(shards: readonly ShardConfig[]): void;
  };
  readonly placement: NewCallPlacement;
  readonly readiness: { cordon: string | undefined; readonly isDraining: boolean };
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

  apply(state: ControlState): void {
    this.#pod.assignment.assign(state.addresses ?? {}, state.changeAddresses);
    this.#pod.listeners.learnNames(state.renamedListeners ?? []);
    this.#applySettings(state);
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
