// A Refer-To, or the Contact of a redirect, makes its recipient dial. So the blocks of its sender's listener apply to it.

import { isSameNumber, MIN_PUBLIC_DIGITS, parsePhoneNumber } from '../../common/phone-number.ts';
import type { LegStart } from '../../dialog/record/call-start.ts';
import { namesOtherAgents } from '../../dialog/messages/forward-response.ts';
import { tokenOfUri } from '../../dialog/addresses/token.ts';
import { inviteFor } from '../../policy/replacement/referral.ts';
import { H, MessageEdit, parseMessage, parseNameAddr, parseUri, SipMessage, uriOf } from '../../sip/index.ts';
import type { Decisions } from '../base/decisions.ts';
import { flowTo, type Flow } from '../transport/flow.ts';
import { formOf } from './routes/number-forms.ts';
import type { RouteAnswer } from './routes/route-answer.ts';
import type { Recipient, RouteTable } from './routes/routes.ts';

/** An address that an endpoint passes on, and who is to dial it. */
export interface Passing {
  /** The request that has the address, or whose response has it. */
  readonly request: SipMessage;
  readonly sender: Flow;
  readonly recipient: Recipient;
}

/** A response, and the request as its sender has got it. */
export interface Redirection {
  readonly request: SipMessage;
  readonly sender: LegStart & { readonly requestUri?: string };
  readonly recipient: Recipient;
}

const UNCLEAR: RouteAnswer = { status: 400, rule: 'invalid_request', chosenBy: 'an ambiguous address' };

/** Whether the recipient of an address cannot find another URI in it than the pod does. */
export function isClearAddress(address: string): boolean {
  return parseNameAddr(address) !== undefined && address.indexOf('<') === address.lastIndexOf('<');
}

/**
 * Whether an INVITE only names a call to replace. An attended transfer names a Contact of a pod, whose user no route
 * has to take. That user must not be a public number, which many carriers dial at any host.
 */
export function namesOnlyCall(invite: SipMessage): boolean {
  const { requestUri, target } = invite;
  if (!target || !invite.has(H.Replaces) || !tokenOfUri(requestUri)) return false;
  return formOf(target).user.replace(/\D/g, '').length < MIN_PUBLIC_DIGITS;
}

/** The block that forbids a passed address, if any. An address that cannot be read might hide a blocked number. */
export function blockOfAddress(
  routes: RouteTable,
  address: string,
  { recipient, request, sender }: Passing,
): RouteAnswer | undefined {
  if (!routes.hasBlocks(sender.listener)) return undefined;
  const escaped = withEscapedHeaders(address);
  const invite = isClearAddress(escaped) ? inviteFor(request, uriOf(escaped)) : undefined;
  if (!invite || (!invite.target && /^(?:sips?|tel):/i.test(invite.requestUri))) return UNCLEAR;
  return namesOnlyCall(invite) ? undefined : routes.blockOfPassed(invite, sender, recipient);
}

/** Many endpoints leave the `@` of a Call-ID in Replaces unescaped. A user has no `@`, so the first one ends it in any reading. */
function withEscapedHeaders(address: string): string {
  const uri = uriOf(address);
  const start = uri.includes('@') ? uri.indexOf('?', uri.indexOf('@')) : -1;
  if (start < 0) return address;
  return address.replace(uri, () => uri.slice(0, start) + uri.slice(start).replaceAll('@', '%40'));
}

/** A response without the Contacts that its sender may not dial. A redirect that has none left becomes a 403. */
export function withoutBlockedContacts(
  { routes, runtime }: { readonly routes: RouteTable; readonly runtime: { readonly decisions: Decisions } },
  response: SipMessage,
  { recipient, request, sender }: Redirection,
): SipMessage {
  if (!namesOtherAgents(response) || response.method === 'REGISTER') return response;
  const contacts = response.list(H.Contact);
  const open = contacts.filter((contact) => {
    // A redirect server names the number that it was asked for, which the routes have judged.
    if (isClearAddress(contact) && haveOneNumber(uriOf(contact), sender.requestUri ?? '')) return true;
    const block = blockOfAddress(routes, contact, { request, sender: flowTo(sender), recipient });
    if (block)
      runtime.decisions.aboutRequest(
        request,
        'route',
        `leaves out a Contact of the ${response.status}, because of ${block.chosenBy}`,
      );
    return !block;
  });
  if (open.length === contacts.length) return response;
  const edit = new MessageEdit(response).setAll(H.Contact, open);
  if (open.length === 0) edit.statusLine(403, 'Forbidden');
  const filtered = parseMessage(edit.toString());
  if (filtered instanceof SipMessage) return filtered;
  throw new Error('a response without its blocked Contacts cannot be parsed');
}

function haveOneNumber(...uris: readonly string[]): boolean {
  const [one, other] = uris.map((text) => {
    const uri = parseUri(text);
    return uri && !/phone-context/i.test(text) ? parsePhoneNumber(formOf(uri).user) : undefined;
  });
  return one !== undefined && other !== undefined && isSameNumber(one, other);
}
