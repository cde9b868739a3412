import { timingSafeEqual } from 'node:crypto';

/** Compares two secrets, and takes the same time for all strings of the right length. */
export function areEqualSecrets(one: string, other: string): boolean {
  const [left, right] = [Buffer.from(one), Buffer.from(other)];
  return left.length === right.length && timingSafeEqual(left, right);
}
