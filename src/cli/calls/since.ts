import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { UsageError } from '../../runtime/usage-error.ts';

const UNITS_MS: Readonly<Record<string, number>> = { s: SECOND_MS, m: MINUTE_MS, h: HOUR_MS, d: DAY_MS };
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const DURATION = /^(?:\d{1,6}[smhd])+$/;
/** The days as the commands and the web UI write them: 2026-12-24, 12-24 and 24 Dec. */
const DAYS = [
  /^(?:(?<year>\d{4})-)?(?<month>\d\d)-(?<day>\d\d)(?:[t ]|$)/,
  /^(?<day>\d\d?) (?<month>[a-z]{3})t?(?: (?<year>\d{4}))?(?: |$)/,
];
const CLOCK = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(\.\d+)?)?(?: ?(z|utc|(?:utc)?[+-]\d\d:\d\d))?$/;

/** Without a start, a time of day that is at most this far ahead ends a period today, and not yesterday. */
const AHEAD_MS = HOUR_MS;

type Bound = 'since' | 'until';

/**
 * Converts `since` and `until` as a user types them into filters for the pods, in ms since 1970. The period includes the whole
 * second, minute or day that each of them names. A time without a zone is a local one, and a time of day in `until` is the first
 * one after `since`. Throws UsageError, which calls the two by their `labels`.
 */
export function periodFilters(
  typed: URLSearchParams,
  nowMs: number,
  labels: Readonly<Record<Bound, string>> = { since: '--since', until: '--until' },
): [string, string][] {
  const read = (bound: Bound, latestMs: number): number | undefined => {
    const text = typed.get(bound);
    if (text === null) return undefined;
    const plain = text.trim().toLowerCase().replace(/\s+/g, ' ');
    const ms = ago(plain, nowMs) ?? dated(plain, bound, nowMs) ?? lastTimeOfDay(plain, bound, latestMs);
    if (!Number.isNaN(ms)) return Math.max(0, ms);
    throw new UsageError(
      `${labels[bound]} must be like 10m, 1h30m, 14:03, 24 Dec 14:03 or 2026-12-24T14:03:00Z, not ${text}`,
    );
  };
  const since = read('since', nowMs);
  const until = read('until', since === undefined ? nowMs + AHEAD_MS : daysAfter(since, 1) - 1);
  return Object.entries({ since, until }).flatMap(([name, ms]): [string, string][] =>
    ms === undefined ? [] : [[name, String(ms)]],
  );
}

/** The same time of day on another day, which is not a multiple of 24 hours away when the clocks change. */
function daysAfter(ms: number, days: number): number {
  const date = new Date(ms);
  return date.setDate(date.getDate() + days);
}

function ago(text: string, nowMs: number): number | undefined {
  if (text === 'now') return nowMs;
  if (!DURATION.test(text)) return undefined;
  const parts = [...text.matchAll(/(\d{1,6})([smhd])/g)];
  return parts.reduce((ms, [, count, unit = '']) => ms - Number(count) * (UNITS_MS[unit] ?? 0), nowMs);
}

/** The last time with this time of day that is not after `latestMs`; NaN if the text is no time of day. */
function lastTimeOfDay(clock: string, bound: Bound, latestMs: number): number {
  // In another zone, it may be the next or the previous day.
  const times = [1, 0, -1, -2].map((days) => timeOn(new Date(daysAfter(latestMs, days)), clock, bound));
  return times.find((ms) => ms <= latestMs) ?? NaN;
}

/** The time in a text that begins with a day; NaN if there is no such time. A day without a year is at most one day ahead. */
function dated(text: string, bound: Bound, nowMs: number): number | undefined {
  const found = DAYS.map((pattern) => pattern.exec(text)).find((match) => match !== null);
  if (!found) return undefined;
  const { day, month = '', year } = found.groups ?? {};
  const index = /\d/.test(month) ? Number(month) - 1 : MONTHS.indexOf(month);
  const tomorrow = new Date(daysAfter(nowMs, 1));
  const dayIn = (some: number): Date => new Date(some, index, Number(day));
  const lastYear = tomorrow.getFullYear() - Number(dayIn(tomorrow.getFullYear()) > tomorrow);
  const date = dayIn(Number(year ?? lastYear));
  if (date.getMonth() !== index) return NaN;
  const clock = text.slice(found[0].length);
  if (clock !== '') return timeOn(date, clock, bound);
  return bound === 'since' ? date.getTime() : daysAfter(date.getTime(), 1) - 1;
}

/** The first or last millisecond of the minute or second that `clock` names on a day; NaN if it names none. */
function timeOn(day: Date, clock: string, bound: Bound): number {
  const [, hours, minutes, seconds, fraction, zone] = CLOCK.exec(clock) ?? [];
  const date = [day.getFullYear(), day.getMonth(), day.getDate()] as const;
  const time = [Number(hours), Number(minutes), Number(seconds ?? 0)] as const;
  const wholeMs =
    zone === undefined ? new Date(...date, ...time).getTime() : Date.UTC(...date, ...time) - aheadMs(zone);
  if (fraction !== undefined) return wholeMs + Math.round(SECOND_MS * Number(fraction));
  return bound === 'since' ? wholeMs : wholeMs + (seconds === undefined ? MINUTE_MS : SECOND_MS) - 1;
}

/** How far a zone is ahead of UTC. */
function aheadMs(zone: string): number {
  const [, sign, hours = 0, minutes = 0] = /([+-])(\d\d):(\d\d)/.exec(zone) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS);
}
