import { sortedBy } from '../../../common/order.ts';
import { Tally } from '../../../common/tally.ts';

/** A shard, and where it is. */
export interface HeldShard {
  readonly shard: string;
  readonly group: string;
  readonly owner: string;
  /** The pod at which the shard belongs, regardless of the pods' shares. */
  readonly home: string | undefined;
  /** Whether the shard counts in the share of its owner. */
  readonly counts: boolean;
}

/** A shard and its next owner. */
export interface ShardMove {
  readonly shard: string;
  readonly to: string;
}

/**
 * The next moves, at most `count`, that take shards to their homes and even out the other shards over `pods`. Every pod
 * computes the same moves. The moves come to an end: each lowers the sum of the squares of the shares in its group, or
 * keeps that sum and lowers the same sum over all groups together.
 */
export function nextMoves(shards: readonly HeldShard[], pods: readonly string[], count: number): ShardMove[] {
  let planned = sortedBy(shards, ({ shard }) => [shard]);
  const moves: ShardMove[] = [];
  while (moves.length < count) {
    const move = moveHome(planned) ?? bestMove(planned, pods);
    if (move === undefined || moves.some(({ shard }) => shard === move.shard)) break;
    moves.push(move);
    planned = planned.map((each) => (each.shard === move.shard ? { ...each, owner: move.to } : each));
  }
  return moves;
}

function moveHome(shards: readonly HeldShard[]): ShardMove | undefined {
  const { shard = '', home } = shards.find((each) => (each.home ?? each.owner) !== each.owner) ?? {};
  return home === undefined ? undefined : { shard, to: home };
}

/** The move between the two pods whose shares of a group differ most. */
function bestMove(shards: readonly HeldShard[], pods: readonly string[]): ShardMove | undefined {
  const total = sharesOf(shards);
  const gains = [...new Set(shards.map(({ group }) => group))].flatMap((group) => {
    const members = shards.filter((each) => each.group === group);
    const share = sharesOf(members);
    const [to = ''] = sortedBy(pods, (pod) => [share(pod), total(pod), pod]);
    return members
      .filter(({ home }) => home === undefined)
      .map(({ shard, owner }) => ({
        move: { shard, to },
        inGroup: share(owner) - share(to),
        inAll: total(owner) - total(to),
      }));
  });
  const useful = gains.filter(({ inGroup, inAll }) => inGroup > 1 || (inGroup === 1 && inAll > 1));
  return sortedBy(useful, ({ inGroup, inAll }) => [-inGroup, -inAll])[0]?.move;
}

/** How many of these shards a pod has. */
function sharesOf(shards: readonly HeldShard[]): (pod: string) => number {
  const shares = new Tally(shards.filter(({ counts }) => counts).map(({ owner }) => owner));
  return (pod) => shares.countOf(pod);
}
