import { formatHostPort } from '../common/host-port.ts';
import { parseStreams } from './media-streams.ts';

/** The payload types that need no rtpmap (RFC 3551 §6), as far as phones use them. */
const STATIC_TYPES: ReadonlyMap<string, string> = new Map([
  ['0', 'PCMU/8000'],
  ['3', 'GSM/8000'],
  ['4', 'G723/8000'],
  ['8', 'PCMA/8000'],
  ['9', 'G722/8000'],
  ['13', 'CN/8000'],
  ['15', 'G728/8000'],
  ['18', 'G729/8000'],
]);
/** Formats that accompany a codec. */
const NO_CODEC = /^(?:telephone-event|cn|red|rtx|ulpfec)\//i;
const RTPMAP = /^a=rtpmap:(\d{1,3}) +([\w.+-]{1,40}\/\d{1,6})/gm;
const FORMATS = /^m=\S+ +\S+ +\S+ +(.{0,512})/;

/** Where an endpoint wants its media, and in which formats. */
export interface AudioStream {
  /** host:port; '' if the description has no IP address for it. */
  readonly address: string;
  /** Names with clock rates, such as PCMA/8000, the preferred one first. */
  readonly codecs: readonly string[];
}

/** The first audio stream that is not refused. Without one, the first other such stream, for example a fax stream. */
export function audioStreamOf(sdp: string): AudioStream {
  const streams = parseStreams(sdp).streams.filter(({ port }) => port !== 0);
  const stream = streams.find(({ text }) => text.startsWith('m=audio ')) ?? streams[0];
  if (!stream) return { address: '', codecs: [] };
  const host = stream.connection?.address;
  return {
    address: host === undefined ? '' : formatHostPort(host, stream.port),
    codecs: [...encodingsOf(stream.text).values()].filter(isCodec),
  };
}

/**
 * The codec that two endpoints use: the first in the answer that is also in the offer (RFC 3264 §7). The answer is
 * taken to be the description with fewer codecs, or else the callee's. '' if they have none in common.
 */
export function agreedCodec(caller: AudioStream, callee: AudioStream): string {
  const [answer, offer] = caller.codecs.length < callee.codecs.length ? [caller, callee] : [callee, caller];
  if (answer.codecs[0] === offer.codecs[0]) return answer.codecs[0] ?? '';
  const offered = offer.codecs.map((codec) => codec.toLowerCase());
  return answer.codecs.find((codec) => offered.includes(codec.toLowerCase())) ?? '';
}

/** The codecs of a stream with their payload types, the preferred one first. */
export function codecsOf(stream: string): { name: string; type: string }[] {
  const codecs: { name: string; type: string }[] = [];
  for (const [type, name] of encodingsOf(stream)) if (isCodec(name)) codecs.push({ name, type });
  return codecs;
}

function isCodec(name: string): boolean {
  return !NO_CODEC.test(name);
}

/** The names and clock rates of all formats of a stream by payload type, the preferred one first. */
export function encodingsOf(stream: string): Map<string, string> {
  const named = new Map<string, string>();
  const encodings = new Map<string, string>();
  for (let map = RTPMAP.exec(stream); map; map = RTPMAP.exec(stream)) named.set(map[1] ?? '', map[2] ?? '');
  for (const format of FORMATS.exec(stream)?.[1]?.trim().split(' ') ?? [])
    if (format !== '') encodings.set(format, named.get(format) ?? STATIC_TYPES.get(format) ?? format);
  return encodings;
}
