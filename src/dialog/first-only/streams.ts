// Edits of session descriptions by which the pod makes an agent's only description fit the offers of the other endpoint.

import {
  codecsOf,
  directionOf,
  dynamicTypesOf,
  parseStreams,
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

/** A description without any other codecs; unchanged if it has none of these. */
export function withOnlyCodecs(sdp: string, codecs: readonly string[]): string {
  const audio = audioOf(sdp)?.text ?? '';
  const wanted = codecs.map((codec) => codec.toLowerCase());
  const all = codecsOf(audio);
  const others = all.flatMap(({ name, type }) => (wanted.includes(name.toLowerCase()) ? [] : type));
  return others.length === all.length ? sdp : sdp.replace(audio, () => withoutTypes(audio, new Set(others)));
}

/**
 * An answer that also lists the payload types under which its author was `told` to send, where those differ from its own
 * (RFC 3264 §6.1). A type that `offer` has too passes the relay unlisted. If it were listed, the relay would send it back.
 */
export function withSendingTypes(answer: string, told: string, offer: string): string {
  const [own, offered] = [typesIn(answer), typesIn(offer)];
  const added = [...typesIn(told)].filter(
    ([type, encoding]) =>
      !own.has(type) && [...own.values()].includes(encoding) && offered.get(type) !== encoding,
  );
  if (added.length === 0) return answer;
  const audio = audioOf(answer)?.text ?? '';
  const types = added.map(([type]) => type).join(' ');
  const lines = added.map(([type, encoding]) => `a=rtpmap:${type} ${encoding}\r\n`).join('');
  return answer.replace(audio, () => `${audio.trimEnd().replace(/^m=.*/, `$& ${types}`)}\r\n${lines}`);
}

function typesIn(sdp: string): Map<string, string> {
  return dynamicTypesOf(audioOf(sdp)?.text ?? '');
}

/** Keeps the SRTP keys whose suites `model` has, and gives them its tags (RFC 4568 §5.1.2); unchanged if there are none. */
export function withSuitesOf(sdp: string, model: string): string {
  const tags = new Map([...model.matchAll(CRYPTO)].reverse().map(([, tag, suite]) => [suite, tag]));
  const kept = sdp.replace(CRYPTO, (_line, _tag, suite: string, rest: string) =>
    tags.has(suite) ? `a=crypto:${tags.get(suite) ?? ''} ${suite}${rest}` : '',
  );
  return kept.includes('\na=crypto:') ? kept : sdp;
}
