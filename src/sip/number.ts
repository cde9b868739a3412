import { decimal } from '../common/decimal.ts';

/**
 * The number of seconds at the start of a Retry-After (RFC 3261 §20.33), Min-SE (RFC 4028 §5) or Expires value.
 * Parameters and comments after it are ignored; undefined when the value starts with no number below 2^31.
 */
export function parseDeltaSeconds(value: string): number | undefined {
  return decimal(/^\d+/.exec(value)?.[0] ?? '');
}
