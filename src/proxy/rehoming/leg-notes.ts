import type { DialogRecord } from '../../dialog/record.ts';
import type { RehomeEffect } from '../../rehoming/index.ts';
import type { Decisions } from '../base/decisions.ts';

const HOME = ['the caller sends to this pod now', 'the callee sends to this pod now'] as const;

/** Tells the trace of a call how the re-homing of one leg went. */
export function noteLeg(
  decisions: Decisions,
  record: DialogRecord,
  effect: RehomeEffect & { type: 'home' | 'kept' },
): void {
  if (effect.type === 'home') {
    decisions.aboutCall(record, 'home', HOME[effect.leg]);
    return;
  }
  const side = effect.leg === 0 ? 'caller' : 'callee';
  decisions.aboutCall(
    record,
    'away',
    `could not re-home the ${side}, and tries again later: ${effect.reason}`,
  );
}
