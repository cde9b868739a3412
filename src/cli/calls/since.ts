import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { UsageError } from '../../runtime/usage-error.ts';

const UNITS_MS: Readonly<Record<string, number>> = { s: SECOND_MS, m: MINUTE_MS, h: HOUR_MS, d: DAY_MS };
const DURATION = /^(?:\d{1,6}[smhd])+$/;
const TIME_OF_DAY = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;
const DATE = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?)?$/;

/** Without a start, a time of day that is at most this far ahead ends a period today, and not yesterday. */
const AHEAD_MS = HOUR_MS;

/**
 * Converts `since` and `until` as a user types them into filters for the pods, in ms since 1970. A time without a zone is a local one, and
 * a time of day in `until` is the first one after `since`. Throws UsageError.
 */
export function periodFilters(typed: URLSearchParams, nowMs: number): [string, string][] {
  const { since, until } = Object.fromEntries(typed);
  const sinceMs = since === undefined ? undefined : timeMs('since', since, nowMs, nowMs);
  const latestMs = sinceMs === undefined ? nowMs + AHEAD_MS : dayAfter(sinceMs) - 1;
  const untilMs = until === undefined ? undefined : timeMs('until', until, nowMs, latestMs);
  return Object.entries({ since: sinceMs, until: untilMs }).flatMap(([name, ms]): [string, string][] =>
    ms === undefined ? [] : [[name, String(ms)]],
  );
}

function timeMs(option: string, text: string, nowMs: number, latestMs: number): number {
  const ms = ago(text, nowMs) ?? lastTimeOfDay(text, latestMs) ?? dated(text);
  if (ms === undefined || Number.isNaN(ms))
    throw new UsageError(`--${option} must be like 10m, 1h30m, 14:03 or 2026-12-24T14:03:00Z, not ${text}`);
  return Math.max(0, ms);
}

/** The same time of day on the next day, which is not 24 hours later when the clocks change. */
function dayAfter(ms: number): number {
  const date = new Date(ms);
  return date.setDate(date.getDate() + 1);
}

function ago(text: string, nowMs: number): number | undefined {
  if (text === 'now') return nowMs;
  if (!DURATION.test(text)) return undefined;
  const parts = [...text.matchAll(/(\d{1,6})([smhd])/g)];
  return parts.reduce((ms, [, count, unit = '']) => ms - Number(count) * (UNITS_MS[unit] ?? 0), nowMs);
}

/** The last time with this time of day that is not after `latestMs`. */
function lastTimeOfDay(text: string, latestMs: number): number | undefined {
  const [, hours, minutes, seconds = '0'] = TIME_OF_DAY.exec(text) ?? [];
  if (hours === undefined) return undefined;
  const date = new Date(latestMs);
  date.setHours(Number(hours), Number(minutes), Number(seconds), 0);
  if (date.getTime() > latestMs) date.setDate(date.getDate() - 1);
  return date.getTime();
}

function dated(text: string): number | undefined {
  if (!DATE.test(text)) return undefined;
  // JavaScript would take a date without a time as one in UTC.
  return Date.parse(text.includes(':') ? text : `${text}T00:00`);
}
