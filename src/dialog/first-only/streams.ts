// Edits of session descriptions by which the pod makes an agent's only description fit the offers of the other endpoint.

import {
  codecsOf,
  directionOf,
  dynamicTypesOf,
  formatsOf,
  parseStreams,
  withAudioFormats,
  withoutTypes,
  type MediaStream,
} from '../../sip/index.ts';

const DIRECTION_LINES = /^a=(?:sendrecv|sendonly|recvonly|inactive)[ \t]*\r?\n?/gm;
const CRYPTO = /^a=crypto:(\d+) (\S+)( .*\r?\n?)/gm;

/** What an endpoint does with its media. */
export interface Direction {
  readonly sends: boolean;
  readonly receives: boolean;
}

export function directionIn(sdp: string): Direction {
  const direction = directionOf(sdp);
  return { sends: direction.startsWith('send'), receives: direction.includes('recv') };
}

export function withDirection(sdp: string, { receives, sends }: Direction): string {
  const [ifSending, otherwise] = receives ? ['sendrecv', 'recvonly'] : ['sendonly', 'inactive'];
  const direction = sends ? ifSending : otherwise;
  if (directionOf(sdp) === direction) return sdp;
  const { session, streams } = parseStreams(sdp.replace(DIRECTION_LINES, ''));
  return session + streams.map(({ text }) => `${text.trimEnd()}\r\na=${direction}\r\n`).join('');
}

/** The first audio stream that is not refused. */
export function audioOf(sdp: string): MediaStream | undefined {
  return parseStreams(sdp).streams.find(({ port, text }) => port !== 0 && kindOf(text) === 'm=audio');
}

/** A description with exactly the streams of `model`. It declines those that `sdp` lacks, or `model` has declined (RFC 3264 §6). */
export function withStreamsOf(sdp: string, model: string): string {
  const { session, streams } = parseStreams(sdp);
  const unused = streams.filter(({ port }) => port !== 0);
  const texts = parseStreams(model).streams.map(({ port, text }) => {
    const index = port === 0 ? -1 : unused.findIndex((own) => kindOf(own.text) === kindOf(text));
    const own = index < 0 ? undefined : unused.splice(index, 1)[0];
    return `${own?.text.trimEnd() ?? declined(text, session)}\r\n`;
  });
  return session + texts.join('');
}

function kindOf(stream: string): string {
  return stream.slice(0, stream.indexOf(' '));
}

function declined(stream: string, session: string): string {
  const [line = ''] = stream.split(/\r?\n/);
  // RFC 8866 §5.7: each stream needs a connection line, unless the session has one.
  return line.replace(/^(m=\S+) +\S+/, '$1 0') + (session.includes('\nc=') ? '' : '\r\nc=IN IP4 0.0.0.0');
}

/** The payload type of a codec, such as PCMA/8000, in the audio of a description. */
export function typeOf(sdp: string, codec: string): string | undefined {
  return codecsOf(audioOf(sdp)?.text ?? '').find(({ name }) => name.toLowerCase() === codec.toLowerCase())
    ?.type;
}

/** A description without any other codec; unchanged if it lacks this one. */
export function withOnlyCodec(sdp: string, codec: string): string {
  const [audio, kept] = [audioOf(sdp)?.text, typeOf(sdp, codec)];
  if (audio === undefined || kept === undefined) return sdp;
  const others = codecsOf(audio).flatMap(({ type }) => (type === kept ? [] : type));
  return sdp.replace(audio, () => withoutTypes(audio, new Set(others)));
}

/** A description that has DTMF under the same payload type as `model`, unless that number is taken. */
export function withEventsOf(sdp: string, model: string): string {
  const audio = audioOf(sdp)?.text ?? '';
  const [own, wanted] = [eventTypeIn(audio), eventTypeIn(audioOf(model)?.text ?? '')];
  if (wanted === undefined || formatsOf(audio).includes(wanted)) return sdp;
  if (own === undefined)
    return withAudioFormats(
      sdp,
      `m=audio 9 RTP/AVP ${wanted}\r\na=rtpmap:${wanted} telephone-event/8000\r\n`,
    );
  const uses = new RegExp(
    String.raw`(?<=^m=\S+ +\S+ +\S+(?: +\d+){0,128} |^a=(?:rtpmap|fmtp):)${own}\b`,
    'gm',
  );
  return sdp.replace(audio, () => audio.replace(uses, wanted));
}

/** An answer without DTMF if its offer has none. */
export function withoutUnofferedEvents(answer: string, offer: string): string {
  const audio = audioOf(answer)?.text ?? '';
  const type = eventTypeIn(audio);
  if (type === undefined || eventTypeIn(audioOf(offer)?.text ?? '') !== undefined) return answer;
  return answer.replace(audio, () => withoutTypes(audio, new Set([type])));
}

function eventTypeIn(audio: string): string | undefined {
  return [...dynamicTypesOf(audio)].find(([, encoding]) => encoding === 'telephone-event/8000')?.[0];
}

/** Keeps the SRTP keys whose suites `model` has, and gives them its tags (RFC 4568 §5.1.2); unchanged if there are none. */
export function withSuitesOf(sdp: string, model: string): string {
  const tags = new Map([...model.matchAll(CRYPTO)].reverse().map(([, tag, suite]) => [suite, tag]));
  const kept = sdp.replace(CRYPTO, (_line, _tag, suite: string, rest: string) =>
    tags.has(suite) ? `a=crypto:${tags.get(suite) ?? ''} ${suite}${rest}` : '',
  );
  return kept.includes('\na=crypto:') ? kept : sdp;
}
