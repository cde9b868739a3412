const TOKEN = /^[-\w.!%*+`'~]+$/;
const IS_TOKEN: readonly boolean[] = Array.from({ length: 128 }, (_, code) =>
  isToken(String.fromCharCode(code)),
);

/** Whether a token may contain the character code (RFC 3261 §25.1). */
export function isTokenCode(code: number): boolean {
  return IS_TOKEN[code] === true;
}

/** Whether the text is a token (RFC 3261 §25.1). */
export function isToken(text: string): boolean {
  return TOKEN.test(text);
}
