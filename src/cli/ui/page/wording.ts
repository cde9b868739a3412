/** "1 call", "2 calls". */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

/** The local time of day, such as 14:03:20. */
export function timeOfDay(ms: number): string {
  return new Date(ms).toLocaleTimeString('en-GB');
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
