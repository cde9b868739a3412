import { hasNewEndpoint } from '../../../dialog/sdp/continued-session.ts';
import { otherLeg, type DialogRecord, type Leg, type LegIndex } from '../../../dialog/record/record.ts';

/*
 * SRTP authenticates each packet with the number of times that its sequence number has rolled over, which is never sent (RFC 3711 §3.3.1).
 * A new relay starts that counter at 0, and rtpengine also tries 1. It cannot decrypt a sender with SDES keys after the second rollover.
 * A relay that only passes packets through needs no counter, and DTLS starts anew at each relay.
 */

/**
 * The number of packets up to which a move is safe. A sender that begins just before a rollover has its second one
 * after 65,536 packets. The difference leaves time for the move.
 */
const SAFE_PACKETS = 64_000;
/** The packet time if the SDP names none (RFC 3551 §4.2). */
const DEFAULT_PTIME_MS = 20;
const KEY = /^a=crypto:\S+ \S+ inline:([\w+/]+)/gm;

/** What is known about the streams of a call at its relay. */
export interface RelayedStreams {
  /** How many packets the relay has received from the caller and from the callee. */
  readonly packets: readonly number[];
  /** Whether the relay may change the packets. */
  readonly mayRewrite: boolean;
  /** The time since the start of the call, in ms. The call may have had other relays before. */
  readonly ageMs: number;
}

/** Whether the relay of a call may decrypt the SRTP of this leg with a key from its description. */
export function isDecrypted({ legs }: DialogRecord, leg: LegIndex, mayRewrite: boolean): boolean {
  return hasKeys(legs[leg]) && (mayRewrite || !knowsKeyOf(legs[otherLeg(leg)], legs[leg]));
}

/** Whether another relay may be unable to go on with the SRTP of a call. */
export function mayLoseSrtp(record: DialogRecord, { ageMs, mayRewrite, packets }: RelayedStreams): boolean {
  // After a replacement, both endpoints would keep their keys, and so the counters of what they receive.
  const keepsKeys = hasNewEndpoint(record) && record.legs.every(hasKeys);
  return ([0, 1] as const).some((leg) => {
    const sent = Math.max(packets[leg] ?? 0, ageMs / ptimeOf(record.legs[leg]));
    return isDecrypted(record, leg, mayRewrite) && (keepsKeys || sent >= SAFE_PACKETS);
  });
}

function hasKeys({ sdpOriginal, sdpSent }: Leg): boolean {
  return sdpOriginal.includes('\na=crypto:') && sdpSent.includes('\na=crypto:');
}

function knowsKeyOf(receiver: Leg, sender: Leg): boolean {
  const keys = [...sender.sdpOriginal.matchAll(KEY)].map(([, key = '']) => key);
  return hasKeys(receiver) && keys.some((key) => receiver.sdpSent.includes(key));
}

function ptimeOf({ sdpSent }: Leg): number {
  return Number(/^a=ptime:(\d+)/m.exec(sdpSent)?.[1] ?? 0) || DEFAULT_PTIME_MS;
}
