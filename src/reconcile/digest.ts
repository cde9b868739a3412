import { hex32 } from '../common/hex.ts';
import type { ControlState } from '../schema/reports/control.ts';
import { fnv1a } from '../common/fnv.ts';
import { memoised } from '../common/memoised.ts';

const SECOND_BASIS = 0x2f0b4a17;

/** A hash of 16 hex digits, independent of the order of keys; not cryptographic. */
export function digest(value: unknown): string {
  const text = canonicalText(value);
  return hex32(fnv1a(text)) + hex32(fnv1a(text, SECOND_BASIS));
}

const digestOfPart = memoised<object, string>(digest);

/** The state of a pod before its link adds term and revision. */
export type StateForPod = Omit<ControlState, 'term' | 'revision'>;

/** The hash in `ObservedPod.sentState`. */
export function stateDigest(state: StateForPod): string {
  const { routes, settings, targets } = state;
  const large = [routes, targets, settings].map((part) => part && digestOfPart(part));
  return digest({ ...state, routes: undefined, targets: undefined, settings: undefined, large });
}

/** JSON with sorted keys; undefined fields are left out. */
export function canonicalText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalText).join(',')}]`;
  if (typeof value !== 'object' || value === null)
    return value === undefined ? 'null' : JSON.stringify(value);
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([key, field]) => `${JSON.stringify(key)}:${canonicalText(field)}`);
  return `{${fields.join(',')}}`;
}
