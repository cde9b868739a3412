import { hex32 } from '../../common/hex.ts';
import { MAGIC_COOKIE } from '../../sip/index.ts';

/** A new branch: the magic cookie and 24 random hex digits (RFC 3261 §8.1.1.7). */
export function createBranch(random: () => number): string {
  let digits = '';
  while (digits.length < 24) digits += hex32(random() * 2 ** 32);
  return MAGIC_COOKIE + digits;
}
