import { flat } from '../../../common/flat.ts';
import type { AddressRewrite } from '../../../dialog/rewriting/address-rewrite.ts';
import { MAX_PHRASE } from '../../../dialog/messages/final-response.ts';
import { withLastingPrivacy } from '../../../dialog/privacy/lasting-privacy.ts';
import { withoutRemoved, type Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { isWithheld, withholdsIdentity } from '../../../dialog/privacy/withheld-identity.ts';
import {
  H,
  headerId,
  headerParam,
  parseNameAddr,
  parseUri,
  splitUser,
  uriBracket,
  uriParams,
  verstatOf,
  type HeaderLine,
  type SipMessage,
  type SipUri,
} from '../../../sip/index.ts';
import type { Destinations } from '../../routing/destinations.ts';
import { redirectContacts, redirectedLines, redirectedValues } from '../../routing/redirect-contacts.ts';
import type { Route, RouteTable } from '../../routing/routes/routes.ts';
import type { TargetChoice } from '../../routing/routes/target-chooser.ts';
import { amended, refusal, type Amendment } from './amended-route.ts';
import { failure, type ServiceReply } from './hook-gate.ts';

/** How many Contacts of a redirect are read at most. */
export const MAX_ASKED_CONTACTS = 16;
const REDIRECTS: ReadonlySet<number> = new Set([300, 301, 302]);
/** The statuses by which STIR/SHAKEN services say that the call should go on as it is. */
const NO_OBJECTION: ReadonlySet<number> = new Set([404, 503]);
/** The results of a look-up of number portability (RFC 4694). */
const PORTABILITY = /^(?:npdi|rn|rn-context|cic|cic-context)(?:=[\w+.()*%-]{1,64})?$/i;
const MAX_PORTABILITY = 5;
/** The limit on the length of a display name from the service, since each replica of the call has the name. */
const MAX_NAME = 128;

/** An INVITE about which the redirect server of its route is asked. */
export interface AskedCall {
  readonly route: Route;
  readonly invite: SipMessage;
}

export interface RedirectAnswerParts {
  readonly destinations: Destinations;
  readonly routes: RouteTable;
}

/** The rules that remove what only the redirect server may say of a call. */
export function verstatRules({ origin }: Route): Rewrite {
  return {
    from: { prefixes: [], verstat: '' },
    assertedIdentity: { prefixes: [], verstat: '' },
    removeHeaders:
      origin.config.ask?.copyHeaders?.filter((name) => headerId(name) !== H.PAssertedIdentity) ?? [],
    setHeaders: [],
  };
}

/** What the final response of a redirect server means for a call. */
export function readRedirectAnswer(
  response: SipMessage,
  call: AskedCall,
  parts: RedirectAnswerParts,
): ServiceReply {
  const { route } = call;
  const { status } = response;
  const note = `ask got ${String(status)}`;
  if (REDIRECTS.has(status)) return followRedirect(response, call, parts);
  if (NO_OBJECTION.has(status)) return amended(parts.routes, route, { note, rewrite: verstatRules(route) });
  if (status >= 600) {
    // Phrase and Call-Info tell the caller that the network has blocked the call, and where to object (ATIS-1000099, RFC 8688).
    const headers = redirectedLines(response, '', ['Reason', 'Call-Info']);
    const phrase = response.reason.slice(0, MAX_PHRASE) || undefined;
    return refusal(route, note, { status, phrase, headers, rule: 'service_reject' });
  }
  return failure(status >= 500 || status === 408 ? 'error' : 'invalid', `SIP status ${String(status)}`);
}

/**
 * Applies a redirect. The route then leads to each Contact at one of `ask.targets` in turn. Without such a Contact, it
 * keeps its targets, and takes only the headers and parameters of the best Contact.
 */
function followRedirect(response: SipMessage, call: AskedCall, parts: RedirectAnswerParts): TargetChoice {
  const contacts = redirectContacts(response, MAX_ASKED_CONTACTS);
  const choiceBy = (contact = ''): TargetChoice =>
    amended(parts.routes, call.route, amendmentBy(response, contact, call));
  const followed = contacts.reduceRight<Route | undefined>((next, { text, uri }) => {
    const choice = choiceBy(text);
    const route = uri && choice.kind === 'route' && atContact(uri, { ...call, route: choice.route }, parts);
    return route ? { ...route, mayRepeat: route.mayRepeat || next?.mayRepeat === true, next } : next;
  }, undefined);
  return followed ? { kind: 'route', route: followed } : choiceBy(contacts[0]?.text);
}

function amendmentBy(response: SipMessage, contact: string, { invite, route }: AskedCall): Amendment {
  const valuesOf = redirectedValues.bind(undefined, response, contact);
  const identities = [...valuesOf('Identity'), ...valuesOf('X-Identity')];
  const asserted = response.list(H.PAssertedIdentity);
  const verstat = [...asserted, response.from].map(verstatOf).find((each) => each !== '');
  const isShown = !withholdsIdentity(invite);
  const name = isShown ? asserted.map(nameIn).find((each) => each !== '') : undefined;
  const copied = redirectedLines(response, contact, route.origin.config.ask?.copyHeaders ?? []);
  const firstHeaders = [
    ...identityLines(identities, invite),
    ...((verstat ?? name) === undefined ? [] : assertedLines(asserted, invite)),
    ...(isShown ? callInfoLines(response, withoutRemoved(invite, route.rewrites)) : []),
    ...copied.filter(([header]) => header !== H.Identity),
  ];
  const found = [identities.length > 0 && 'Identity', verstat !== undefined && `verstat ${verstat}`];
  const assertedIdentity = { prefixes: [], verstat: verstat ?? '', name };
  return {
    note: [`ask got ${String(response.status)}`, ...found.filter(Boolean)].join(', '),
    rewrite: withLastingPrivacy({
      ...verstatRules(route),
      assertedIdentity,
      requestUri: portabilityIn(contact),
      firstHeaders,
    }),
  };
}

function nameIn(address: string): string {
  const end = parseNameAddr(address) ? uriBracket(address) : 0;
  return end > 0 && end <= MAX_NAME ? flat(address.slice(0, end).trim()).replace(/^""$/, '') : '';
}

/**
 * A rule that puts the number portability parameters of a Contact into the Request-URI, in place of the caller's own.
 */
function portabilityIn(contact: string): AddressRewrite | undefined {
  const parameters = [...splitUser(parseUri(contact)?.user ?? '').slice(1), ...uriParams(contact)];
  const numberParameters = parameters
    .filter((each) => PORTABILITY.test(each))
    .slice(0, MAX_PORTABILITY)
    .map(flat);
  return numberParameters.length === 0
    ? undefined
    : { prefixes: [], removeParameters: ['npdi', 'rn', 'rn-context'], numberParameters };
}

/** The Call-Info headers for the callee: the service's labels and rich call data, after those of the caller. */
function callInfoLines(response: SipMessage, invite: SipMessage): HeaderLine[] {
  const values = response.has(H.CallInfo) ? [...invite.all(H.CallInfo), ...response.all(H.CallInfo)] : [];
  return [...new Set(values)].map((value) => [H.CallInfo, value]);
}

/**
 * The Identity headers for the callee. A new Identity replaces the caller's of the same type. Others stay, since a
 * `div` signature needs the first one (RFC 8946 §4.2).
 */
function identityLines(identities: readonly string[], invite: SipMessage): HeaderLine[] {
  if (identities.length === 0) return [];
  const typeOf = (identity: string): string => (headerParam(identity, 'ppt') ?? '').replaceAll('"', '');
  const kept = invite.all(H.Identity).filter((each) => !identities.map(typeOf).includes(typeOf(each)));
  return [...new Set([...kept, ...identities])].map((identity) => [H.Identity, identity]);
}

/** An INVITE without P-Asserted-Identity gets that of the service, unless its caller withholds the identity. */
function assertedLines(asserted: readonly string[], invite: SipMessage): HeaderLine[] {
  if (invite.has(H.PAssertedIdentity)) return [];
  const privacy = invite.all(H.Privacy).join(';');
  return asserted.filter((value) => !isWithheld(value, privacy)).map((value) => [H.PAssertedIdentity, value]);
}

/** The route to a Contact at one of `ask.targets`, which follows no further redirects. */
function atContact(
  uri: SipUri,
  { invite, route: from }: AskedCall,
  { destinations, routes }: RedirectAnswerParts,
): Route | undefined {
  const origin = { ...from.origin, label: from.chosenBy };
  const allowed = (origin.config.ask?.targets ?? []).flatMap(
    (name) => routes.withTargets({ origin }, [name], 'Contact followed') ?? [],
  );
  const route = destinations.atContact(uri, invite, { from, allowed })?.route;
  return route && { ...route, contact: { uri, from }, redirects: [] };
}
