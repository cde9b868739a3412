import { HOUR_SECONDS, MINUTE_SECONDS } from '../../common/time-units.ts';
import { printable } from '../../common/printable.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { PodList } from '../../schema/reports/pod-report.ts';

/** The line that counts a pod's list, such as `edge-0: 300 calls, the first 100 shown`. */
export function countText({ pod, total }: PodList, noun: string, shown: number, end = 'first'): string {
  const part = shown < total ? `, the ${end} ${shown} shown (see --limit)` : '';
  return `${printable(podNameOf(pod))}: ${plural(total, noun)}${part}`;
}

/** A duration as text, such as `45s`, `3m05s` or `2h10m`. */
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

/** A number with its noun, such as `1 call` or `2 calls`. */
export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
