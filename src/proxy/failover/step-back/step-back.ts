import { groupBy } from '../../../common/group-by.ts';
import { nextStep, type ServiceState, type Step } from '../../../policy/reach/stepping-back.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { NewCallPlacement, ShardTable } from '../../cluster/placement.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import { inabilityOf } from '../../routing/paths/inability.ts';
import type { ComparedPath, PathComparisons } from '../../routing/paths/path-comparisons.ts';
import type { Handovers, PlannedMove } from '../handover/handovers.ts';
import type { Successors } from '../takeover/successors.ts';
import type { MoveList } from '../handover/move-list.ts';
import type { PodFaults } from './pod-faults.ts';
import { spread } from '../handover/spread.ts';

const ROUND_MS = 500;
const PLANNER = Symbol('step back');

export interface StepBackParts {
  readonly comparisons: PathComparisons;
  readonly config: ProxyConfig;
  readonly faults: PodFaults;
  readonly handovers: Handovers;
  readonly successors: Successors;
  readonly list: MoveList;
  readonly mesh: MeshView;
  readonly placement: NewCallPlacement;
  readonly reach: ReachTable;
  readonly runtime: Runtime;
  readonly shards: ShardTable;
  readonly serviceStates: ServiceStates;
  readonly touchReport: () => void;
}

/**
 * Takes this pod out of service while it has a fault that no smaller remedy mends, with or without an operator.
 * `nextStep` has the rule.
 */
export class StepBack {
  readonly #parts: StepBackParts;
  #serviceState: ServiceState = 'serving';

  constructor(parts: StepBackParts) {
    this.#parts = parts;
  }

  start(): void {
    const rounds = new RepeatedTask(this.#parts.runtime.wheel, ROUND_MS, this.#round.bind(this));
    this.#parts.comparisons.onSurvey(() => {
      rounds.wake();
    });
  }

  /** Decides the pod's service state, and tells the other pods of the site. Returns whether the fault lasts. */
  #round(): boolean {
    const { config, faults, mesh, reach, serviceStates } = this.#parts;
    const broken = (config.rehoming.stepBack === false ? undefined : faults.review())?.paths ?? [];
    if (broken.length === 0 && this.#serviceState === 'serving') return false;
    const step = nextStep({
      pod: mesh.pod,
      serviceState: this.#serviceState,
      others: new Map(reach.sitePods.map((pod) => [pod, serviceStates.of(pod)])),
      broken: broken.map(({ comparison }) => comparison),
    });
    this.#serviceState = step.serviceState;
    serviceStates.announce(step.serviceState);
    this.#apply(step, broken);
    return broken.length > 0;
  }

  #apply({ successors, serviceState }: Step, broken: readonly ComparedPath[]): void {
    const { handovers, placement, runtime, serviceStates, touchReport } = this.#parts;
    const [shown] = serviceState === 'out' ? broken : [];
    const reason = shown && `it cannot ${inabilityOf(shown.row.dependency)}, but other pods can`;
    placement.hasSteppedBack = reason !== undefined;
    handovers.stepBack(this.#movesTo(reason === undefined ? [] : successors, reason ?? ''));
    if (reason === serviceStates.reason) return;
    serviceStates.reason = reason;
    touchReport();
    if (reason === undefined) runtime.log.info('pod takes calls again');
    else runtime.log.warn('pod steps back; handing over its calls', { code: 'STEPPED_BACK', why: reason });
  }

  /**
   * Plans the moves of all shards to `pods`. They replace the moves of other planners, since only this pod knows which
   * pods reach what it cannot reach.
   */
  #movesTo(pods: readonly string[], reason: string): PlannedMove[] {
    const { successors, list, mesh, shards } = this.#parts;
    list.dropEnded(PLANNER, ({ to }) => pods.includes(to));
    const unplanned =
      pods.length === 0 ? [] : mesh.ownedShards().filter((shard) => list.get(shard)?.planner !== PLANNER);
    for (const alike of groupBy(unplanned, (shard) => successors.best(pods, shard).join()).values()) {
      const leaving = alike.map((shard) => ({ shard, kind: shards.groupOf(shard), owner: mesh.pod }));
      for (const [shard, to] of spread(leaving, successors.best(pods, alike[0] ?? '')))
        list.add(PLANNER, { shard, to, cause: 'PodUnready', reason, awaitsCopy: true });
    }
    return list.of(PLANNER);
  }
}
