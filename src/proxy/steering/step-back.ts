import { nextStep, type Standing, type Step } from '../../reach/stepping-back.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { NewCallPlacement, ShardTable } from '../cluster/placement.ts';
import type { Standings } from '../cluster/standings.ts';
import type { Surveys } from '../surveys/surveys.ts';
import { inabilityOf, type ComparedPath, type TargetPaths } from '../surveys/target-paths.ts';
import type { Handovers, PlannedMove } from '../takeover/handovers.ts';
import type { MoveList } from './move-list.ts';
import { spread } from './spread.ts';

const ROUND_MS = 500;
const PLANNER = Symbol('step back');

export interface StepBackParts {
  readonly handovers: Handovers;
  readonly list: MoveList;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly placement: NewCallPlacement;
  readonly runtime: Runtime;
  readonly shards: ShardTable;
  readonly standings: Standings;
  readonly surveys: Surveys;
  readonly targetPaths: TargetPaths;
  readonly touchReport: () => void;
}

/** Takes this pod out of service while it is worse off than its neighbours, with or without an operator. `src/reach` has the rule. */
export class StepBack {
  readonly #parts: StepBackParts;
  #standing: Standing = 'serving';

  constructor(parts: StepBackParts) {
    this.#parts = parts;
  }

  start(): void {
    const rounds = new RepeatedTask(this.#parts.runtime.wheel, ROUND_MS, this.#round.bind(this));
    this.#parts.targetPaths.follow(() => {
      rounds.wake();
    });
  }

  /** Returns whether a path is still broken. */
  #round(): boolean {
    const { mesh, peers, standings, surveys, targetPaths } = this.#parts;
    const { broken } = targetPaths;
    const { neighbours } = surveys;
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
    const paths = standing === 'out' ? broken.map(({ path }) => path) : [];
    const reason = paths[0] && `it cannot ${inabilityOf(paths[0])}, but other pods can`;
    standings.detours = new Map(paths.flatMap(({ flow }) => (flow ? [[flow.address, heirs[0] ?? '']] : [])));
    placement.hasSteppedBack = reason !== undefined;
    handovers.evacuate(this.#movesTo(reason === undefined ? [] : heirs, reason ?? ''));
    if (reason === standings.reason) return;
    standings.reason = reason;
    touchReport();
    if (reason === undefined) runtime.log.info('pod takes calls again');
    else runtime.log.warn('pod steps back; handing over its calls', { code: 'STEPPED_BACK', why: reason });
  }

  #movesTo(heirs: readonly string[], reason: string): PlannedMove[] {
    const { list, mesh, shards } = this.#parts;
    list.dropEnded(PLANNER, ({ to }) => heirs.includes(to));
    const unplanned = mesh.ownedShards().filter((shard) => !list.get(shard));
    const leaving = unplanned.map((shard) => ({ shard, kind: shards.groupOf(shard), owner: mesh.pod }));
    for (const [shard, to] of spread(leaving, heirs))
      list.add(PLANNER, { shard, to, cause: 'PodUnready', reason, awaitsCopy: true });
    return list.of(PLANNER);
  }
}
