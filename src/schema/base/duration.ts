import { HOUR_MS, MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';

/** The units in which durations are written, as Kubernetes writes them. */
const UNITS_MS = { ms: 1, s: SECOND_MS, m: MINUTE_MS, h: HOUR_MS } as const;

/** The units that are read, with their spellings. */
const SPELLINGS: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|msecs?|milliseconds?)$/i, UNITS_MS.ms],
  [/^(?:s|secs?|seconds?)$/i, UNITS_MS.s],
  // Only a lower-case `m` is accepted, since `M` might mean months.
  [/^m$/, UNITS_MS.m],
  [/^(?:mins?|minutes?)$/i, UNITS_MS.m],
  [/^(?:h|hrs?|hours?)$/i, UNITS_MS.h],
  [/^(?:d|days?)$/i, 24 * UNITS_MS.h],
  [/^(?:w|weeks?)$/i, 7 * 24 * UNITS_MS.h],
];

/** Regular expression (RE2) for the API server. It accepts everything that `parseDuration` does, and some unknown units. */
export const DURATION =
  '^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\\w*) *)+$';
const NUMBER = /^(?:\d+(?:\.\d+)?|\.\d+)$/;
const PART = /([\d.]+) *([a-z]+) */giy;

/** Milliseconds of a string such as `500ms`, `1.5s`, `1h30m` or `5 minutes`; a number alone is seconds. Undefined if malformed. */
export function parseDuration(text: string): number | undefined {
  if (NUMBER.test(text)) return Math.round(Number(text) * SECOND_MS);
  let ms = 0;
  let length = 0;
  for (const [part, number = '', unit = ''] of text.matchAll(PART)) {
    const size = SPELLINGS.find(([spelling]) => spelling.test(unit))?.[1];
    if (size === undefined || !NUMBER.test(number)) return undefined;
    ms += Number(number) * size;
    length += part.length;
  }
  return length > 0 && length === text.length ? Math.round(ms) : undefined;
}

/** Writes milliseconds in the largest unit that gives a whole number. */
export function formatDuration(ms: number): string {
  const [unit, size] = Object.entries(UNITS_MS).findLast(([, each]) => ms >= each && ms % each === 0) ?? [
    's',
    1,
  ];
  return `${ms / size}${unit}`;
}
