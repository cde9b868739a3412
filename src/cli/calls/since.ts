import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { UsageError } from '../../runtime/usage-error.ts';

const UNITS_MS: Readonly<Record<string, number>> = { s: SECOND_MS, m: MINUTE_MS, h: HOUR_MS, d: DAY_MS };
const DURATION = /^(?:\d{1,6}[smhd])+$/;
const TIME_OF_DAY = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;
const DATE = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?)?$/;

/** The time that an option such as `--since` names, in ms since 1970. A time without a zone is one of this machine. Throws UsageError. */
export function sinceMs(text: string, nowMs: number, option = 'since'): number {
  const ms = ago(text, nowMs) ?? lastTimeOfDay(text, nowMs) ?? dated(text);
  if (ms === undefined || Number.isNaN(ms))
    throw new UsageError(`--${option} must be like 10m, 1h30m, 14:03 or 2026-12-24T14:03:00Z, not ${text}`);
  return Math.max(0, ms);
}

function ago(text: string, nowMs: number): number | undefined {
  if (!DURATION.test(text)) return undefined;
  const parts = [...text.matchAll(/(\d{1,6})([smhd])/g)];
  return parts.reduce((ms, [, count, unit = '']) => ms - Number(count) * (UNITS_MS[unit] ?? 0), nowMs);
}

/** The latest time with this time of day: today's, or yesterday's if today's is still to come. */
function lastTimeOfDay(text: string, nowMs: number): number | undefined {
  const [, hours, minutes, seconds = '0'] = TIME_OF_DAY.exec(text) ?? [];
  if (hours === undefined) return undefined;
  const date = new Date(nowMs);
  date.setHours(Number(hours), Number(minutes), Number(seconds), 0);
  if (date.getTime() > nowMs) date.setDate(date.getDate() - 1);
  return date.getTime();
}

function dated(text: string): number | undefined {
  if (!DATE.test(text)) return undefined;
  // JavaScript would take a date without a time as one in UTC.
  return Date.parse(text.includes(':') ? text : `${text}T00:00`);
}
