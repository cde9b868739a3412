/** A measured value. */
export interface Figure {
  name: string;
  value: number;
  unit: string;
  /** The required value. Times and rates have none, because they depend on the machine. A bar with an `aim` only catches regressions. */
  bar?: { atMost: number; aim?: number };
  /** The most that a short run accepts, for values that mean something even there. */
  shortRunBar?: number;
  /** What to consider when comparing the value. */
  note?: string;
}

/** A count of things that must not happen, in a short run either. */
export function mustBeZero(name: string, value: number): Figure {
  return { name, value, unit: '', bar: { atMost: 0 } };
}

/** The ratio of two CPU times in ms. */
export function ratioOf(name: string, one: number, other: number): Figure {
  return { name, value: one / other, unit: '', note: `${one.toFixed(2)} ms over ${other.toFixed(2)} ms` };
}

/** The median of several measurements of one figure. Its note lists all values. */
export function medianRound(rounds: readonly Figure[]): Figure {
  const median = rounds.toSorted((a, b) => a.value - b.value)[Math.floor(rounds.length / 2)];
  if (median === undefined) throw new RangeError('no rounds');
  const values = rounds.map(({ value }) => value.toFixed(2)).join(', ');
  return { ...median, note: `${median.note ?? ''}; all rounds: ${values}` };
}

/** Whether a value meets its requirement; undefined without one. */
export function keeps(figure: Figure): boolean | undefined {
  return figure.bar === undefined ? undefined : figure.value <= figure.bar.atMost;
}

/** The figures that miss their bars. Any of them fails the run. */
export function missedOf(figures: readonly Figure[]): Figure[] {
  return figures.filter((figure) => keeps(figure) === false);
}

/** A short run proves little about speed or size: requirements of 0 remain, and bars that are made for it. */
export function ofShortRun({ bar, shortRunBar, ...figure }: Figure): Figure {
  if (shortRunBar !== undefined) return { ...figure, bar: { atMost: shortRunBar } };
  return bar?.atMost === 0 ? { ...figure, bar } : figure;
}

/** A table of values as text. */
export function figureTable(figures: readonly Figure[]): string {
  const rows = figures.map((figure) => [
    figure.name,
    `${formatValue(figure.value)} ${figure.unit}`.trim(),
    barOf(figure),
    verdictOf(figure),
    figure.note ?? '',
  ]);
  const all = [['figure', 'measured', 'bar', '', 'note'], ...rows];
  const widths = [0, 1, 2, 3].map((column) => Math.max(...all.map((row) => (row[column] ?? '').length)));
  const line = (row: string[]): string =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd();
  return all.map(line).join('\n');
}

function barOf({ bar }: Figure): string {
  if (bar === undefined) return '';
  return `<= ${formatValue(bar.atMost)}${bar.aim === undefined ? '' : ` (aim ${formatValue(bar.aim)})`}`;
}

function verdictOf(figure: Figure): string {
  const kept = keeps(figure);
  if (kept === undefined) return '';
  return kept ? 'pass' : 'MISS';
}

/** Three significant digits, or six from 1,000 on, with separated thousands. */
export function formatValue(value: number): string {
  if (!Number.isFinite(value)) return 'none';
  return value.toLocaleString('en-US', { maximumSignificantDigits: value >= 1000 ? 6 : 3 });
}
