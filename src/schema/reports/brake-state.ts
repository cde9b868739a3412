import { withBrakeState } from '../../compat/stored/brake-texts.ts';
import type { Schema, ValueOf } from '../base/schema.ts';
import { choice } from '../base/schema-value.ts';

export const brakeStateSchema = choice('Trying', 'Holding');

/** `Trying`: a planned move waits for its trial calls. `Holding`: the calls stay, because a peer does not follow. */
export type BrakeState = ValueOf<typeof brakeStateSchema>;

/**
 * The first words of the reason for a delayed move, in each state of the brake. Operators and commands of 0.6 recognise
 * the state by these words, so they must not change.
 */
export const BRAKE_TEXTS: Readonly<Record<BrakeState, string>> = {
  Trying: 'a few calls move first',
  Holding: 'calls stay at their pod',
};

/** The HTTP response header that has the state if the brake refuses a restart. */
export const BRAKE_HEADER = 'Rehome-Brake-State';

export const brakeStateField = {
  schema: brakeStateSchema,
  doc: 'Set if the brake on planned moves delays the move: Trying while a few calls move first, Holding if their peer does not follow.',
  optional: true,
} as const;

/**
 * Wraps the schema of an object with `brakeState`, so that it derives that field from the reason in `textField`.
 * Release 0.6 reports only the reason.
 */
export function fillingBrakeState<T>(textField: string, schema: Schema<T>): Schema<T> {
  return { ...schema, sanitise: (given) => schema.sanitise(withBrakeState(given, textField)) };
}
