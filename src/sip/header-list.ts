import { afterQuoted } from './quoted-string.ts';
import { indexOrEnd, skipWhitespace, trimEnd } from './whitespace.ts';

/**
 * The elements of a comma list (RFC 3261 §7.3.1). Commas inside quotes or angle brackets do not separate; empty elements
 * are left out.
 */
export function splitList(value: string): string[] {
  const elements: string[] = [];
  let start = 0;
  let at = 0;
  // The next quote and the next bracket are searched again only once the scan has passed them, to keep the time linear.
  let quote = -1;
  let open = -1;
  for (;;) {
    const comma = indexOrEnd(value, ',', at);
    if (quote < at) quote = indexOrEnd(value, '"', at);
    if (open < at) open = indexOrEnd(value, '<', at);
    if (comma <= quote && comma <= open) {
      pushTrimmed(value, start, comma, elements);
      if (comma === value.length) return elements;
      start = at = comma + 1;
    } else {
      at = quote < open ? afterQuoted(value, quote) : indexOrEnd(value, '>', open);
    }
  }
}

/** The first element of a comma list, '' when there is none. */
export function firstOfList(value: string): string {
  return value.includes(',') ? (splitList(value)[0] ?? '') : value;
}

function pushTrimmed(value: string, start: number, end: number, elements: string[]): void {
  const first = skipWhitespace(value, start, end);
  const last = trimEnd(value, first, end);
  if (last > first) elements.push(value.slice(first, last));
}
