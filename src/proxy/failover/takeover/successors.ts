import { groupBy } from '../../../common/group-by.ts';
import {
  costOf,
  mayInherit,
  missesPath,
  type Inheritance,
  type Need,
} from '../../../policy/reach/inheritance.ts';
import type { MoveCause } from '../../../schema/status/move-causes.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import { reachKey, type ReachRow, type ReachTable } from '../../cluster/reach/reach-table.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import { nameOfRelay } from '../../media/relay-client.ts';
import { flowTo } from '../../transport/flow.ts';

/** How long the demand of each shard is cached, in ms. */
const CENSUS_MS = 500;

/** The causes of moves that cannot wait (`URGENT`), and of moves that need not happen (`OPTIONAL`). */
const URGENT: ReadonlySet<MoveCause> = new Set(['PodDeleted', 'PodUnready']);
const OPTIONAL: ReadonlySet<MoveCause> = new Set(['Preferred', 'Rebalance', 'ReturnHome']);

/** How many calls need each server or relay, by its row in the reach table. */
type Demand = ReadonlyMap<ReachRow, number>;

export interface SuccessorsParts {
  readonly calls: Calls;
  readonly reach: ReachTable;
  readonly siteReach: SiteReach;
  readonly runtime: Runtime;
  readonly serviceStates: ServiceStates;
}

/** Gathers the facts from which `mayInherit` judges a pod that is to get calls of this one. */
export class Successors {
  readonly #parts: SuccessorsParts;
  #census: ReadonlyMap<string, Demand> | undefined;

  constructor(parts: SuccessorsParts) {
    this.#parts = parts;
  }

  ofShard(pod: string, shard: string): Inheritance {
    return this.#judge(pod, this.#missesAny(pod) ? this.#shards().get(shard) : undefined);
  }

  ofCall(pod: string, call: Call): Inheritance {
    return this.#judge(pod, this.#demandOf([call]));
  }

  /** Those of `pods` that suit the calls of a shard best. */
  best(pods: readonly string[], shard: string): string[] {
    const costs = pods.map((pod) => costOf(this.ofShard(pod, shard)));
    return pods.filter((_pod, index) => costs[index] === Math.min(...costs));
  }

  /** The rows of the servers and the relay that the owner of a call has to reach. */
  rowsOf({ record: { legs, media } }: Call): ReachRow[] {
    const { reach } = this.#parts;
    const relay = media && reach.get(reachKey({ kind: 'relay', name: nameOfRelay(media.relay) }));
    const rows = [...legs.map((leg) => reach.rowFor(flowTo(leg))), relay].filter((row) => row !== undefined);
    return rows.filter((row) => reach.matters(row));
  }

  #judge(pod: string, demand: Demand = new Map()): Inheritance {
    const { reach, runtime, serviceStates } = this.#parts;
    const needs = [...demand].map(([row, calls]): Need => ({
      name: row.dependency.name,
      calls,
      hasDetour: row.dependency.kind === 'peer',
      isOnlyAtOwner: reach.sitePods.every((each) => this.#misses(each, row)),
      atOwner: row.entry,
      atSuccessor: reach.entryOf(pod, row.key),
    }));
    return mayInherit({ serviceState: serviceStates.of(pod), needs }, runtime.monotonicMs());
  }

  /**
   * Whether `pod` misses any path that works here. If not, as in most moves, the calls need not be counted. Pods of
   * other sites are not compared, since the same private address is another server there.
   */
  #missesAny(pod: string): boolean {
    const { reach, siteReach } = this.#parts;
    return siteReach.isNear(pod) && [...reach.rows].some((row) => this.#misses(pod, row));
  }

  #misses(pod: string, { entry, key }: ReachRow): boolean {
    return missesPath(this.#parts.reach.entryOf(pod, key), entry);
  }

  #shards(): ReadonlyMap<string, Demand> {
    const { calls, runtime } = this.#parts;
    if (this.#census) return this.#census;
    const byShard = [...groupBy([...calls.values()], ({ record }) => record.shard)];
    this.#census = new Map(byShard.map(([shard, own]) => [shard, this.#demandOf(own)]));
    runtime.wheel.set(CENSUS_MS, () => (this.#census = undefined));
    return this.#census;
  }

  #demandOf(calls: readonly Call[]): Demand {
    const demand = new Map<ReachRow, number>();
    for (const call of calls)
      for (const row of this.rowsOf(call)) demand.set(row, (demand.get(row) ?? 0) + 1);
    return demand;
  }
}

/**
 * Why a planned move does not begin; undefined if it may. Calls that have to leave their pod are better off at a poor
 * successor than at none. The brake deals with `needsOwner`.
 */
export function objectionTo(pod: string, inheritance: Inheritance, cause: MoveCause): string | undefined {
  if (inheritance.kind === 'yes' || inheritance.kind === 'needsOwner' || URGENT.has(cause)) return undefined;
  if (inheritance.kind === 'comparing') return `${pod} is checking its path to ${inheritance.name}`;
  if (!OPTIONAL.has(cause)) return undefined;
  return inheritance.kind === 'steppedBack'
    ? `${pod} has stepped back`
    : `${pod} cannot reach ${inheritance.name}`;
}
