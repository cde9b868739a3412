const COMMON_METHODS: readonly string[] = ['INVITE', 'ACK', 'BYE', 'OPTIONS', 'REGISTER', 'UPDATE', 'INFO'];

/** The method from `start` to `end` of a text. A common one is returned as a constant, which V8 compares and looks up by its address. */
export function methodIn(text: string, start: number, end: number): string {
  for (const method of COMMON_METHODS)
    if (method.length === end - start && text.startsWith(method, start)) return method;
  return text.slice(start, end);
}
