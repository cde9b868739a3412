const START = 'v=0\r\no=- 0 0 IN IP4 0.0.0.0\r\ns=assumed\r\n';

/** The offer that stands for a caller who has made none. It has no address, so the relay sends no media until the caller answers. */
export function assumedOffer(family: 4 | 6): string {
  const lines = [
    family === 4 ? 'c=IN IP4 0.0.0.0' : 'c=IN IP6 ::',
    't=0 0',
    'm=audio 9 RTP/AVP 0 8 9 101',
    'a=rtpmap:0 PCMU/8000',
    'a=rtpmap:8 PCMA/8000',
    'a=rtpmap:9 G722/8000',
    'a=rtpmap:101 telephone-event/8000',
    'a=fmtp:101 0-15',
    'a=sendrecv',
  ];
  return `${START}${lines.join('\r\n')}\r\n`;
}

export function isAssumed(sdp: string): boolean {
  return sdp.startsWith(START);
}
