import { beforeEach, describe, expect, test } from '@jest/globals';
import { offerForNewServer } from '../../../../src/dialog/sdp/server-offer.ts';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { descriptionAfterSwitch } from '../../../../src/proxy/media/new-servers.ts';
import { sdpOf, type SipMessage } from '../../../../src/sip/index.ts';
import { TwoPhones } from '../two-phones.ts';

const AUDIO = 'm=audio 1000 RTP/AVP 0';
const DTLS = 'a=fingerprint:sha-256 AB';
const DTMF = 'a=rtpmap:101 telephone-event/8000';

let phones: TwoPhones;
let call: Call;
let invite: SipMessage;
let success: SipMessage;
let cseq: number;

/** A description with the origin of `who`, and media at `host`. */
function sdp(who: string, version: number, host: string, ...lines: string[]): string {
  const start = ['v=0', `o=${who} 1 ${version} IN IP4 ${who}`, 's=-', `c=IN IP4 ${host}`, 't=0 0'];
  return [...start, ...(lines[0]?.startsWith('m=') ? lines : [AUDIO, ...lines]), ''].join('\r\n');
}

const ofCaller = (version: number, ...lines: string[]) => sdp('caller', version, 'caller', ...lines);
const ofOld = (version: number, ...lines: string[]) => sdp('old', version, 'old', ...lines);
const ofNew = (version: number, ...lines: string[]) => sdp('new', version, 'new', ...lines);
/** A description of the new server as the caller has to get it. */
const shown = (version: number, ...lines: string[]) => sdp('old', version, 'new', ...lines);

function talk(offer = ofCaller(1), answer = ofOld(10)): void {
  invite = phones.invite({ sdp: offer });
  phones.clock.advance(1);
  phones.calleeAnswers(invite, 200, { sdp: answer });
  success = phones.atCaller('SIP/2.0 200');
  phones.callerSends('ACK', cseq, success);
  [call] = phones.pod.calls.values();
}

/** A new server answers, and the caller accepts. Returns what the caller has got; undefined if the answer is unusable. */
function replace(answer: string): string | undefined {
  let forCaller: string | undefined;
  phones.pod.newServers.connect(call, { given: answer, leg: 1 }, (descriptions) => {
    if (!descriptions) return;
    Object.assign(call.record.legs[1], descriptions);
    forCaller = call.record.legs[0].sdpSent = descriptions.sdpReceived;
  });
  // Whatever matters has to survive a failover.
  Object.assign(call.record, decodeRecord(encodeRecord(call.record)));
  return forCaller;
}

/** Returns the offer that the server gets, and the answer that the caller gets. */
function callerOffers(offer: string, answer: string): [string, string] {
  phones.callerSends('INVITE', ++cseq, success, { sdp: offer });
  const request = phones.atCallee('INVITE');
  phones.calleeAnswers(request, 200, { sdp: answer });
  phones.callerSends('ACK', cseq, success);
  return [sdpOf(request), sdpOf(phones.atCaller('SIP/2.0 200'))];
}

/** Returns the offer that the caller gets. It refuses if it has no answer. */
function serverOffers(offer: string, answer = ''): string {
  phones.calleeSends('UPDATE', ++cseq, invite, { sdp: offer });
  const request = phones.atCaller('UPDATE');
  phones.callerAnswers(request, answer === '' ? 488 : 200, { sdp: answer });
  return sdpOf(request);
}

beforeEach(() => {
  phones = new TwoPhones();
  cseq = 1;
});

describe('the origin that the caller sees', () => {
  test('stays that of the first server, and its version rises by one with each change', () => {
    talk();
    expect(replace(ofNew(5000))).toBe(shown(11));
    expect(callerOffers(ofCaller(2, 'a=sendonly'), ofNew(5003, 'a=recvonly'))[1]).toBe(
      shown(12, 'a=recvonly'),
    );
    expect(callerOffers(ofCaller(3), ofNew(5009))[1]).toBe(shown(13));
    expect(serverOffers(ofNew(5010), ofCaller(3))).toBe(shown(13));
    expect(replace(sdp('third', 1, 'third'))).toBe(sdp('old', 14, 'third'));
  });

  test('does not have the version of a refused offer again', () => {
    talk();
    replace(ofNew(1));
    expect(serverOffers(ofNew(2, 'a=inactive'))).toBe(shown(12, 'a=inactive'));
    expect(serverOffers(ofNew(3, 'a=sendonly'), ofCaller(2, 'a=recvonly'))).toBe(shown(13, 'a=sendonly'));
  });

  test('does not go back to the version before a refused offer', () => {
    talk();
    replace(ofNew(1));
    serverOffers(ofNew(2, 'a=inactive'));
    expect(callerOffers(ofCaller(1), ofNew(3))[1]).toBe(shown(13));
    expect(serverOffers(ofNew(3), ofCaller(1))).toBe(shown(13));
    expect(serverOffers(ofNew(4, 'a=inactive'))).toBe(shown(14, 'a=inactive'));
  });

  test('is not touched in a call that keeps its server', () => {
    talk();
    expect(serverOffers(ofOld(20, 'a=inactive'))).toBe(ofOld(20, 'a=inactive'));
  });
});

describe('the streams that the caller sees', () => {
  const VIDEO = 'm=video 1002 RTP/AVP 31';
  const NO_VIDEO = 'm=video 0 RTP/AVP 31';

  test.each([
    ['lacks one', [AUDIO], [NO_VIDEO, AUDIO]],
    ['swaps them', [AUDIO, VIDEO], [VIDEO, AUDIO]],
  ])('keep their places if the new server %s', (_what, given, expected) => {
    talk(ofCaller(1, VIDEO, AUDIO), ofOld(10, VIDEO, AUDIO));
    expect(replace(ofNew(1, ...given))).toBe(shown(11, ...expected));
    expect(serverOffers(ofNew(2, ...given, 'a=ptime:30'))).toMatch(/m=video[^]*m=audio/);
  });

  test.each([[['m=image 1004 udptl t38']], [[AUDIO, VIDEO]]])('may become %j', (streams) => {
    talk();
    replace(ofNew(1));
    expect(serverOffers(ofNew(2, ...streams))).toBe(shown(12, ...streams));
  });

  test('have no payload type whose meaning has changed', () => {
    talk(ofCaller(1, `${AUDIO} 96`, 'a=rtpmap:96 telephone-event/8000'), ofOld(10, `${AUDIO} 101`, DTMF));
    replace(ofNew(1));
    const others = [`${AUDIO} 102`, 'a=rtpmap:102 telephone-event/8000'];
    const opus = ['a=rtpmap:101 opus/48000/2', 'a=fmtp:101 stereo=1'];
    expect(serverOffers(ofNew(2, 'm=audio 1000 RTP/AVP 101 0 102', ...opus, others[1]))).toBe(
      shown(12, ...others),
    );
  });
});

describe('the offer for a new server', () => {
  test.each([
    ['sendonly', 'recvonly'],
    ['inactive', 'inactive'],
  ])('ends a hold of the old one with %s, also after a refresh by the caller', (offered, answered) => {
    talk();
    serverOffers(ofOld(11, `a=${offered}`), ofCaller(2, `a=${answered}`));
    callerOffers(ofCaller(2, `a=${answered}`), ofOld(11, `a=${offered}`));
    expect(offerForNewServer(call.record, 1)).toBe(ofCaller(2, 'a=sendrecv'));
    replace(ofNew(1));
    // The new server knows version 2 with another direction.
    expect(callerOffers(ofCaller(2, `a=${answered}`), ofNew(2))[0]).toBe(ofCaller(3, `a=${answered}`));
  });

  test.each([
    ['sendonly', 'recvonly'],
    ['inactive', 'inactive'],
  ])('keeps a hold of the caller with %s, also after a refresh by the server', (offered, answered) => {
    talk();
    callerOffers(ofCaller(2, `a=${offered}`), ofOld(11, `a=${answered}`));
    serverOffers(ofOld(11, `a=${answered}`), ofCaller(2, `a=${offered}`));
    expect(offerForNewServer(call.record, 1)).toBe(ofCaller(2, `a=${offered}`));
  });

  test('follows a caller that holds and resumes in its answers', () => {
    talk();
    serverOffers(ofOld(10), ofCaller(2, 'a=sendonly'));
    expect(offerForNewServer(call.record, 1)).toBe(ofCaller(2, 'a=sendonly'));
    serverOffers(ofOld(10), ofCaller(3));
    serverOffers(ofOld(11, 'a=sendonly'), ofCaller(4, 'a=recvonly'));
    expect(offerForNewServer(call.record, 1)).toBe(ofCaller(4, 'a=sendrecv'));
  });

  test.each([
    'a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:key',
    'a=fingerprint:sha-256 AB',
    'a=ice-ufrag:abcd',
  ])('does not exist without a relay if the endpoints have agreed on %s', (line) => {
    talk(ofCaller(1, line), ofOld(10, line));
    expect(offerForNewServer(call.record, 1)).toBeUndefined();
  });
});

test.each([
  ['no description', ''],
  ['only a refused stream', ofNew(1, 'm=audio 0 RTP/AVP 0')],
  ['no codec but DTMF', ofNew(1, 'm=audio 1000 RTP/AVP 101', DTMF)],
])('an answer with %s is unusable', (_what, answer) => {
  talk();
  expect(replace(answer)).toBeUndefined();
});

describe('a caller that goes on sending to the same address, as with a relay,', () => {
  const offer = ofCaller(1, `${AUDIO} 8 101`, DTMF);
  const known = ofOld(10, `${AUDIO} 101`, DTMF);

  test('needs no offer if the new server prefers the same codec', () => {
    talk(offer, known);
    expect(replace(sdp('new', 1, 'old', `${AUDIO} 8 101`, DTMF, 'a=ptime:20'))).toBe(known);
  });

  test.each([
    ['another codec', ['m=audio 1000 RTP/AVP 8 0 101', DTMF]],
    ['no DTMF', [AUDIO]],
    ['a hold', [`${AUDIO} 101`, DTMF, 'a=sendonly']],
  ])('needs one if the new server wants %s', (_what, lines) => {
    talk(offer, known);
    expect(replace(sdp('new', 1, 'old', ...lines))).toBe(ofOld(11, ...lines));
  });

  test.each([
    ['needs none for another RTP source', ['a=ssrc:1 cname:a'], ['a=ssrc:2 cname:a'], 10],
    ['needs none as a browser that knows no source', [DTLS], [DTLS, 'a=ssrc:2 cname:a'], 10],
    ['needs one as a browser that knows another source', [DTLS, 'a=ssrc:1 x'], [DTLS, 'a=ssrc:2 x'], 11],
    ['needs one as a browser that knows a source if none is named', [DTLS, 'a=ssrc:1 x'], [DTLS], 11],
  ])('%s', (_what, before, after, version) => {
    talk(offer, ofOld(10));
    call.record.legs[0].sdpSent = ofOld(10, ...before);
    expect(descriptionAfterSwitch(call.record, 0, sdp('new', 1, 'old', ...after))).toContain(
      `o=old 1 ${version} `,
    );
  });
});
