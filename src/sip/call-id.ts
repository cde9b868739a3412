/** The first Call-ID header, long or compact, folded or not. */
const CALL_ID = /\n(?:call-id|i)[ \t]*:[ \t]*(?:\r?\n[ \t]+)?([^\r\n \t]+)/i;

/** The Call-ID of a message, found without parsing it; '' if it has none. */
export function callIdIn(text: string): string {
  return CALL_ID.exec(text)?.[1] ?? '';
}
