import { printable } from '../../common/printable.ts';
import type { Ladder, LadderColumn, LadderMessage, LadderRow } from '../../schema/reports/ladder.ts';
import { cut } from '../output/table.ts';

/** Width of the terminal that ladders with up to five columns fit. */
const WIDTH = 120;
/** Room for the two times at the left. */
const TIMES_WIDTH = 19;
/** Distance between two columns. */
const SPAN = { least: 22, most: 34 };
/** The least width of a text, however far to the right it begins. */
const MIN_TEXT_WIDTH = 40;

/** A ladder for a terminal. `isFull`: each message stands below its arrow. */
export function ladderText(ladder: Ladder, isFull: boolean): string {
  const { callId, columns, from, method, outcome, rows, startMs, to } = ladder;
  const canvas = new Canvas(columns.length);
  const lines = [
    `${method} from ${from} to ${to}`,
    `${timeText(startMs)}  Call-ID ${callId}`,
    '',
    ...headings(columns, canvas).map((heading) => ' '.repeat(TIMES_WIDTH) + heading),
    ...rows.flatMap((row, index) => {
      const times = timesText(row.atMs - startMs, row.atMs - (rows[index - 1]?.atMs ?? row.atMs));
      const drawn = rowLines(row, canvas).map(
        (line, at) => (at === 0 ? times : '').padEnd(TIMES_WIDTH) + line,
      );
      return isFull && row.kind === 'message' ? [...drawn, ...messageLines(row)] : drawn;
    }),
    '',
    ...(outcome.hints ?? []).map((hint) => `Hint: ${hint}`),
    outcome.text,
  ];
  return lines.map((line) => `${printable(line).trimEnd()}\n`).join('');
}

/** A time in the zone of this machine, such as 2026-12-24 14:03:00.000 +01:00. */
export function timeText(ms: number): string {
  const minutes = -new Date(ms).getTimezoneOffset();
  const local = new Date(ms + minutes * 60_000).toISOString().slice(0, -1).replace('T', ' ');
  const zone = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return `${local} ${minutes === 0 ? 'UTC' : (minutes < 0 ? '-' : '+') + zone}`;
}

/** The vertical lines of the columns, on which rows are drawn. */
class Canvas {
  readonly span: number;
  readonly #lines: string;

  constructor(columns: number) {
    const fitting = Math.floor((WIDTH - TIMES_WIDTH - SPAN.least) / Math.max(1, columns - 1));
    this.span = Math.min(SPAN.most, Math.max(SPAN.least, fitting));
    this.#lines = '|'.padEnd(this.span).repeat(columns);
  }

  /** One row of the vertical lines, with a text over them from position `x`. */
  draw(x: number, text: string): string {
    return this.#lines.slice(0, x) + text + this.#lines.slice(x + text.length);
  }

  /** Like `draw`, but wraps the text over several rows. `start` precedes the first. */
  write(x: number, start: string, text: string): string[] {
    const width = Math.max(MIN_TEXT_WIDTH, WIDTH - TIMES_WIDTH - x - start.length);
    const parts =
      printable(text).match(
        new RegExp(`\\S.{0,${String(width - 1)}}(?= |$)|\\S{1,${String(width)}}`, 'gsu'),
      ) ?? [];
    return parts.map((part, index) =>
      this.draw(x, `${index === 0 ? start : ' '.repeat(start.length)}${part} `),
    );
  }
}

function headings(columns: readonly LadderColumn[], { span }: Canvas): string[] {
  const cell = (text: string, index: number): string =>
    index === columns.length - 1 ? text : cut(text, span - 1).padEnd(span);
  const names = columns.map(({ name, transport = '' }) => `${name} ${transport}`);
  return [names, columns.map(({ address }) => address)].map((texts) => texts.map(cell).join(''));
}

function rowLines(row: LadderRow, canvas: Canvas): string[] {
  if (row.kind === 'gap') return canvas.write(0, '~~~ ', row.text);
  if (row.kind === 'decision') return canvas.write(row.column * canvas.span, '* ', row.text);
  const left = Math.min(row.from, row.to) * canvas.span + 1;
  const arrow = arrowText(row, Math.abs(row.to - row.from) * canvas.span - 1);
  return [canvas.draw(left, arrow), ...canvas.write(left, '   ', row.marks.join(', '))];
}

/** The arrow of a message, with its label. It is dotted if the pod has written the message itself. */
function arrowText({ cseq, from, isOwn, label, repeatsAtMs, to }: LadderMessage, length: number): string {
  const repeats = repeatsAtMs.length === 0 ? '' : ` x${String(repeatsAtMs.length + 1)}`;
  const number = /^\d{1,10}/.exec(cseq)?.[0];
  const room = length - '<-  -'.length - repeats.length;
  const whole = `${printable(label)}${number === undefined ? '' : ` (${number})`}`;
  const text = ` ${whole.length <= room ? whole : cut(printable(label), room)}${repeats} `;
  const stroke = isOwn ? '.' : '-';
  return from < to
    ? `${(stroke + text).padEnd(length - 1, stroke)}>`
    : `<${(text + stroke).padStart(length - 1, stroke)}`;
}

function messageLines({ text }: LadderMessage): string[] {
  return [
    '',
    ...text
      .trimEnd()
      .split(/\r?\n/)
      .map((line) => `    ${line}`),
    '',
  ];
}

/** Seconds since the start, and since the line before. */
function timesText(sinceStartMs: number, sinceLastMs: number): string {
  const sinceLast = sinceLastMs < 1 ? '' : `+${(sinceLastMs / 1000).toFixed(3)}`;
  return `${(sinceStartMs / 1000).toFixed(3).padStart(8)} ${sinceLast}`;
}
