import type { HeaderTable } from './header-table.ts';
import { SipMessage } from './message.ts';

/**
 * The message with other header fields. `changed` has an entry for each field: its new text, with the same name and
 * colon; '' to remove it; or undefined to keep it. The result is the same object if all are kept.
 */
export function withLines(message: SipMessage, changed: readonly (string | undefined)[]): SipMessage {
  if (changed.every((each) => each === undefined)) return message;
  const { headers, startLine, text } = message;
  const { starts } = headers;
  const kept: HeaderTable = { ids: [], starts: [], colons: [], mayHaveFolds: headers.mayHaveFolds };
  let out = text.slice(0, starts[0]);
  for (const [line, id] of headers.ids.entries()) {
    if (changed[line] === '') continue;
    const start = starts[line] ?? 0;
    kept.ids.push(id);
    kept.starts.push(out.length);
    kept.colons.push(out.length + (headers.colons[line] ?? 0) - start);
    out += changed[line] ?? text.slice(start, starts[line + 1]);
  }
  kept.starts.push(out.length);
  return new SipMessage(out + text.slice(starts[headers.ids.length]), startLine, kept);
}
