/** `{caller}`, `{called}`, `{account}`, or `{header:Name}` with the name. */
const PLACEHOLDER = /\{(caller|called|account|header:([\w!%*+.`'~-]+))\}/g;

/** A word in braces, with or without a name after a colon. JSON and UUIDs do not look like this. */
const LOOKALIKE = /\{(?![\da-f-]{32,36}\}) *[a-z][\w .-]*(?::[\w .-]*)?\}/gi;

/** The first bytes of a UTF-8 character, without its last one. */
const SPLIT_CHARACTER = /(?:[\xc2-\xdf]|[\xe0-\xef][\x80-\xbf]?|[\xf0-\xf4][\x80-\xbf]{0,2})$/;

/** Longer values of a header are cut off. */
const MAX_INSERTED = 256;

/** What a request gives to placeholders; undefined or '' for what it lacks. */
export interface PlaceholderValues extends Readonly<
  Record<'account' | 'called' | 'caller', string | undefined>
> {
  header(name: string): string | undefined;
}

export function hasPlaceholder(value: string): boolean {
  return value.includes('{') && value.search(PLACEHOLDER) >= 0;
}

/** The parts of a value that look like placeholders, but are none. */
export function unknownPlaceholders(value: string): string[] {
  return [...new Set(value.match(LOOKALIKE))].filter((each) => !hasPlaceholder(each));
}

/** The value of a header with its placeholders filled in; undefined if the request has no value for one of them. */
export function withPlaceholders(template: string, values: PlaceholderValues): string | undefined {
  const lacking: string[] = [];
  const filled = template.replace(
    PLACEHOLDER,
    (_match, name: 'account' | 'called' | 'caller', header: string | undefined, at: number) => {
      const value = shortened((header === undefined ? values[name] : values.header(header)) ?? '');
      if (value === '') lacking.push(name);
      return escaped(value.replace(/[^ -~\x80-\xff]+/g, ' '), template.slice(0, at), header !== undefined);
    },
  );
  return lacking.length === 0 ? filled : undefined;
}

/**
 * Cuts a value to `MAX_INSERTED` bytes without splitting a UTF-8 character. The string has one character for each byte.
 */
function shortened(value: string): string {
  return value.length > MAX_INSERTED ? value.slice(0, MAX_INSERTED).replace(SPLIT_CHARACTER, '') : value;
}

/**
 * Escapes a value so that it cannot break out of the quoted string, URI or parameter that `before` has begun. Only a
 * `{header:Name}` at the start of a list element is inserted unescaped.
 */
function escaped(value: string, before: string, isHeader: boolean): string {
  const outside = before.replace(/\\./g, '').replace(/"[^"]*"/g, '');
  const text = value.replace(PLACEHOLDER, '($1)');
  if (outside.includes('"')) return text.replace(/["\\]/g, '\\$&');
  if (isHeader && /(?:^|,)$/.test(outside.trimEnd())) return text;
  return text.replace(
    /[^\w.+*~!%-]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}
