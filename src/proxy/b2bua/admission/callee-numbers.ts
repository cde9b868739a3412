import { isPublicNumber, parsePhoneNumber } from '../../../common/phone-number.ts';
import { parseUri, uriOf, withUser, type SipMessage } from '../../../sip/index.ts';
import { diallingOf, uriSentTo, type CalledEndpoint } from '../../routing/called-endpoint.ts';
import { e164In } from '../../routing/routes/matching/request-numbers.ts';
import { formOf } from '../../routing/routes/number-forms.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';

/**
 * The Request-URIs that a sender would have to dial to reach an endpoint of a call. The Request-URI that it has written proves nothing,
 * since the endpoint gets its own Contact. A carrier that takes the request for a new call dials the number in there.
 */
export function urisOfEndpoint(
  endpoint: CalledEndpoint,
  { requestUri }: SipMessage,
  routes: RouteTable,
): string[] {
  const { leg, record } = endpoint;
  const dialling = diallingOf(endpoint);
  const calling = (user = ''): string => (user === '' ? requestUri : withUser(requestUri, user));
  const known = dialling
    ? dialling.requestUri || uriOf(dialling.legs[0].local)
    : calling(parseUri(uriOf(record.legs[1].local))?.user);
  const sent = uriSentTo(endpoint, requestUri);
  // If the endpoint was dialled with this number, the routes have already judged it, including what their rules made of
  // it.
  const isJudged = dialling && [known, dialling.sentRequestUri].some((each) => endAlike(each, sent));
  if (isJudged === true || !hasPublicNumber(sent)) return [known];
  const { listener, target } = record.legs[leg];
  const uri = parseUri(sent);
  const spellings = [e164In(uri, routes.dialingAt(target, listener)) ?? uri?.user, uri?.user].map(calling);
  return [...new Set(endAlike(known, sent) ? [known, ...spellings] : spellings)];
}

/** Whether a carrier could dial the user of a URI. */
export function hasPublicNumber(uri: string): boolean {
  return publicDigitsIn(uri) !== '';
}

/** Whether two URIs have one public number, apart from prefixes. */
function endAlike(oneUri: string, otherUri: string): boolean {
  const [one, other] = [publicDigitsIn(oneUri), publicDigitsIn(otherUri)];
  return one !== '' && other !== '' && (one.endsWith(other) || other.endsWith(one));
}

/** The digits of the public number in a URI, without the plus and leading zeros; '' for a name or an extension. */
function publicDigitsIn(text: string): string {
  const uri = parseUri(text);
  const number = uri && parsePhoneNumber(formOf(uri).user);
  return number && isPublicNumber(number) ? number.plain.replace(/^[+0]+/, '') : '';
}
