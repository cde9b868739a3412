const BYTES: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Eight lower-case hex digits for a 32-bit number. `toString(16)` takes several times as long. */
export function hex32(value: number): string {
  let digits = '';
  for (let shift = 24; shift >= 0; shift -= 8) digits += BYTES[(value >>> shift) & 0xff] ?? '';
  return digits;
}
