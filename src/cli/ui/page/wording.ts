import { MINUTE_MS } from '../../../common/time-units.ts';

/** "1 call", "2 calls". */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

/** The local time of day, such as 14:03:20. */
export function timeOfDay(ms: number): string {
  return new Date(ms).toLocaleTimeString('en-GB');
}

/** The local day and time, such as 24 Dec 14:03:20. */
export function dayAndTime(ms: number): string {
  return `${new Date(ms).toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${timeOfDay(ms)}`;
}

/** The local date and time with its zone, such as 2026-12-24 14:03:20.412 UTC+01:00. */
export function localTime(ms: number): string {
  const aheadMs = -new Date(ms).getTimezoneOffset() * MINUTE_MS;
  const offset = `${aheadMs < 0 ? '-' : '+'}${new Date(Math.abs(aheadMs)).toISOString().slice(11, 16)}`;
  return utcTime(ms + aheadMs) + (aheadMs === 0 ? '' : offset);
}

/** Date and time in UTC, which means the same to the reader of a ticket. */
export function utcTime(ms: number): string {
  return new Date(ms).toISOString().replace('T', ' ').replace('Z', ' UTC');
}

/** The time since a start, such as +1.250. */
export function secondsSince(startMs: number, atMs: number): string {
  return `${atMs < startMs ? '' : '+'}${((atMs - startMs) / 1000).toFixed(3)}`;
}

/** Why something has failed. */
export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
