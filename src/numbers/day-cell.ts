import { DAY_MS, MINUTE_MS } from '../common/time-units.ts';

/** Patterns for the beginnings of the months' names, in English and German. */
const MONTHS = 'jan feb mar|mär|mrz apr may|mai jun jul aug sep oct|okt nov dec|dez'
  .split(' ')
  .map((names) => new RegExp(`^(?:${names})`));

/** What carriers write instead of a date if a row has no first or no last day. */
const NO_DAY = /^(?:-*|n\/?a|null|\\n|none|now|never|open|immediate(?:ly)?)$/;

const TIME =
  /(?:,? |(?<=\d)t)(\d\d?):(\d\d)(?::(\d\d)(?:\.\d+)?)? ?([ap]m)? ?(?:z|utc|gmt)? ?(?:([+-])(\d\d?):?(\d\d)?)?$/;

type Day = readonly [year: string, month: string, day: string];

/** What comes first in a date, in the order of `readingsOf`. */
const ORDERS = ['day', 'month', 'year'] as const;

export type DayOrder = (typeof ORDERS)[number];

/**
 * The result of reading a date: the time in ms since 1970, whether the cell names a whole day, and the order of day and
 * month that the cell proves (`shows`), as `12/25/2026` does. Or else the problem, in words that follow the cell.
 */
export type ReadDay =
  | { readonly atMs: number; readonly isWholeDay: boolean; readonly shows?: DayOrder | undefined }
  | { readonly problem: string; readonly isAmbiguous?: true };

/**
 * Reads a cell with a date, in UTC unless it has an offset; undefined if the cell says that there is no date. `order`
 * settles an ambiguous date.
 */
export function readDay(cell: string, order?: DayOrder): ReadDay | undefined {
  const text = cell
    .toLowerCase()
    .replace(/\s+/g, ' ')
    .replace(/\p{Pd}/gu, '-');
  if (NO_DAY.test(text)) return undefined;
  const time = TIME.exec(text);
  const day = dayIn(text.slice(0, time?.index), order);
  if ('problem' in day) return day;
  const { clockMs, offsetMs } = clockIn(time ?? []);
  // A time of 00:00 counts as the whole day, since a spreadsheet adds it to a plain date.
  return { ...day, atMs: day.atMs + clockMs - offsetMs, isWholeDay: clockMs === 0 };
}

function dayIn(text: string, order: DayOrder | undefined): ReadDay {
  const readings = readingsOf(text).map(startOf);
  const days = readings.filter((each) => each !== undefined);
  if (days.length === 0) return { problem: 'is no date: write it as YYYY-MM-DD' };
  const atMs = new Set(days).size === 1 ? days[0] : order && readings[ORDERS.indexOf(order)];
  if (atMs === undefined)
    return { problem: 'can be read as two dates: write it as YYYY-MM-DD', isAmbiguous: true };
  const isTelling = readings.length > 1 && days.length === 1 && !/\p{L}/u.test(text);
  return { atMs, isWholeDay: true, shows: isTelling ? ORDERS[readings.indexOf(atMs)] : undefined };
}

function clockIn([
  ,
  hour = '0',
  minute = '0',
  second = '0',
  half,
  sign,
  zone = '0',
  zoneMinute = '0',
]: readonly (string | undefined)[]): { clockMs: number; offsetMs: number } {
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + 12 * Number(half === 'pm');
  return {
    clockMs: (60 * hours + Number(minute) + Number(second) / 60) * MINUTE_MS,
    offsetMs: (sign === '-' ? -1 : 1) * (60 * Number(zone) + Number(zoneMinute)) * MINUTE_MS,
  };
}

/** The days that a text may mean. In a date with dots, the day comes before the month in every country. */
function readingsOf(text: string): Day[] {
  const parts = text
    .replace(/^(?:mon|tue|wed|thu|fri|sat|sun)\p{L}*,? /u, '')
    .replace(/^(\d{4})(\d\d)(\d\d)$/, '$1-$2-$3')
    .replace(/(?<=\d)(?:st|nd|rd|th)\b/, '')
    .split(/[-/., ]+/)
    .filter((part) => part !== '');
  const [first = '', second = '', third = ''] = parts;
  if (parts.length !== 3) return [];
  if (/^\d{4}$/.test(first)) return [[first, second, third]];
  const dayFirst: Day = [third, second, first];
  if (/^\d+\.|\d.\p{L}/u.test(text) && /^\d/.test(first)) return [dayFirst];
  const yearFirst: Day[] = third.length === 2 && first.length === 2 ? [[first, second, third]] : [];
  return [dayFirst, [third, first, second], ...yearFirst];
}

/** The start of a day in UTC, in ms since 1970; undefined if there is no such day. */
function startOf([year, month, day]: Day): number | undefined {
  const index = /^\d\d?$/.test(month) ? Number(month) - 1 : MONTHS.findIndex((name) => name.test(month));
  if (!/^(?:\d\d){1,2}$/.test(year) || !/^\d\d?$/.test(day)) return undefined;
  const startMs = Date.UTC(Number(year.padStart(4, '20')), index, Number(day));
  return new Date(startMs).getUTCMonth() === index ? startMs : undefined;
}

/** When a row with this last day ends: after that day if the cell names a whole day, and otherwise at its time. */
export function endOfDay({ atMs, isWholeDay }: { atMs: number; isWholeDay: boolean }): number {
  return isWholeDay ? atMs + DAY_MS : atMs;
}

/** Whether a cell has a date that is past, however it is read. */
export function isPast(cell: string, nowMs: number): boolean {
  const days = ORDERS.map((order) => readDay(cell, order)).filter(
    (day) => day !== undefined && 'atMs' in day,
  );
  return days.length > 0 && days.every(({ atMs }) => atMs + DAY_MS <= nowMs);
}

/** Whether it changes no call which comes first in these dates, the day or the month: the doubtful ones are past, and all keep their sequence. */
export function areAlikeInAllOrders(cells: readonly string[], nowMs: number): boolean {
  const sequences = (['day', 'month'] as const).map((order) => {
    const times = cells
      .map((cell) => readDay(cell, order))
      .map((day) => (day && 'atMs' in day ? day.atMs : 0));
    const sorted = times.toSorted((one, other) => one - other);
    return times.map((time) => sorted.indexOf(time)).join();
  });
  const isDoubtful = (cell: string): boolean => 'isAmbiguous' in (readDay(cell) ?? {});
  return sequences[0] === sequences[1] && cells.filter(isDoubtful).every((cell) => isPast(cell, nowMs));
}
