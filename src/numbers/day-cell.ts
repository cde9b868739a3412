import { DAY_MS, MINUTE_MS } from '../common/time-units.ts';

/** The beginnings of their names in English and German. */
const MONTHS = 'jan feb mar|mär|mrz apr may|mai jun jul aug sep oct|okt nov dec|dez'
  .split(' ')
  .map((names) => new RegExp(`^(?:${names})`));

/** What carriers write for a row without that limit. */
const NO_DAY = /^(?:-*|n\/?a|null|\\n|none|now|never|open|immediate(?:ly)?)$/;

const TIME =
  /(?:,? |(?<=\d)t)(\d\d?):(\d\d)(?::(\d\d)(?:\.\d+)?)? ?([ap]m)? ?(?:z|utc|gmt)? ?(?:([+-])(\d\d?):?(\d\d)?)?$/;

type Day = readonly [year: string, month: string, day: string];

/** What comes first in a date, in the order of `readingsOf`. */
const ORDERS = ['day', 'month', 'year'] as const;

export type DayOrder = (typeof ORDERS)[number];

/**
 * A point in time in ms since 1970, whether the cell names a whole day, and the order that it `shows` as `12/25/2026` does; or what is
 * wrong, in words that follow the cell.
 */
export type ReadDay =
  | { readonly atMs: number; readonly isWholeDay: boolean; readonly shows?: DayOrder | undefined }
  | { readonly problem: string; readonly isAmbiguous?: true };

/** Reads the plain cell with a date, in UTC unless it has an offset; undefined if it stands for none. `order` settles an ambiguous date. */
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
  // A spreadsheet adds midnight to a day.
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

/** The days that a text may mean. With dots, the day comes first everywhere. */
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

/** Undefined if there is no such day. */
function startOf([year, month, day]: Day): number | undefined {
  const index = /^\d\d?$/.test(month) ? Number(month) - 1 : MONTHS.findIndex((name) => name.test(month));
  if (!/^(?:\d\d){1,2}$/.test(year) || !/^\d\d?$/.test(day)) return undefined;
  const startMs = Date.UTC(Number(year.padStart(4, '20')), index, Number(day));
  return new Date(startMs).getUTCMonth() === index ? startMs : undefined;
}

/** The end of what a last day includes. */
export function endOfDay({ atMs, isWholeDay }: { atMs: number; isWholeDay: boolean }): number {
  return isWholeDay ? atMs + DAY_MS : atMs;
}
