import { MIN_PUBLIC_DIGITS, plainNumber, type Dialing } from '../../../common/phone-number.ts';
import { e164Of, inFormat } from '../../../numbers/dialing.ts';

/** No account has a longer number. */
export const MAX_NUMBER_LENGTH = 32;

/** A number, a block such as `12XX`, or a prefix with its `*`, as tables of accounts compare it. A public number is the same with `+`, `00` or neither. */
export function numberKey(text: string): string {
  const plain = plainNumber(text).replace(/^00/, '+');
  return plain.length > MIN_PUBLIC_DIGITS ? plain.replace(/^\+/, '') : plain;
}

/** The keys of all numbers, blocks and prefixes that cover the user of a URI, the closest first. */
export function numberKeysFor(user: string, dialing: Dialing | undefined): string[] {
  const plain = plainNumber(user);
  if (plain.length > MAX_NUMBER_LENGTH || !/^\+?\d+$/.test(plain)) return [];
  const spellings = [...new Set([...publicSpellings(plain, dialing), plain])];
  const longest = Math.max(...spellings.map(({ length }) => length));
  const covering = Array.from({ length: longest }, (_, cut) =>
    spellings
      .filter(({ length }) => cut < length)
      .map((number) => number.slice(0, number.length - cut))
      .flatMap((stem) => [stem + 'X'.repeat(cut), `${stem}*`]),
  );
  return [...spellings, ...covering.flat()].map(numberKey);
}

/** The spellings in which a table may have a public number: E.164, or as the endpoints of the listener dial it. */
function publicSpellings(plain: string, dialing: Dialing | undefined): string[] {
  const e164 = dialing && e164Of(plain, dialing);
  return dialing && e164
    ? [e164, inFormat(e164, 'National', dialing), inFormat(e164, 'International', dialing)]
    : [];
}
