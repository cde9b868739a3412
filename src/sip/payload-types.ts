import { encodingsOf } from './audio-stream.ts';
import { parseStreams } from './media-streams.ts';

/** Payload types from 35 on have no fixed meaning (RFC 3551 §6). Browsers use 35 to 95 as dynamic types, too. */
const FIRST_UNASSIGNED = 35;
const RTPMAP = /^a=rtpmap:(\d{1,3}) +([\w.+-]{1,40}\/\d{1,6})/gm;
const MEDIA_LINE = /^(m=\S+ +\S+ +\S+) +(.*)/;
const FORMAT_ATTRIBUTE = /^a=(?:rtpmap|fmtp|rtcp-fb):(\d{1,3})\b.*\r?\n?/gm;

/** The formats of a stream, the preferred one first. */
export function formatsOf(stream: string): string[] {
  return MEDIA_LINE.exec(stream)?.[2]?.trim().split(/ +/) ?? [];
}

/** The encodings of a stream's dynamic payload types, in lower case and with their clock rates, by number. */
export function dynamicTypesOf(stream: string): Map<string, string> {
  const encodings = new Map<string, string>();
  for (const [, type = '', encoding = ''] of stream.matchAll(RTPMAP))
    if (Number(type) >= FIRST_UNASSIGNED) encodings.set(type, encoding.toLowerCase());
  return encodings;
}

/** A stream without these payload types and their attributes. */
export function withoutTypes(stream: string, types: ReadonlySet<string>): string {
  const formats = formatsOf(stream).filter((format) => !types.has(format));
  return stream
    .replace(MEDIA_LINE, (_line, start: string) => [start, ...formats].join(' '))
    .replace(FORMAT_ATTRIBUTE, (line, type: string) => (types.has(type) ? '' : line));
}

/** The formats of a description's audio with their attributes, as a stream that has nothing else; '' without audio. */
export function audioFormatsOf(sdp: string): string {
  const stream = audioIn(sdp);
  if (stream === undefined) return '';
  return [`m=audio 9 RTP/AVP ${formatsOf(stream).join(' ')}\r\n`, ...attributesIn(stream)].join('');
}

/**
 * Appends `formats`, a result of {@link audioFormatsOf}, to the audio stream of a description. A payload type that the
 * stream already uses keeps its meaning.
 */
export function withAudioFormats(sdp: string, formats: string): string {
  const stream = audioIn(sdp);
  if (stream === undefined) return sdp;
  const [own, encodings] = [formatsOf(stream), new Set(dynamicTypesOf(stream).values())];
  const named = dynamicTypesOf(formats);
  const known = formatsOf(formats).filter(
    (type) => own.includes(type) || encodings.has(named.get(type) ?? ''),
  );
  const added = withoutTypes(formats, new Set(known));
  if (formatsOf(added).length === 0) return sdp;
  const lines = stream.replace(MEDIA_LINE, (_line, start: string) =>
    [start, ...own, ...formatsOf(added)].join(' '),
  );
  return sdp.replace(stream, () => [`${lines.trimEnd()}\r\n`, ...attributesIn(added)].join(''));
}

/** Gives the audio of a description those formats of `original` back that it lacks and that are `wanted`, in their former order. */
export function withFormatsOf(
  sdp: string,
  original: string,
  isWanted: (encoding: string) => boolean,
): string {
  const [stream, former] = [audioIn(sdp), audioIn(original)];
  if (stream === undefined || former === undefined) return sdp;
  const own = formatsOf(stream);
  const all = [...encodingsOf(former)].flatMap(([type, encoding]) =>
    own.includes(type) || isWanted(encoding) ? type : [],
  );
  if (all.every((type) => own.includes(type))) return sdp;
  const others = formatsOf(former).filter((type) => own.includes(type) || !all.includes(type));
  const lines = stream.replace(MEDIA_LINE, (_line, start: string) =>
    [start, ...new Set([...all, ...own])].join(' '),
  );
  const attributes = attributesIn(withoutTypes(former, new Set(others)));
  return sdp.replace(stream, () => [`${lines.trimEnd()}\r\n`, ...attributes].join(''));
}

function audioIn(sdp: string): string | undefined {
  return parseStreams(sdp).streams.find(({ port, text }) => port !== 0 && text.startsWith('m=audio '))?.text;
}

function attributesIn(stream: string): string[] {
  return (stream.match(FORMAT_ATTRIBUTE) ?? []).map((line) => `${line.trimEnd()}\r\n`);
}
