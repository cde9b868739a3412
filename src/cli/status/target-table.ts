import { groupBy } from '../../common/group-by.ts';
import { sortedBy } from '../../common/order.ts';
import { sumOf } from '../../common/sum.ts';
import { plural } from '../output/list-text.ts';
import { filledTable, TERMINAL_COLUMNS } from '../output/table.ts';
import type { TargetSummary } from './target-summaries.ts';

/** The table has room for at least so many rows, whatever else is on the screen. */
const MIN_ROWS = 4;

/**
 * The servers of the targets, in about so many lines. If they need more, the sound servers of each target share a row,
 * and then the sound targets with the fewest calls are left out.
 */
export function targetTable(servers: readonly TargetSummary[], prefix: string, lines: number): string {
  const room = Math.max(MIN_ROWS, lines - 1);
  const targets = [...groupBy(servers, ({ target }) => target).values()].map((own) =>
    servers.length > room ? folded(own) : own,
  );
  const shown = targets.flat().length > room ? mostImportant(targets, room - 1) : targets;
  const hidden = targets.length - shown.length;
  // Traffic and registration are those of the whole target.
  const firsts = new Set(shown.map(([first]) => first));
  const ofTarget = (cellOf: (server: TargetSummary) => string) => (server: TargetSummary) =>
    firsts.has(server) ? cellOf(server) : '';
  const text = filledTable(
    shown.flat(),
    {
      TARGET: ({ target }) => prefix + target,
      ADDRESS: ({ address }) => address,
      CALLS: ({ calls }) => calls,
      HEALTH: ({ health }) => health,
      'CALLS/S': ofTarget(({ figures }) => figures.rate),
      ASR: ofTarget(({ figures }) => figures.asr),
      ACD: ofTarget(({ figures }) => figures.acd),
      LOSS: ofTarget(({ figures }) => figures.loss),
      REGISTRATION: ofTarget(({ registration }) => registration),
    },
    TERMINAL_COLUMNS,
  );
  return hidden === 0 ? text : `${text}Not shown: ${plural(hidden, 'target')} without a known fault.\n`;
}

/** The servers of one target, with one row for the sound ones that have the same health. */
function folded(servers: readonly TargetSummary[]): TargetSummary[] {
  const groups = groupBy(servers, ({ address, health, isWell }) => (isWell ? health : address));
  return [...groups.values()].flatMap((alike) =>
    alike.slice(0, 1).map((first) => ({
      ...first,
      address: alike.length === 1 ? first.address : plural(alike.length, 'server'),
      calls: sumOf(alike, ({ calls }) => calls),
    })),
  );
}

/** All targets with a fault, and as many of the busiest other ones as fit into `rows`, in their former order. */
function mostImportant(targets: readonly TargetSummary[][], rows: number): TargetSummary[][] {
  const isWell = (own: readonly TargetSummary[]): boolean => own.every((server) => server.isWell);
  const ranked = sortedBy(targets, (own) => [
    isWell(own),
    -sumOf(own, ({ calls }) => calls),
    -Number(own[0]?.figures.rate),
  ]);
  let used = 0;
  const kept = new Set(ranked.filter((own) => (used += own.length) <= rows || !isWell(own)));
  return targets.filter((own) => kept.has(own));
}
