import type { EndpointMedia } from '../../../schema/config/proxy-config.ts';
import { parseStreams } from '../../../sip/index.ts';
import type { Bencodable } from './bencode.ts';
import type { RelaySide } from './relay-engine.ts';

/** The RTP profiles that rtpengine can offer. */
const PROFILE = /^(?:UDP\/TLS\/RTP\/SAVPF?|RTP\/S?AVPF?)$/;
const KEY = '\na=crypto:';
const FINGERPRINT = '\na=fingerprint:';

/** The arguments of an offer, by the kind of endpoint that gets it. */
const OFFERS: Readonly<Record<EndpointMedia, Record<string, Bencodable>>> = {
  RTP: { 'transport-protocol': 'RTP/AVP', 'rtcp-mux': ['demux'] },
  SRTP: { 'transport-protocol': 'RTP/SAVP', 'rtcp-mux': ['demux'], DTLS: 'off' },
  WebRTC: { 'transport-protocol': 'UDP/TLS/RTP/SAVPF', 'rtcp-mux': ['offer'], SDES: ['off'] },
};

/** How the media of an endpoint is carried. `WebRTC` stands for any keys from DTLS. */
interface Profile {
  readonly kind: EndpointMedia;
  /** The protocol in its `m=` line; undefined for the usual one of that kind. */
  readonly protocol?: string;
}

/**
 * The profile that an endpoint has negotiated in this call. Its settings count only until it has sent a description. Of
 * several streams, an encrypted one decides.
 */
export function profileOf({ media, sdp, sdpSent }: RelaySide): Profile {
  if (sdp === '') return { kind: media };
  const [own, sent] = [parseStreams(sdp), parseStreams(sdpSent)];
  const profiles = own.streams.flatMap(({ port, protocol, text }, index) => {
    const other = sent.streams[index];
    if (port === 0 || other?.port === 0 || !PROFILE.test(protocol)) return [];
    return profileIn(protocol, own.session + text, sent.session + (other?.text ?? ''));
  });
  return profiles.find(({ kind }) => kind !== 'RTP') ?? profiles[0] ?? { kind: media };
}

/** The profile of one stream, from the lines that the endpoint has written for it and those that it has got. */
function profileIn(protocol: string, own: string, sent: string): Profile {
  const isAgreed = (line: string): boolean => own.includes(line) && sent.includes(line);
  // Keys may also stand beside a plain profile (RFC 8643).
  if (!protocol.includes('SAVP')) return isAgreed(KEY) ? { kind: 'SRTP' } : { kind: 'RTP', protocol };
  const usesDtls = !own.includes(KEY) || (isAgreed(FINGERPRINT) && !isAgreed(KEY));
  return { kind: usesDtls ? 'WebRTC' : 'SRTP', protocol };
}

/** The arguments that give an offer the profile and the encryption of its receiver. */
export function profileArguments(receiver: RelaySide): Record<string, Bencodable> {
  const { kind, protocol } = profileOf(receiver);
  return protocol === undefined ? OFFERS[kind] : { ...OFFERS[kind], 'transport-protocol': protocol };
}
