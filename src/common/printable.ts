/**
 * Writes control characters as `\x1b`, and those that change the direction of text as `\u202e`, so that text from the network can neither
 * control the terminal nor reorder what stands beside it.
 */
export function printable(text: string): string {
  return text
    .replaceAll(/\p{Cc}/gu, (character) => `\\x${hexOf(character)}`)
    .replaceAll(/\p{Bidi_Control}/gu, unicodeEscape);
}

/**
 * Escapes the control and bidirectional characters that `JSON.stringify` leaves as they are. The JSON value stays the
 * same.
 */
export function printableJson(json: string): string {
  return json.replaceAll(/[\u007f-\u009f\p{Bidi_Control}]/gu, unicodeEscape);
}

function unicodeEscape(character: string): string {
  return `\\u${hexOf(character).padStart(4, '0')}`;
}

function hexOf(character: string): string {
  return character.charCodeAt(0).toString(16).padStart(2, '0');
}
