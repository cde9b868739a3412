import { rewriteUri, type Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import type { KeptHeader } from '../../../dialog/record/transfer-record.ts';
import type { RouteConfig } from '../../../schema/config/proxy-config.ts';
import { H, parseUri, withUser, type HeaderLine, type SipMessage } from '../../../sip/index.ts';
import type { RefusalRule } from '../../base/refusal-rules.ts';

/** The longest `chosenBy`. It is limited because the record of each call stores it. */
const MAX_CHOSEN_BY = 200;

/** The response of a route that sends its requests to no target. */
export interface RouteAnswer {
  readonly status: number;
  /** The reason phrase, if it is not the usual one. */
  readonly phrase?: string | undefined;
  readonly headers?: readonly HeaderLine[];
  /** What a hook adds to the CDR. */
  readonly fields?: readonly KeptHeader[];
  /** Left out if the sender has cancelled the request. */
  readonly rule?: RefusalRule;
  /** The route, or whatever else has decided, as CDRs and traces name it. */
  readonly chosenBy: string;
  /** Set if the route has no conditions: it ends a list of allowed requests, and blocks nothing in particular. */
  readonly isForAll?: boolean;
}

/**
 * The response to a request with a header that is too long for the routes. Comparing only a part could let it evade a
 * route.
 */
export function tooLong(header: string): RouteAnswer {
  return { status: 400, rule: 'invalid_request', chosenBy: `the limits of routes for the header ${header}` };
}

/** The response to a Request-URI with several contexts, of which a target might read another one than the routes (RFC 3966 §3). */
export const SEVERAL_CONTEXTS: RouteAnswer = {
  status: 400,
  rule: 'invalid_request',
  chosenBy: 'more than one phone-context in the Request-URI',
};

/** The response of a route with `reject`. */
export function rejection(
  { reason, status }: NonNullable<RouteConfig['reject']>,
  chosenBy: string,
): RouteAnswer {
  // Messages are written in Latin-1, one character for each byte.
  const phrase = reason === undefined ? undefined : Buffer.from(reason).toString('latin1');
  return { status, phrase, rule: 'route_reject', chosenBy };
}

/** The response of a route with `redirect`. The `q` of each Contact keeps their order (RFC 3261 §8.1.3.4). */
export function redirection(
  { requestUri }: SipMessage,
  contacts: readonly string[],
  rewrites: readonly Rewrite[],
  chosenBy: string,
): RouteAnswer {
  const dialled = parseUri(rewriteUri(requestUri, rewrites, 'requestUri') ?? '')?.user ?? '';
  const headers = contacts.map((contact, index, all): HeaderLine => {
    const uri = dialled !== '' && parseUri(contact)?.user === '' ? withUser(contact, dialled) : contact;
    return [H.Contact, all.length === 1 ? `<${uri}>` : `<${uri}>;q=${(1 - index / 10).toFixed(1)}`];
  });
  return { status: 302, headers, rule: 'route_redirect', chosenBy };
}

/** The label of a route with a note of what decided there, in printable ASCII. */
export function chosenBy({ label }: { readonly label: string }, note: string): string {
  return (note === '' ? label : `${label}: ${note}`).slice(0, MAX_CHOSEN_BY).replace(/[^ -~]/g, '?');
}
