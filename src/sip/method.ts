const COMMON_METHODS: readonly string[] = ['INVITE', 'ACK', 'BYE', 'OPTIONS', 'REGISTER', 'UPDATE', 'INFO'];

/** The method from `start` to `end` of a text. A common one is returned as a constant, which V8 compares and looks up by its address. */
export function methodIn(text: string, start: number, end: number): string {
  const method = text.slice(start, end);
  return COMMON_METHODS[COMMON_METHODS.indexOf(method)] ?? method;
}
