import { H } from './header-names.ts';
import { headerValue, indexHeaders } from './header-table.ts';
import { mediaType } from './media-type.ts';
import { parseMessage, SipMessage } from './message.ts';
import { MessageEdit } from './message-edit.ts';
import { headerParam } from './parameters.ts';
import { ParseFailure } from './parse-failure.ts';

const SDP = 'application/sdp';
/** A description for the media before the answer, with an offer and an answer of its own (RFC 3959). */
const EARLY_SESSION = /^early-session\b/i;

/** The session description in a message: its body, or the first such part of a multipart body (RFC 5621); '' without one. */
export function sdpOf(message: SipMessage): string {
  const { body, contentType } = message;
  if (body === '') return '';
  const type = contentType === SDP ? SDP : mediaType(contentType);
  if (type === SDP) return EARLY_SESSION.test(message.get(H.ContentDisposition) ?? '') ? '' : body;
  const boundary = type.startsWith('multipart/') ? (headerParam(contentType, 'boundary') ?? '') : '';
  return boundary === '' ? '' : sdpPart(body, boundary);
}

/** The message with another session description instead of its own. */
export function withDescription(message: SipMessage, sdp: string): SipMessage {
  const { body, contentType } = message;
  const own = sdpOf(message);
  if (own === sdp) return message;
  const text = own === body ? sdp : body.replace(own.trimEnd(), () => sdp.trimEnd());
  const changed = parseMessage(new MessageEdit(message).body(contentType, text).toString());
  return changed instanceof SipMessage ? changed : message;
}

/** An answer as a new offer: it leaves the roles in DTLS to the other side (RFC 5763 §5). */
export function asOffer(sdp: string): string {
  return sdp.replace(/^a=setup:\w+/gm, 'a=setup:actpass');
}

/**
 * The description that follows `last` in the same session: with its origin and, if anything changes, a higher version (RFC 3264 §8).
 * Endpoints may ignore a change without one.
 */
export function nextDescription(sdp: string, last: string): string {
  const [, , ownVersion] = ORIGIN_PARTS.exec(sdp) ?? [];
  const [, start, version, rest] = ORIGIN_PARTS.exec(last) ?? [];
  if (ownVersion === undefined || version === undefined) return sdp;
  if (sdp.replace(ORIGIN, '') === last.replace(ORIGIN, '')) return last;
  const following = BigInt(version) + 1n;
  const higher = BigInt(ownVersion) > following ? ownVersion : String(following);
  return sdp.replace(ORIGIN_PARTS, () => `${start ?? ''}${higher}${rest ?? ''}`);
}

/**
 * The description of one side as its answer to a new offer of the other. It refuses the streams that it lacks (RFC 3264 §6).
 * Where it left the roles in DTLS open, the other side had become the active one (RFC 5763 §5).
 */
export function asAnswer(sdp: string, offer: string): string {
  const refused = streamsOf(offer)
    .slice(streamsOf(sdp).length)
    .map((line) => `${line.replace(/^(m=\S+) \S+/, '$1 0')}\r\n`);
  return sdp.replace(/^a=setup:actpass/gm, 'a=setup:passive') + refused.join('');
}

function streamsOf(sdp: string): string[] {
  return sdp.split(/\r?\n/).filter((line) => line.startsWith('m='));
}

function sdpPart(body: string, boundary: string): string {
  for (const part of `\r\n${body}`.split(`\r\n--${boundary}`)) {
    const headers = indexHeaders(part, part.indexOf('\r\n') + 2);
    if (headers === undefined || headers instanceof ParseFailure) continue;
    const { ids, starts } = headers;
    const [type, disposition] = [H.ContentType, H.ContentDisposition].map((id) => {
      const line = ids.indexOf(id);
      return line < 0 ? '' : headerValue(part, headers, line);
    });
    if (mediaType(type ?? '') === SDP && !EARLY_SESSION.test(disposition ?? ''))
      return withLastLineBreak(part.slice((starts[ids.length] ?? 0) + 2));
  }
  return '';
}

/** The line break before a boundary belongs to the boundary (RFC 2046 §5.1.1), but each line of a description needs one. */
function withLastLineBreak(sdp: string): string {
  return sdp === '' || sdp.endsWith('\n') ? sdp : `${sdp}\r\n`;
}

/**
 * Whether an answer changes the session of the last description of the same endpoint (RFC 3264 §8): its streams, addresses,
 * directions, keys or ICE credentials. An answer that lists fewer codecs does not.
 */
export function changesSession(answer: string, last: string): boolean {
  // Most endpoints repeat their description, with a new version at most.
  if (answer === last || answer.replace(ORIGIN, '') === last.replace(ORIGIN, '')) return false;
  const sections = sectionsOf(answer);
  const lastSections = sectionsOf(last);
  return (
    sections.length !== lastSections.length ||
    sections.some((section, index) => !continues(section, lastSections[index]))
  );
}

/** A stream of a session description, or the lines before the first one. */
interface Section {
  /** What concerns the way of the media, one line each. */
  transport: string;
  /** Payload types, with their encodings if they are dynamic (RFC 3551 §6). */
  codecs: readonly string[];
}

const ORIGIN = /\no=.*/;
/** User name and id of the session, its version, and the address (RFC 8866 §5.2). */
const ORIGIN_PARTS = /^(o=\S+ \S+ )(\d{1,20})( .*)$/m;
const FIRST_DYNAMIC = 96;
const DIRECTION = /^a=(?:sendrecv|sendonly|recvonly|inactive)$/;
const TRANSPORT = /^(?:c=|a=(?:candidate|crypto|fingerprint|ice-pwd|ice-ufrag|rtcp):)/;

function sectionsOf(sdp: string): Section[] {
  const sections: string[][] = [[]];
  for (const line of sdp.split('\n')) {
    if (line.startsWith('m=')) sections.push([]);
    sections.at(-1)?.push(line.trimEnd());
  }
  return sections.map(sectionOf);
}

function sectionOf(lines: readonly string[]): Section {
  const [media = '', port = '', protocol = '', ...types] = (lines[0] ?? '').split(' ');
  const direction = lines.find((line) => DIRECTION.test(line)) ?? 'a=sendrecv';
  const encodings = new Map(lines.filter((line) => line.startsWith('a=rtpmap:')).map(encodingOf));
  return {
    transport: [media, port, protocol, direction, ...lines.filter((line) => TRANSPORT.test(line))].join('\n'),
    codecs: types.map((type) =>
      Number(type) < FIRST_DYNAMIC ? type : `${type} ${encodings.get(type) ?? ''}`,
    ),
  };
}

/** Payload type and encoding in an rtpmap attribute. */
function encodingOf(line: string): [type: string, encoding: string] {
  const [type = '', encoding = ''] = line.slice('a=rtpmap:'.length).split(' ');
  return [type, encoding.toLowerCase()];
}

function continues(section: Section, last: Section | undefined): boolean {
  if (last?.transport !== section.transport) return false;
  const known = new Set(last.codecs);
  return section.codecs.every((codec) => known.has(codec));
}
