import { firstOfList } from './header-list.ts';
import { H } from './header-names.ts';
import type { HeaderTable } from './header-table.ts';
import { withoutParam, withParam } from './parameters.ts';
import type { Via } from './via.ts';
import { cutTrimmed, unfolded } from './whitespace.ts';

/** Source address and port of a received message. */
export interface MessageSource {
  readonly address: string;
  readonly port: number;
}

/** A request as it was received. */
interface Received {
  readonly text: string;
  readonly headers: HeaderTable;
  /** The top Via; undefined when absent or malformed. */
  readonly via: Via | undefined;
}

/**
 * The text of a request with its source in the top Via: `received` when sent-by names another host (RFC 3261 §18.2.1),
 * `received` and `rport` when the sender requests it (RFC 3581 §4). Adjusts the positions in `headers`. A request without
 * a valid top Via stays unchanged.
 */
export function withSource({ headers, text, via }: Received, { address, port }: MessageSource): string {
  if (via === undefined || (via.rport === undefined && via.host === address)) return text;
  const line = headers.ids.indexOf(H.Via);
  const start = (headers.colons[line] ?? 0) + 1;
  const written = firstOfList(cutTrimmed(text, start, (headers.starts[line + 1] ?? 0) - 2));
  const withAddress = `${withPort(written, via, port)};received=${address}`;
  const at = text.indexOf(written, start);
  shiftAfter(headers, line, withAddress.length - written.length);
  // join() makes a string whose characters are faster to read than those of a concatenation.
  return [text.slice(0, at), withAddress, text.slice(at + written.length)].join('');
}

/** A Via on one line, without `received`, and with the port in its `rport`, if it has one. */
function withPort(written: string, { rport }: Via, port: number): string {
  const bare = withoutParam(unfolded(written), 'received');
  return rport === undefined ? bare : withParam(bare, 'rport', String(port));
}

function shiftAfter({ starts, colons }: HeaderTable, line: number, distance: number): void {
  for (let next = line + 1; next < starts.length; next++) {
    starts[next] = (starts[next] ?? 0) + distance;
    if (next < colons.length) colons[next] = (colons[next] ?? 0) + distance;
  }
}
