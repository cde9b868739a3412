// In this folder, an *agent* is an endpoint whose target has `endpoints.offers: FirstOnly`. It takes one offer, so its
// session with the media relay never changes, and the pod negotiates with the other endpoint in its place.

import type { SipMessage } from '../../sip/index.ts';
import { hasStableContact } from '../addresses/hop.ts';
import { findOpen } from '../record/open-request.ts';
import { otherLeg, type DialogRecord, type Leg, type LegIndex } from '../record/record.ts';
import { audioOf } from './streams.ts';

export function hasAgent({ legs }: DialogRecord): boolean {
  return (legs[0].firstOnly ?? legs[1].firstOnly) !== undefined;
}

/** Whether an agent can do without a new description, because its media would go to the same address. */
export function keepsSession({ firstOnly, sdpSent }: Leg, sdp: string): boolean {
  return firstOnly !== undefined && destinationIn(sdp) === destinationIn(sdpSent);
}

/** The port and the connection line of the audio, which may have a host name. */
function destinationIn(sdp: string): string {
  const { port = 0, text = '' } = audioOf(sdp) ?? {};
  return `${String(port)} ${/^c=.*/m.exec(text + sdp)?.[0] ?? ''}`;
}

/** Whether the endpoint of a leg is an agent that reaches every owner of its call, and has no new relay to learn. */
export function isSpared(leg: Leg): boolean {
  return leg.firstOnly !== undefined && !leg.isOfferDue && hasStableContact(leg);
}

/** Whether an ACK from leg `from` is not for the other endpoint, because that is an agent which has not got the INVITE. */
export function isAckForPod(record: DialogRecord, from: LegIndex, { cseq }: SipMessage): boolean {
  return (
    record.legs[otherLeg(from)].firstOnly !== undefined && !findOpen(record, from, 'INVITE', cseq)?.cseqOut
  );
}
