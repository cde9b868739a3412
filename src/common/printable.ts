/**
 * Writes control characters as `\x1b`, and those that change the direction of text as `\u202e`, so that text from the network can neither
 * control the terminal nor reorder what stands beside it.
 */
export function printable(text: string): string {
  return text
    .replaceAll(/\p{Cc}/gu, (character) => `\\x${hexOf(character)}`)
    .replaceAll(/\p{Bidi_Control}/gu, (character) => `\\u${hexOf(character).padStart(4, '0')}`);
}

/** Escapes the control characters above 0x7e in JSON, which has escaped all others. */
export function printableJson(json: string): string {
  if (!/[\u007f-\u009f]/.test(json)) return json;
  return json.replaceAll(/[\u007f-\u009f]/g, (character) => `\\u00${hexOf(character)}`);
}

function hexOf(character: string): string {
  return character.charCodeAt(0).toString(16).padStart(2, '0');
}
