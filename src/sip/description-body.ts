import { H, type HeaderId } from './header-names.ts';
import { mediaType } from './media-type.ts';
import { parseMessage, SipMessage } from './message.ts';
import { MessageEdit } from './message-edit.ts';
import { CHECKSUM_HEADERS, partsOf, type BodyPart } from './multipart.ts';
import { headerParam } from './parameters.ts';

const SDP = 'application/sdp';
/**
 * Matches the Content-Disposition `session`. A body with another disposition, such as early-session (RFC 3959) or
 * render, is not part of the offer and answer (RFC 3261 §20.11).
 */
const SESSION = /^session\s*(?:;|$)/i;
/** How every SDP begins (RFC 8866 §5). */
const FIRST_LINES = /^v=0\r?\no=/;
const MAX_NESTING = 4;

/** A message, or a part of its body. */
interface Entity {
  readonly body: string;
  get(id: HeaderId): string | undefined;
}

/** The description of the session in a message: its body, or the first such part of a multipart body (RFC 5621); '' without one. */
export function sdpOf(message: SipMessage): string {
  if (message.body === '') return '';
  if (isDescription(message, typeOf(message))) return message.body;
  const [part] = partsAround(message, MAX_NESTING);
  return part ? withLastLineBreak(part.body) : '';
}

/** The message with its SDP replaced by `sdp`. Each Content-Length is updated, and checksum headers are removed. */
export function withDescription(message: SipMessage, sdp: string): SipMessage {
  if (sdpOf(message) === sdp) return message;
  const parts = partsAround(message, MAX_NESTING);
  let body = parts[0]?.body.endsWith('\n') === false ? sdp.trimEnd() : sdp;
  for (const part of parts) body = part.replacedBy(body);
  return withBody(message, body, typeOf(message));
}

/** The message with another body, which is a session description by default. */
export function withBody(message: SipMessage, body: string, type: string = SDP): SipMessage {
  const edit = new MessageEdit(message).body(type, body);
  for (const name of CHECKSUM_HEADERS) edit.removeNamed(name);
  const changed = parseMessage(edit.toString());
  return changed instanceof SipMessage ? changed : message;
}

/**
 * The Content-Type of a message, or SDP if it has none and its body looks like SDP. RFC 3261 §20.15 requires the
 * header, but some platforms leave it out of their answers.
 */
function typeOf({ body, contentType }: SipMessage): string {
  return contentType === '' && FIRST_LINES.test(body) ? SDP : contentType;
}

/** The part with the session description, followed by the parts that enclose it; none if there is no such part. */
function partsAround(entity: Entity, depth: number): BodyPart[] {
  const type = entity.get(H.ContentType) ?? '';
  const boundary = mediaType(type).startsWith('multipart/') ? (headerParam(type, 'boundary') ?? '') : '';
  if (boundary === '' || depth === 0) return [];
  for (const part of partsOf(entity.body, boundary)) {
    if (isDescription(part, part.get(H.ContentType) ?? '')) return [part];
    const inner = partsAround(part, depth - 1);
    if (inner.length > 0) return [...inner, part];
  }
  return [];
}

function isDescription(entity: Entity, type: string): boolean {
  if (type !== SDP && mediaType(type) !== SDP) return false;
  const disposition = entity.get(H.ContentDisposition);
  return !disposition || SESSION.test(disposition);
}

/** Restores the last line break of an SDP from a multipart body, where it belongs to the boundary (RFC 2046 §5.1.1). */
function withLastLineBreak(sdp: string): string {
  return sdp === '' || sdp.endsWith('\n') ? sdp : `${sdp}\r\n`;
}
