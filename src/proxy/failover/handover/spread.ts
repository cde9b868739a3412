import { groupBy } from '../../../common/group-by.ts';
import { sortedBy } from '../../../common/order.ts';

/** A shard that goes to one of several pods, or is at one of them. */
export interface SpreadShard {
  readonly shard: string;
  /** Shards of one kind are spread evenly. */
  readonly kind: string;
  readonly owner: string;
  /** The pod that the shard goes to, regardless of the pods' shares. */
  readonly pinnedTo?: string | undefined;
  /** The pod that the shard goes to if that pod has less than its share. */
  readonly formerOwner?: string | undefined;
}

/**
 * Assigns to one of `pods` each shard that none of them owns yet. Several pods hand over shards at once, and know
 * nothing of each other's plans. So shards are dealt out in a fixed order as far as possible, which does not depend on
 * which shards have already arrived.
 */
export function spread(shards: readonly SpreadShard[], pods: readonly string[]): Map<string, string> {
  const sorted = sortedBy(shards, ({ kind, shard }) => [kind, shard]);
  const dealt = new Map(sorted.map(({ shard }, index) => [shard, pods[index % pods.length]]));
  const kinds = [...groupBy(sorted, ({ kind }) => kind).values()];
  return new Map(kinds.flatMap((members) => [...spreadKind(members, pods, dealt)]));
}

function spreadKind(
  shards: readonly SpreadShard[],
  pods: readonly string[],
  dealt: ReadonlyMap<string, string | undefined>,
): Map<string, string> {
  const plan = new Map<string, string>();
  const loads = new Map(pods.map((pod) => [pod, shards.filter(({ owner }) => owner === pod).length]));
  const load = (pod: string): number => loads.get(pod) ?? Infinity;
  const share = shards.length / pods.length;
  const below = (limit: number, pod = ''): string | undefined => (load(pod) < limit ? pod : undefined);
  const choices: ((shard: SpreadShard) => string | undefined)[] = [
    ({ pinnedTo }) => below(Infinity, pinnedTo),
    ({ formerOwner }) => below(Math.ceil(share), formerOwner),
    ({ shard }) => below(Math.floor(share), dealt.get(shard)),
    ({ shard }) => sortedBy(pods, (pod) => [load(pod), pod !== dealt.get(shard)])[0],
  ];
  for (const choose of choices)
    for (const each of shards) {
      const pod = loads.has(each.owner) || plan.has(each.shard) ? undefined : choose(each);
      if (pod === undefined) continue;
      plan.set(each.shard, pod);
      loads.set(pod, load(pod) + 1);
    }
  return plan;
}
