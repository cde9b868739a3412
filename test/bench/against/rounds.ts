import { formatValue, type Figure } from '../figure.ts';
import { median } from '../median.ts';

/** The working tree, and the commit that it is compared with. */
export type Side = 'tree' | 'commit';

/** One value for each side. */
export type Pair<Value> = Readonly<Record<Side, Value>>;

/** A version of Rehome that can be started. */
export interface Version {
  /** Its name in the results. */
  name: string;
  /** The path of its own `bin/rehome`. */
  program: string;
}

export const SIDES: readonly Side[] = ['commit', 'tree'];

/** What the working tree may cost, as a multiple of the commit. A short run is too noisy for the real bar. */
export const ALLOWANCE: Pick<Figure, 'bar' | 'shortRunBar'> = { bar: { atMost: 1.1 }, shortRunBar: 2 };

/** The same for the CPU time of a call. */
export const CALL_ALLOWANCE = { ...ALLOWANCE, bar: { atMost: 1.1, aim: 1.05 } };

/** Runs a turn for each side. The order alternates with the round, so that a drift in the speed of the machine favours neither. */
export async function inTurns<Value>(
  round: number,
  turn: (side: Side) => Promise<Value>,
): Promise<Pair<Value>> {
  if (round % 2 === 0) return { commit: await turn('commit'), tree: await turn('tree') };
  return { tree: await turn('tree'), commit: await turn('commit') };
}

/**
 * The median of each side, and the median of the rounds' ratios. The turns of one round saw nearly the same machine, so their ratio is
 * steadier than that of the two medians.
 */
export function compareRounds(
  { name, unit }: Pick<Figure, 'name' | 'unit'>,
  versions: Pair<Pick<Version, 'name'>>,
  rounds: readonly Pair<number>[],
): { sides: Figure[]; ratio: Figure } {
  const sides = SIDES.map((side) =>
    summarize(
      `${name}, ${versions[side].name}`,
      unit,
      rounds.map((round) => round[side]),
    ),
  );
  const ratios = rounds.map(({ commit, tree }) => tree / commit);
  return {
    sides,
    ratio: summarize(`${name}, ${versions.tree.name} over ${versions.commit.name}`, '', ratios),
  };
}

/** A line that shows the progress of a comparison. */
export function roundLine(
  round: number,
  versions: Pair<Pick<Version, 'name'>>,
  values: Pair<number>,
  unit: string,
): string {
  const sides = SIDES.map((side) => `${versions[side].name} ${formatValue(values[side])} ${unit}`);
  return `  round ${round + 1}: ${sides.join(', ')}\n`;
}

function summarize(name: string, unit: string, values: readonly number[]): Figure {
  const spread = `${formatValue(Math.min(...values))} to ${formatValue(Math.max(...values))}`;
  return { name, value: median(values), unit, note: `median of ${values.length}, from ${spread}` };
}
