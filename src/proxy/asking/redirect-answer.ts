import type { Rewrite } from '../../dialog/rewrite.ts';
import { isWithheld } from '../../dialog/withheld-identity.ts';
import { H, headerParam, verstatOf, type HeaderLine, type SipMessage } from '../../sip/index.ts';
import type { Destinations } from '../routes/destinations.ts';
import { redirectUris } from '../routes/redirect-contacts.ts';
import type { Route, RouteTable } from '../routes/routes.ts';
import type { TargetChoice } from '../routes/target-chooser.ts';
import { amended, refusal } from './amended-route.ts';
import { failure, type ServiceReply } from './service-gate.ts';

/** Contacts of a redirect that count. */
export const MAX_ASKED_CONTACTS = 16;
const REDIRECTS: ReadonlySet<number> = new Set([300, 301, 302]);
/** By these, STIR/SHAKEN services say that the call should go on as it is. */
const NO_OBJECTION: ReadonlySet<number> = new Set([404, 503]);

/** An INVITE about which the redirect server of its route is asked. */
export interface AskedCall {
  readonly route: Route;
  readonly invite: SipMessage;
}

/** Dependencies of `readRedirectAnswer`. */
export interface RedirectAnswerParts {
  readonly destinations: Destinations;
  readonly routes: RouteTable;
}

/** The rules that remove what only the redirect server may say of a call, and put its `verstat` there. */
export function verstatRules({ origin }: Route, verstat = ''): Rewrite {
  return {
    from: { prefixes: [], verstat: '' },
    assertedIdentity: { prefixes: [], verstat },
    removeHeaders: origin.config.ask?.copyHeaders ?? [],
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
    const headers = response.all(H.Reason).map((reason): HeaderLine => [H.Reason, reason]);
    return refusal(route, note, { status, headers, rule: 'service_reject' });
  }
  return failure(status >= 500 || status === 408 ? 'error' : 'invalid', `SIP status ${String(status)}`);
}

function followRedirect(response: SipMessage, call: AskedCall, parts: RedirectAnswerParts): TargetChoice {
  const { invite, route } = call;
  const identities = [...response.all(H.Identity), ...response.allNamed('X-Identity')].filter(
    (each) => each !== '',
  );
  const asserted = response.list(H.PAssertedIdentity);
  const verstat = [...asserted, response.from].map(verstatOf).find((each) => each !== '');
  const firstHeaders = [
    ...identityLines(identities, invite),
    ...(verstat === undefined ? [] : assertedLines(asserted, invite)),
    ...copiedLines(response, route),
  ];
  const found = [identities.length > 0 ? 'Identity' : '', verstat === undefined ? '' : `verstat ${verstat}`];
  const note = [`ask got ${String(response.status)}`, ...found.filter((each) => each !== '')].join(', ');
  const choice = amended(parts.routes, route, {
    note,
    rewrite: { ...verstatRules(route, verstat), firstHeaders },
  });
  if (choice.kind === 'refusal') return choice;
  return {
    kind: 'route',
    route: atContacts(response, { invite, route: choice.route }, parts) ?? choice.route,
  };
}

/** A new Identity replaces those of its type. Others stay, since a `div` signature needs the first one (RFC 8946 §4.2). */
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

function copiedLines(response: SipMessage, { origin }: Route): HeaderLine[] {
  const names = origin.config.ask?.copyHeaders ?? [];
  return names.flatMap((name) => response.allNamed(name).map((value): HeaderLine => [name, value]));
}

/** The route that leads to each Contact at one of `ask.targets` in turn, and follows no further redirects; undefined without any. */
function atContacts(
  response: SipMessage,
  { invite, route: from }: AskedCall,
  { destinations, routes }: RedirectAnswerParts,
): Route | undefined {
  const origin = { ...from.origin, label: from.chosenBy };
  const allowed = (origin.config.ask?.targets ?? []).flatMap(
    (name) => routes.withTargets({ origin }, [name], 'Contact followed') ?? [],
  );
  return redirectUris(response, MAX_ASKED_CONTACTS).reduceRight<Route | undefined>((next, uri) => {
    const route = destinations.atContact(uri, invite, { from, allowed })?.route;
    if (!route) return next;
    const mayRepeat = route.mayRepeat || next?.mayRepeat === true;
    return { ...route, contact: { uri, from }, mayRepeat, redirects: [], next };
  }, undefined);
}
