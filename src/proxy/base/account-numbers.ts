import { MIN_PUBLIC_DIGITS, plainNumber, type Dialing } from '../../common/phone-number.ts';
import { e164Of } from '../../numbers/dialing.ts';

/** No account has a longer number. */
export const MAX_NUMBER_LENGTH = 32;

/** A number, or a prefix with its `*`, as tables of accounts compare it. A public number is the same with `+`, `00` or neither. */
export function numberKey(text: string): string {
  const plain = plainNumber(text).replace(/^00/, '+');
  return plain.length > MIN_PUBLIC_DIGITS ? plain.replace(/^\+/, '') : plain;
}

/** The keys of all numbers and prefixes that cover the user of a URI, the closest first. */
export function numberKeysFor(user: string, dialing: Dialing | undefined): string[] {
  const plain = plainNumber(user);
  if (plain.length > MAX_NUMBER_LENGTH || !/^\+?\d+$/.test(plain)) return [];
  const spellings = [...new Set([(dialing && e164Of(plain, dialing)) ?? plain, plain])];
  const prefixes = spellings.flatMap((number) =>
    Array.from(number, (_, cut) => `${number.slice(0, number.length - cut)}*`),
  );
  return [...spellings, ...prefixes].map(numberKey);
}
