import { firstOfList } from './header-list.ts';
import { H } from './header-names.ts';
import type { HeaderTable } from './header-table.ts';
import { parseVia, withReceived, type Via } from './via.ts';
import { cutTrimmed, unfolded } from './whitespace.ts';

/** Source address and port of a received message. */
export interface MessageSource {
  readonly address: string;
  readonly port: number;
}

/** A request whose top Via has been marked with its source address. */
interface Marked {
  readonly text: string;
  /** The top Via, if it has been parsed. */
  readonly via: Via | undefined;
}

/**
 * The text of a request with its source in the top Via: `received` when sent-by names another host (RFC 3261 §18.2.1),
 * `received` and `rport` when the sender requests it (RFC 3581 §4). Adjusts the positions in `headers`. A request without
 * a valid top Via stays unchanged.
 */
export function withSource(text: string, headers: HeaderTable, { address, port }: MessageSource): Marked {
  const line = headers.ids.indexOf(H.Via);
  if (line < 0) return { text, via: undefined };
  const start = (headers.colons[line] ?? 0) + 1;
  const written = firstOfList(cutTrimmed(text, start, (headers.starts[line + 1] ?? 0) - 2));
  const value = headers.mayHaveFolds ? unfolded(written) : written;
  const via = parseVia(value);
  if (via === undefined || (via.rport === undefined && via.host === address)) return { text, via };
  const marked = withReceived(value, via, address, port);
  const at = text.indexOf(written, start);
  shiftAfter(headers, line, marked.value.length - written.length);
  // join() makes a string whose characters are faster to read than those of a concatenation.
  return {
    text: [text.slice(0, at), marked.value, text.slice(at + written.length)].join(''),
    via: marked.via,
  };
}

function shiftAfter({ starts, colons }: HeaderTable, line: number, distance: number): void {
  for (let next = line + 1; next < starts.length; next++) {
    starts[next] = (starts[next] ?? 0) + distance;
    if (next < colons.length) colons[next] = (colons[next] ?? 0) + distance;
  }
}
