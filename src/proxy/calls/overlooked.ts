import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from './call.ts';

/** Reports a call for which a sweep has found something due, although no event or deadline had announced that. */
export function reportOverlooked({ log }: Pick<Runtime, 'log'>, { phase, record }: Call): void {
  const fields = { code: 'CALL_OVERLOOKED', dialog: publicPartOf(record.id), phase: phase.name };
  log.error('a call was not reviewed in time', fields);
}
