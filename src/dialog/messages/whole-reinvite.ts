import {
  H,
  MessageEdit,
  parseMessage,
  parseUri,
  SipMessage,
  withUser,
  type HeaderId,
} from '../../sip/index.ts';
import { forwardInvite } from './forward-request.ts';
import { withBranch, type LegHop } from '../addresses/hop.ts';
import type { EditableRecord } from '../record/record.ts';

/** The headers that belong to the first INVITE's transaction, path, body or negotiation, and not to its call. */
const NOT_REPEATED: ReadonlySet<HeaderId> = new Set([
  H.Malformed,
  H.Route,
  H.Authorization,
  H.ProxyAuthorization,
  H.ContentType,
  H.ContentEncoding,
  H.ContentDisposition,
  H.ContentLanguage,
  H.MimeVersion,
  H.Require,
  H.Supported,
  H.SessionExpires,
  H.MinSE,
  H.Expires,
  H.Replaces,
  H.Join,
]);

/** The INVITE with the headers that another pod has sent to the callee of this record when it forwarded `given`. */
export function sentInvite(
  record: EditableRecord,
  given: SipMessage,
  hop: LegHop | undefined,
): SipMessage | undefined {
  const [caller, callee] = record.legs;
  const draft: EditableRecord = { ...record, legs: [{ ...caller }, { ...callee }] };
  const sent = hop && parseMessage(forwardInvite(draft, given, withBranch(hop, '')).text);
  return sent instanceof SipMessage ? sent : undefined;
}

/**
 * Adds to a re-INVITE what the first INVITE has said about the call, for a server that takes any INVITE for a new
 * call: the further headers, and the called user if the server's Contact names none. It leaves out `100rel`, since
 * nobody would send the PRACK.
 */
export function wholeReinvite(text: string, first: SipMessage, calledUri: string): string {
  const reinvite = parseMessage(text);
  if (!(reinvite instanceof SipMessage)) return text;
  const edit = new MessageEdit(reinvite);
  const called = /^sips?:([^@:]+)@/i.exec(calledUri)?.[1];
  if (called !== undefined && parseUri(reinvite.requestUri)?.user === '')
    edit.requestLine('INVITE', withUser(reinvite.requestUri, called));
  const supported = reinvite.list(H.Supported).filter((tag) => tag.toLowerCase() !== '100rel');
  edit.setAll(H.Supported, supported.length > 0 ? [supported.join(', ')] : []);
  const further = first.headers.ids.flatMap((id, line) => {
    const name = first.lineName(line);
    const isLeftOut = NOT_REPEATED.has(id) || reinvite.named(name) !== undefined;
    return isLeftOut ? [] : [`${name}: ${first.lineValue(line)}\r\n`];
  });
  return edit.toString().replace('\r\n\r\n', () => `\r\n${further.join('')}\r\n`);
}
