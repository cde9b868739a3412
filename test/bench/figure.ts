/** A measured value. */
export interface Figure {
  name: string;
  value: number;
  unit: string;
  /** The required value; none for values that only explain others. */
  bar?: { atMost: number } | { atLeast: number };
  /** The most that a short run accepts, for values that mean something even there. */
  shortRunBar?: number;
  /** What to consider when comparing the value. */
  note?: string;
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
  if (figure.bar === undefined) return undefined;
  return 'atMost' in figure.bar ? figure.value <= figure.bar.atMost : figure.value >= figure.bar.atLeast;
}

/** A short run proves little about speed or size: requirements of 0 remain, and bars that are made for it. */
export function ofShortRun({ bar, shortRunBar, ...figure }: Figure): Figure {
  if (shortRunBar !== undefined) return { ...figure, bar: { atMost: shortRunBar } };
  return bar !== undefined && 'atMost' in bar && bar.atMost === 0 ? { ...figure, bar } : figure;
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

function barOf(figure: Figure): string {
  if (figure.bar === undefined) return '';
  return 'atMost' in figure.bar
    ? `<= ${formatValue(figure.bar.atMost)}`
    : `>= ${formatValue(figure.bar.atLeast)}`;
}

function verdictOf(figure: Figure): string {
  const kept = keeps(figure);
  if (kept === undefined) return '';
  return kept ? 'pass' : 'MISS';
}

/** Three significant digits, or six from 1,000 on, with separated thousands. */
function formatValue(value: number): string {
  if (!Number.isFinite(value)) return 'none';
  return value.toLocaleString('en-US', { maximumSignificantDigits: value >= 1000 ? 6 : 3 });
}
