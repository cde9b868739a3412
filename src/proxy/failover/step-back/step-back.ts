import { groupBy } from '../../../common/group-by.ts';
import { nextStep, type Standing, type Step } from '../../../policy/reach/stepping-back.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Peers } from '../../cluster/pod-messenger.ts';
import type { NewCallPlacement, ShardTable } from '../../cluster/placement.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { Standings } from '../../cluster/service-states.ts';
import { inabilityOf } from '../../routing/health/inability.ts';
import type { ComparedPath, PathComparisons } from '../../routing/health/path-comparisons.ts';
import type { Handovers, PlannedMove } from '../handover/handovers.ts';
import type { Heirs } from '../takeover/successors.ts';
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
  readonly heirs: Heirs;
  readonly list: MoveList;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly placement: NewCallPlacement;
  readonly reach: ReachTable;
  readonly runtime: Runtime;
  readonly shards: ShardTable;
  readonly standings: Standings;
  readonly touchReport: () => void;
}

/** Takes this pod out of service while it has a fault that no smaller remedy mends, with or without an operator. `src/policy/reach` has the rule. */
export class StepBack {
  readonly #parts: StepBackParts;
  #standing: Standing = 'serving';

  constructor(parts: StepBackParts) {
    this.#parts = parts;
  }

  start(): void {
    const rounds = new RepeatedTask(this.#parts.runtime.wheel, ROUND_MS, this.#round.bind(this));
    this.#parts.comparisons.onSurvey(() => {
      rounds.wake();
    });
  }

  /** Returns whether the fault lasts. */
  #round(): boolean {
    const { config, faults, mesh, peers, reach, standings } = this.#parts;
    const broken = (config.rehoming.stepBack === false ? undefined : faults.review())?.paths ?? [];
    if (broken.length === 0 && this.#standing === 'serving') return false;
    const { neighbours } = reach;
    const step = nextStep({
      pod: mesh.pod,
      standing: this.#standing,
      others: new Map(neighbours.map((pod) => [pod, standings.of(pod)])),
      broken: broken.map(({ comparison }) => comparison),
    });
    this.#standing = step.standing;
    for (const pod of neighbours) peers.send(pod, { kind: 'standing', standing: step.standing });
    this.#apply(step, broken);
    return broken.length > 0;
  }

  #apply({ heirs, standing }: Step, broken: readonly ComparedPath[]): void {
    const { handovers, placement, runtime, standings, touchReport } = this.#parts;
    const [shown] = standing === 'out' ? broken : [];
    const reason = shown && `it cannot ${inabilityOf(shown.row.dependency)}, but other pods can`;
    placement.hasSteppedBack = reason !== undefined;
    handovers.evacuate(this.#movesTo(reason === undefined ? [] : heirs, reason ?? ''));
    if (reason === standings.reason) return;
    standings.reason = reason;
    touchReport();
    if (reason === undefined) runtime.log.info('pod takes calls again');
    else runtime.log.warn('pod steps back; handing over its calls', { code: 'STEPPED_BACK', why: reason });
  }

  /** These moves replace those of other planners, since only this pod knows who reaches what it misses. */
  #movesTo(pods: readonly string[], reason: string): PlannedMove[] {
    const { heirs, list, mesh, shards } = this.#parts;
    list.dropEnded(PLANNER, ({ to }) => pods.includes(to));
    const unplanned =
      pods.length === 0 ? [] : mesh.ownedShards().filter((shard) => list.get(shard)?.planner !== PLANNER);
    for (const alike of groupBy(unplanned, (shard) => heirs.best(pods, shard).join()).values()) {
      const leaving = alike.map((shard) => ({ shard, kind: shards.groupOf(shard), owner: mesh.pod }));
      for (const [shard, to] of spread(leaving, heirs.best(pods, alike[0] ?? '')))
        list.add(PLANNER, { shard, to, cause: 'PodUnready', reason, awaitsCopy: true });
    }
    return list.of(PLANNER);
  }
}
