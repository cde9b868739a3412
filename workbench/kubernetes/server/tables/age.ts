import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../../../src/common/time-units.ts';

/** How long ago something was, as kubectl writes it: two units while the first is small, one when it is not. */
export function ageText(since: string | undefined, nowMs: number): string {
  const thenMs = Date.parse(since ?? '');
  return Number.isNaN(thenMs) ? '<unknown>' : durationText(nowMs - thenMs);
}

/** A duration as k8s.io/apimachinery's HumanDuration() writes it. */
export function durationText(ms: number): string {
  if (ms < 0) return '0s';
  if (ms < 2 * MINUTE_MS) return `${Math.floor(ms / SECOND_MS)}s`;
  if (ms < 10 * MINUTE_MS) return twoUnits(ms, [MINUTE_MS, 'm'], [SECOND_MS, 's']);
  if (ms < 3 * HOUR_MS) return `${Math.floor(ms / MINUTE_MS)}m`;
  if (ms < 8 * HOUR_MS) return twoUnits(ms, [HOUR_MS, 'h'], [MINUTE_MS, 'm']);
  if (ms < 2 * DAY_MS) return `${Math.floor(ms / HOUR_MS)}h`;
  if (ms < 8 * DAY_MS) return twoUnits(ms, [DAY_MS, 'd'], [HOUR_MS, 'h']);
  return `${Math.floor(ms / DAY_MS)}d`;
}

function twoUnits(
  ms: number,
  [large, largeName]: [number, string],
  [small, smallName]: [number, string],
): string {
  const rest = Math.floor((ms % large) / small);
  return `${Math.floor(ms / large)}${largeName}${rest === 0 ? '' : `${rest}${smallName}`}`;
}
