import { replacementAt, rewritesTo } from '../../dialog/record/either-leg.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../dialog/record/record.ts';
import { rewriteUri } from '../../dialog/rewriting/rewrite.ts';
import { decodeRecord } from '../../dialog/record/snapshot.ts';
import { parseUri, uriOf, withUser } from '../../sip/index.ts';
import { uriAtEndpoint } from './request-uris.ts';

/** An endpoint of a call, for which a new request is meant. */
export interface CalledEndpoint {
  readonly record: DialogRecord;
  readonly leg: LegIndex;
}

/**
 * Whether a request would make the endpoint dial a number for which the routes have not admitted its call. An endpoint whose Contact has
 * no user, as with many carriers, gets the user of the Request-URI.
 */
export function dialsAnother(requestUri: string, endpoint: CalledEndpoint): boolean {
  const { leg, record } = endpoint;
  const own = ['', record.legs[otherLeg(leg)].contactUser, numberOf(endpoint)];
  return userOf(record.legs[leg].remoteTarget) === '' && !own.includes(userOf(requestUri));
}

/** The Request-URI that the endpoint gets in place of this one. */
export function uriSentTo(endpoint: CalledEndpoint, requestUri: string): string {
  const { leg, record } = endpoint;
  const called = rewriteUri(withOwnNumber(requestUri, endpoint), rewritesTo(record, leg), 'requestUri');
  return uriAtEndpoint(record.legs[leg].remoteTarget, called ?? '');
}

/** The call that has dialled the endpoint: its own, or the leg of a transfer. Undefined for a caller. */
export function diallingOf({ leg, record }: CalledEndpoint): DialogRecord | undefined {
  const dialled = replacementAt(record, leg)?.dialled;
  if (dialled) return decodeRecord(dialled.call);
  return leg === 1 ? record : undefined;
}

/** The Request-URI with the number that the endpoint has in its call, instead of another one. */
function withOwnNumber(requestUri: string, endpoint: CalledEndpoint): string {
  if (!dialsAnother(requestUri, endpoint)) return requestUri;
  const number = numberOf(endpoint);
  return number === '' ? endpoint.record.legs[endpoint.leg].remoteTarget : withUser(requestUri, number);
}

/** The number of an endpoint in its call: for the caller the user in From, and for the callee the dialled user. */
function numberOf({ leg, record }: CalledEndpoint): string {
  const [caller] = record.legs;
  return userOf(leg === 0 ? uriOf(caller.remote) : record.requestUri || uriOf(caller.local));
}

function userOf(uri: string): string {
  return parseUri(uri)?.user ?? '';
}
