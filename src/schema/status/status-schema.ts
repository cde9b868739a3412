import { MAX_EPOCH } from '../../common/epoch.ts';
import { MOVE_CAUSES, type MoveCause } from './move-causes.ts';
import { Invalid, list, object, value } from '../base/schema.ts';
import type { Schema, ValueOf } from '../base/schema.ts';
import { anyText, choice } from '../base/schema-value.ts';

// What the statuses of SipClusters and DialogShards share. The operator writes a status and reads it back. Anyone may have
// edited it, so it is sanitised before use. Defaults replace malformed values; a required field that is malformed invalidates
// its whole object.

/**
 * A number that is not negative. The CRD declares an integer, but fractions are accepted too: they occur only if
 * someone has edited the status.
 */
export const count: Schema<number> = value({ type: 'integer', format: 'int64', minimum: 0 }, (given) =>
  typeof given === 'number' && Number.isFinite(given) && given >= 0
    ? given
    : new Invalid('CONFIG_VALUE', 'must be a number, 0 or higher'),
);

/** A number from 0 to `maximum`. */
export function upTo(maximum: number): Schema<number> {
  return value({ type: 'integer', format: 'int64', minimum: 0, maximum }, (given) =>
    typeof given === 'number' && given >= 0 && given <= maximum
      ? given
      : new Invalid('CONFIG_VALUE', `must be a number from 0 to ${maximum}`),
  );
}

/** An epoch, or the number of a roster. */
export const epoch: Schema<number> = upTo(MAX_EPOCH);

/** A time in RFC 3339. */
export const time: Schema<string> = { ...anyText, json: { type: 'string', format: 'date-time' } };

/** The cause of a move. The CRDs do not list the causes, so that a newer operator can write one that they do not know. */
export const cause: Schema<MoveCause> = value({ type: 'string' }, (given) => {
  if (typeof given !== 'string') return new Invalid('CONFIG_TYPE', 'must be a string');
  return given in MOVE_CAUSES ? (given as MoveCause) : 'Unknown';
});

/** The field `conditions` of a status. */
export const conditions = list(
  object({
    type: { schema: anyText, doc: 'Type of the condition, such as Ready.' },
    status: { schema: choice('True', 'False', 'Unknown'), doc: 'Whether the condition holds.' },
    reason: { schema: anyText, doc: 'Reason in one word.' },
    message: { schema: anyText, doc: 'Human-readable details.' },
    observedGeneration: {
      schema: count,
      doc: 'metadata.generation of the spec that the condition refers to.',
      default: 0,
    },
    lastTransitionTime: { schema: time, doc: 'When the status of the condition last changed.' },
  }),
  { keys: ['type'] },
);

/** The field `observedGeneration` of a status. */
export const observedGeneration = {
  schema: count,
  doc: 'metadata.generation of the spec that this status refers to.',
  default: 0,
} as const;

/** The field `countedAt` of a status. */
export const countedAt = {
  schema: time,
  doc: 'When the dialogs were counted. A change of the counts alone is written at most once in ten seconds.',
  optional: true,
} as const;

/** A condition in the shape of metav1.Condition. */
export type Condition = ValueOf<typeof conditions>[number];
