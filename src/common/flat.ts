/** V8 always copies substrings and concatenations that are shorter than this. */
const ALWAYS_FLAT_BELOW = 13;

/** A copy of the text in its own memory. A plain substring of a message keeps the whole message in memory. */
export function flat<Text extends string>(text: Text): Text;
export function flat(text: string): string {
  if (text.length < ALWAYS_FLAT_BELOW) return text;
  // join() copies its parts into a new string; slice() and + only reference them.
  return [text.slice(0, 1), text.slice(1)].join('');
}
