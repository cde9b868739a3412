import { HOUR_SECONDS, MINUTE_SECONDS } from '../common/time-units.ts';
import { printable } from '../common/printable.ts';
import { podNameOf } from '../schema/base/member-id.ts';

/** How many entries a pod has, and which of them its answer lists. */
export interface ListCount {
  readonly pod: string;
  readonly total: number;
  readonly shown: number;
  readonly end: 'first' | 'last';
}

/** Such as `edge-0: 300 calls, the first 100 shown`. */
export function countText({ end, pod, shown, total }: ListCount, noun: string): string {
  const part = shown < total ? `, the ${end} ${shown} shown (see --limit)` : '';
  return `${printable(podNameOf(pod))}: ${total} ${noun}${total === 1 ? '' : 's'}${part}`;
}

/** Such as `45s`, `3m05s` or `2h10m`. */
export function durationText(seconds: number): string {
  const minutes = Math.floor(seconds / MINUTE_SECONDS);
  if (minutes === 0) return `${seconds}s`;
  if (seconds < HOUR_SECONDS) return `${minutes}m${twoDigits(seconds % MINUTE_SECONDS)}s`;
  return `${Math.floor(seconds / HOUR_SECONDS)}h${twoDigits(minutes % 60)}m`;
}

/** The time of day on this machine, after month and day unless it is today. */
export function localTimeText(time: Date, now: Date): string {
  const clock = [time.getHours(), time.getMinutes(), time.getSeconds()].map(twoDigits).join(':');
  if (time.toDateString() === now.toDateString()) return clock;
  return `${twoDigits(time.getMonth() + 1)}-${twoDigits(time.getDate())} ${clock}`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, '0');
}
