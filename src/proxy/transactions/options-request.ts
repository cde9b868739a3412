import { bracketed, splitHostPort } from '../../common/host-port.ts';
import { ALLOW } from '../../dialog/messages/allow.ts';
import { transportParameter, viaOf, type Hop } from '../../dialog/addresses/hop.ts';
import { MAX_FORWARDS } from '../../dialog/messages/max-forwards.ts';
import { buildRequest, H } from '../../sip/index.ts';
import type { RandomSource } from '../base/runtime.ts';

const FROM_TAG_DIGITS = 16;
const CALL_ID_DIGITS = 32;

/**
 * Writes an OPTIONS that checks that its receiver is reachable (RFC 3261 §11). With `toTag`, it names a dialog that does not exist. With
 * `hasMaddr`, its response goes to the address in its Via, wherever the request has come from (§18.2.2).
 */
export function writeOptions(
  uri: string,
  hop: Hop,
  random: RandomSource,
  { hasMaddr = false, toTag = '' } = {},
): string {
  const maddr = hasMaddr ? `;maddr=${bracketed(splitHostPort(hop.sentBy)?.host ?? '')}` : '';
  return buildRequest({
    method: 'OPTIONS',
    uri,
    headers: [
      [H.Via, viaOf(hop) + maddr],
      [H.MaxForwards, String(MAX_FORWARDS)],
      [H.From, `<sip:${hop.contact}>;tag=${random.hex(FROM_TAG_DIGITS)}`],
      [H.To, toTag === '' ? `<${uri}>` : `<${uri}>;tag=${toTag}`],
      [H.CallId, random.hex(CALL_ID_DIGITS)],
      [H.CSeq, '1 OPTIONS'],
      [H.Contact, `<sip:${hop.contact}${transportParameter(hop.transport)}>`],
      [H.Allow, ALLOW],
      [H.Accept, 'application/sdp'],
    ],
  });
}
