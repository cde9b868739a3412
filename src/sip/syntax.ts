import { H, headerName, type HeaderId } from './header-names.ts';
import type { SipMessage } from './message.ts';
import { parseNameAddr, uriBracket, uriOf, withUri } from './name-addr.ts';
import { parseVia } from './via.ts';

/** The fault of a message as a reason phrase; undefined for a correct message. */
export type Fault = string | undefined;

/** Header fields that every message has (RFC 3261 §8.1.1, §8.2.6.2). */
const MANDATORY: readonly HeaderId[] = [H.Via, H.From, H.To, H.CallId, H.CSeq];

/** Header fields that a message has at most once. */
const SINGLE: readonly HeaderId[] = [
  H.From,
  H.To,
  H.CallId,
  H.CSeq,
  H.MaxForwards,
  H.ContentLength,
  H.ContentType,
];

const ADDRESS_LISTS: readonly HeaderId[] = [H.Contact, H.Route, H.RecordRoute];

const RFC1123_DATE =
  /^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun), \d\d (?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) \d{4} \d\d:\d\d:\d\d GMT$/i;

/** The first fault in the header fields of a request, for a relay or for the element that processes it. */
export function requestFault(request: SipMessage, isRelayed: boolean): Fault {
  return basicFault(request) ?? (isRelayed ? faultForRelay(request) : faultForRecipient(request));
}

/** The first fault for which a response cannot be matched to its request or forwarded. */
export function responseFault(response: SipMessage): Fault {
  return basicFault(response);
}

/** The checks that any message must pass to be matched and forwarded. The most basic fault is reported first. */
function basicFault(message: SipMessage): Fault {
  return (
    malformedLine(message) ??
    missingOrRepeatedHeader(message) ??
    malformedVia(message) ??
    malformedCSeq(message) ??
    malformedContentLength(message)
  );
}

/** A relay ignores faults in header fields that it does not use (RFC 3261 §16.3 item 1). */
function faultForRelay(request: SipMessage): Fault {
  return (
    malformedRelayedParty(request) ??
    malformedCallId(request) ??
    malformedTarget(request) ??
    malformedRecordRoute(request)
  );
}

function faultForRecipient(request: SipMessage): Fault {
  return (
    malformedParty(request) ??
    malformedCallId(request) ??
    malformedAddressList(request) ??
    malformedDate(request)
  );
}

function isAddress(value: string): boolean {
  return parseNameAddr(value) !== undefined;
}

function malformedLine(message: SipMessage): Fault {
  if (message.has(H.Malformed)) return 'Malformed Header Line';
  return hasBareCarriageReturn(message) ? 'Bare Carriage Return' : undefined;
}

/** A bare CR in the head would end a line for some peers and not for others. The parser has made each bare LF a CRLF. */
function hasBareCarriageReturn({ text, headers }: SipMessage): boolean {
  const end = headers.starts[headers.ids.length] ?? text.length;
  for (let at = text.indexOf('\r'); at >= 0 && at < end; at = text.indexOf('\r', at + 2)) {
    if (text.charCodeAt(at + 1) !== 10) return true;
  }
  return false;
}

function missingOrRepeatedHeader({ headers: { ids } }: SipMessage): Fault {
  for (const id of MANDATORY) if (!ids.includes(id)) return `Missing ${headerName(id)}`;
  for (const id of SINGLE)
    if (ids.includes(id, ids.indexOf(id) + 1)) return `More Than One ${headerName(id)}`;
  return undefined;
}

function malformedVia(message: SipMessage): Fault {
  const areValid = message.vias.every((via, at) => at === 0 || parseVia(via) !== undefined);
  return areValid && message.via !== undefined ? undefined : 'Malformed Via';
}

function malformedCSeq(message: SipMessage): Fault {
  return Number.isNaN(message.cseq) ? 'Malformed CSeq' : undefined;
}

function malformedParty(message: SipMessage): Fault {
  if (!isAddress(message.from)) return 'Malformed From';
  return isAddress(message.to) ? undefined : 'Malformed To';
}

/** How nearly every From and To is written. */
const USUAL_PARTY = /^(?:"[ +\w]*" ?|[ \w]*)<sip:[-+.:;=@\w]+>(?:;tag=[-.\w]+)?$/;

/** Checks only that the tags of From and To can be found: a relay needs nothing else of them. */
function malformedRelayedParty({ from, to }: SipMessage): Fault {
  if (!USUAL_PARTY.test(from) && !isTagged(withoutPlainName(from))) return 'Malformed From';
  return USUAL_PARTY.test(to) || isTagged(withoutPlainName(to)) ? undefined : 'Malformed To';
}

/** Whether it is clear where the header parameters start. */
function isTagged(value: string): boolean {
  if (isAddress(value)) return true;
  const uri = uriOf(value);
  return uri !== '' && uri === uri.trim() && uriBracket(value) >= 0 && isAddress(withUri(value, 'sip:any'));
}

function withoutPlainName(value: string): string {
  const open = value.indexOf('<');
  return open > 0 && !value.slice(0, open).includes('"') ? value.slice(open) : value;
}

function malformedCallId(message: SipMessage): Fault {
  return /^\S+$/.test(message.callId) ? undefined : 'Malformed Call-ID';
}

/** Checks the Contact of a request that sets the remote target (RFC 3261 §12.2, RFC 3311 §5.1). */
function malformedTarget(request: SipMessage): Fault {
  if (request.method !== 'INVITE' && request.method !== 'UPDATE') return undefined;
  const isMalformed = request.has(H.Contact) && request.contact === undefined;
  return isMalformed ? 'Malformed Contact' : undefined;
}

function malformedRecordRoute(message: SipMessage): Fault {
  return isAddressList(message, H.RecordRoute) ? undefined : 'Malformed Record-Route';
}

function malformedAddressList(message: SipMessage): Fault {
  const malformed = ADDRESS_LISTS.find((id) => !isAddressList(message, id));
  return malformed === undefined ? undefined : `Malformed ${headerName(malformed)}`;
}

function isAddressList(message: SipMessage, id: HeaderId): boolean {
  if (!message.has(id)) return true;
  const addresses = message.list(id);
  return addresses.length > 0 && addresses.every(isAddress);
}

/** A body may be this many bytes too short: some phones count a final line break that they do not send. */
const UNSENT_LINE_BREAK = 2;

/** RFC 3261 §18.3: a datagram shorter than its Content-Length is an error. */
function malformedContentLength(message: SipMessage): Fault {
  if (!message.has(H.ContentLength)) return undefined;
  const length = message.contentLength;
  if (length === undefined) return 'Malformed Content-Length';
  const missing = length - message.body.length;
  const isShorter = missing > (message.body === '' ? 0 : UNSENT_LINE_BREAK);
  return isShorter ? 'Body Shorter Than Content-Length' : undefined;
}

/** RFC 3261 §20.17: GMT only. */
function malformedDate(message: SipMessage): Fault {
  if (message.count(H.Date) > 1) return 'More Than One Date';
  const date = message.get(H.Date);
  return date === undefined || RFC1123_DATE.test(date) ? undefined : 'Malformed Date';
}
