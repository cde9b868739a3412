import { isPlainObject } from '../../common/plain-object.ts';

/** The state of the brake on planned moves, which release 0.6 reports only by the beginning of a text. */
export function brakeStateIn(text: unknown): 'Holding' | 'Trying' | undefined {
  if (typeof text !== 'string') return undefined;
  if (text.startsWith('calls stay at their pod')) return 'Holding';
  return text === 'a few calls move first' ? 'Trying' : undefined;
}

/** Adds `brakeState` to an object of release 0.6, which has the brake's text in the field `textField`. */
export function withBrakeState(given: unknown, textField: string): unknown {
  if (!isPlainObject(given) || given['brakeState'] !== undefined) return given;
  const brakeState = brakeStateIn(given[textField]);
  return brakeState === undefined ? given : { ...given, brakeState };
}
