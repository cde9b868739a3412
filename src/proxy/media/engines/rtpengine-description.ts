import type { EndpointMedia } from '../../../schema/config/proxy-config.ts';
import { parseStreams } from '../../../sip/index.ts';

const CONNECTION = /^c=.*\r?\n/m;
const MUX = /^a=rtcp-mux\r?\n/gm;
const MUX_ONLY = /^a=rtcp-mux-only\r?\n/gm;
const DTLS = /^a=(?:fingerprint|setup):.*\r?\n/gm;

/** Adapts an endpoint's description for rtpengine, depending on the endpoint's kind of media. */
export function forRelay(endpoint: EndpointMedia, sdp: string): string {
  const adapted = endpoint === 'WebRTC' ? ofBrowser(sdp) : ofPhone(endpoint, sdp);
  // rtcp-mux-only is removed: the relay would pass it on to an endpoint to which it offers no multiplexing (RFC 8858).
  return withoutUnusedConnection(adapted.replace(MUX_ONLY, ''));
}

/** Blanks the addresses in a description, so that the relay sends no media to its endpoint. */
export function withoutAddresses(sdp: string): string {
  return sdp
    .replace(/^c=IN IP4 .*/gm, 'c=IN IP4 0.0.0.0')
    .replace(/^c=IN IP6 .*/gm, 'c=IN IP6 ::')
    .replace(/^a=(?:rtcp|candidate):.*\r?\n/gm, '');
}

/**
 * A browser that knows no address yet, or hides it, has 0.0.0.0 or :: (RFC 8840 §4.1.1), which the relay would take for a call on hold. It
 * gets one that nobody can reach instead (RFC 5737, RFC 3849).
 */
function ofBrowser(sdp: string): string {
  return sdp
    .replace(/^c=IN IP4 0\.0\.0\.0$/gm, 'c=IN IP4 192.0.2.1')
    .replace(/^c=IN IP6 ::$/gm, 'c=IN IP6 2001:db8::1');
}

/**
 * Removes DTLS from a phone's description that also has SDES keys, since the relay would answer with DTLS and not with
 * keys. Also removes rtcp-mux, unless the phone insists on it: if one phone multiplexes RTCP and the next one in the
 * same call does not, the relay would refuse multiplexing to a browser.
 */
function ofPhone(endpoint: EndpointMedia, sdp: string): string {
  const hasKeys = endpoint === 'SRTP' && sdp.includes('\na=crypto:');
  const keyed = hasKeys ? sdp.replace(DTLS, '') : sdp;
  return sdp.includes('\na=rtcp-mux-only') ? keyed : keyed.replace(MUX, '');
}

/**
 * Removes the session's `c=` line if each stream has its own. rtpengine 10.5 would leave the endpoint's address in that
 * line, and current versions log a warning for the flag that changes this.
 */
function withoutUnusedConnection(sdp: string): string {
  const { session, streams } = parseStreams(sdp);
  const isUnused = streams.length > 0 && streams.every(({ text }) => CONNECTION.test(text));
  return isUnused ? session.replace(CONNECTION, '') + sdp.slice(session.length) : sdp;
}
