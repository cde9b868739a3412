/** `{caller}`, `{called}`, `{account}`, or `{header:Name}` with the name. */
const PLACEHOLDER = /\{(caller|called|account|header:([\w!%*+.`'~-]+))\}/g;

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

/** The value of a header with its placeholders filled in; undefined if one of them has nothing to say. */
export function withPlaceholders(template: string, values: PlaceholderValues): string | undefined {
  const lacking: string[] = [];
  const filled = template.replace(
    PLACEHOLDER,
    (_match, name: 'account' | 'called' | 'caller', header: string | undefined, at: number) => {
      const value =
        (header === undefined ? values[name] : values.header(header))?.slice(0, MAX_INSERTED) ?? '';
      if (value === '') lacking.push(name);
      return escaped(value.replace(/[^ -~\x80-\xff]+/g, ' '), template.slice(0, at), header !== undefined);
    },
  );
  return lacking.length === 0 ? filled : undefined;
}

/** A value stays within its quotation marks, its URI or its parameter. Only a header that stands by itself keeps its structure. */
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
