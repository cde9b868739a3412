import type { EndpointMedia } from '../../../schema/config/proxy-config.ts';
import type { Bencodable } from './bencode.ts';

type Arguments = Readonly<Record<string, Bencodable>>;

/** Arguments of the ng protocol for each kind of endpoint that gets a description: first those of an offer, then of all. */
const OFFERS: Readonly<Record<EndpointMedia, Arguments>> = {
  RTP: { 'transport-protocol': 'RTP/AVP', 'rtcp-mux': ['demux'] },
  SRTP: { 'transport-protocol': 'RTP/SAVP', 'rtcp-mux': ['demux'], DTLS: 'off' },
  WebRTC: { 'transport-protocol': 'UDP/TLS/RTP/SAVPF', 'rtcp-mux': ['offer'], SDES: ['off'] },
};

/** What a relay has to do with a description for such an endpoint. */
export function profileFor(endpoint: EndpointMedia, role: 'offer' | 'answer'): Arguments {
  return {
    ICE: endpoint === 'WebRTC' ? 'force' : 'remove',
    replace: ['origin'],
    ...(role === 'offer' && OFFERS[endpoint]),
  };
}
