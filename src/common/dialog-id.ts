/** Hex digits of the random part of a dialog's id: 72 bits. */
export const RANDOM_DIGITS = 18;
