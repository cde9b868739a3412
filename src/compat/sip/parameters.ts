import * as current from '../../sip/parameters.ts';
import { unquote } from '../../sip/quoted-string.ts';

/** A name, and a value that may be quoted. */
const PARAMETER = /;([^;=]*)(?:=\s*("(?:[^"\\]|\\[^])*"|[^;]*))?/g;

/** @deprecated Use `headerParam`. */
export class Parameters extends current.Parameters {
  /** As written, from the first semicolon; '' when there are none. */
  readonly text: string;

  constructor(text: string) {
    super(text);
    this.text = text;
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  /** All parameters in order: the name as written, and the value without quotes. */
  entries(): [name: string, value: string][] {
    return [...this.text.matchAll(PARAMETER)].map(([, name = '', value = '']) => [
      name.trim(),
      unquote(value.trim()),
    ]);
  }

  override toString(): string {
    return this.text;
  }
}

/** The header value with the parameter replaced in place, or added at the end; '' writes a parameter without a value. */
export function withParam(value: string, name: string, parameter: string): string {
  if (parameter !== '') return current.withParam(value, name, parameter);
  // No header value has a line feed, so it marks the place.
  return current.withParam(value, name, '\n').replace('=\n', '');
}
