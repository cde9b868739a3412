import {
  H,
  HeaderFilter,
  MessageEdit,
  parseMessage,
  SipMessage,
  uriOf,
  withoutUriHeaders,
  withUri,
  type HeaderId,
} from '../../sip/index.ts';

const PREFIX = 'x-rehome-';
const FILTER = new HeaderFilter([`${PREFIX}*`]);

/** Whether a header is one that only a pod may send to a server. */
export function isOwnHeader(name: string): boolean {
  return name.toLowerCase().startsWith(PREFIX);
}

/** A message without its `X-Rehome-*` headers. They are private to a pod and a server, and are never passed on. */
export function withoutOwnHeaders(message: SipMessage): SipMessage {
  const rest = hasOwnHeader(message) ? FILTER.apply(message) : message;
  if (rest.isRequest) return rest.method === 'REFER' ? withCleanUris(rest, H.ReferTo) : rest;
  return rest.status >= 300 ? withCleanUris(rest, H.Contact) : rest;
}

/**
 * Removes `X-Rehome-*` fields from the URIs in a header. An endpoint that follows a transfer or a redirection would copy
 * them into its request (RFC 3261 §19.1.5).
 */
function withCleanUris(message: SipMessage, header: HeaderId): SipMessage {
  const given = message.list(header);
  const values = given.map((value) => {
    const uri = withoutUriHeaders(uriOf(value), PREFIX);
    return uri === uriOf(value) ? value : withUri(value, uri);
  });
  if (values.every((value, index) => value === given[index])) return message;
  const clean = parseMessage(new MessageEdit(message).setAll(header, values).toString());
  return clean instanceof SipMessage ? clean : message;
}

/** Every relayed message is checked, so a name is only read if it has no id and a hyphen where the prefix ends. */
function hasOwnHeader({ headers: { ids, starts }, text }: SipMessage): boolean {
  for (let line = 0; line < ids.length; line++) {
    if (ids[line] !== H.Other) continue;
    const start = starts[line] ?? 0;
    const end = start + PREFIX.length;
    if (text[end - 1] === '-' && text.slice(start, end).toLowerCase() === PREFIX) return true;
  }
  return false;
}
