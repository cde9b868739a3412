import type { EndpointMedia } from '../../schema/proxy-config.ts';
import type { Bencodable } from './bencode.ts';

type Arguments = Readonly<Record<string, Bencodable>>;

/** Arguments of the ng protocol for each kind of endpoint that gets a description: first those of an offer, then of all. */
const OFFERS: Readonly<Record<EndpointMedia, Arguments>> = {
  RTP: { 'transport-protocol': 'RTP/AVP', 'rtcp-mux': ['demux'] },
  SRTP: { 'transport-protocol': 'RTP/SAVP', 'rtcp-mux': ['demux'], DTLS: 'off' },
  WebRTC: { 'transport-protocol': 'UDP/TLS/RTP/SAVPF', 'rtcp-mux': ['offer'], SDES: ['off'] },
};

/** Reachable by nobody (RFC 5737). */
const NO_ADDRESS = '192.0.2.1';

/**
 * The description of such an endpoint as a relay understands it. A browser that knows no address yet, or hides it, has 0.0.0.0 (RFC 8840
 * §4.1.1), which the relay would take for a call on hold. To a phone that offers keys in its description and DTLS, the relay would answer
 * with DTLS, and not with keys. If one phone multiplexes RTCP and the next one in the same call does not, the relay would refuse it to a
 * browser, which insists on it.
 */
export function forRelay(endpoint: EndpointMedia, sdp: string): string {
  if (endpoint === 'WebRTC') return sdp.replace(/^(c=IN IP4 )0\.0\.0\.0$/gm, `$1${NO_ADDRESS}`);
  const hasKeys = endpoint === 'SRTP' && sdp.includes('\na=crypto:');
  return sdp.replace(hasKeys ? /^a=(?:fingerprint:|setup:|rtcp-mux).*\r?\n/gm : /^a=rtcp-mux.*\r?\n/gm, '');
}

/** What a relay has to do with a description for such an endpoint. */
export function profileFor(endpoint: EndpointMedia, role: 'offer' | 'answer'): Arguments {
  return {
    ICE: endpoint === 'WebRTC' ? 'force' : 'remove',
    replace: ['origin', 'session-connection'],
    ...(role === 'offer' && OFFERS[endpoint]),
  };
}
