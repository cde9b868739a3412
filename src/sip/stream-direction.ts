import { parseStreams } from './media-streams.ts';

const DIRECTION = /^a=(sendrecv|sendonly|recvonly|inactive)[ \t]*$/m;
const RESTRICTIONS = /^a=(?:sendonly|recvonly|inactive)[ \t]*$/gm;
const DIRECTION_LINES = /^a=(?:sendrecv|sendonly|recvonly|inactive)[ \t]*\r?\n?/gm;
const MIRRORED: ReadonlyMap<string, string> = new Map([
  ['sendonly', 'recvonly'],
  ['recvonly', 'sendonly'],
  ['inactive', 'inactive'],
]);

/** The direction of the first stream that is not refused (RFC 8866 §6.7). */
export function directionOf(sdp: string): string {
  // Most descriptions need no parsing.
  if (sdp.search(RESTRICTIONS) < 0) return 'sendrecv';
  const { session, streams } = parseStreams(sdp);
  const stream = streams.find(({ port }) => port !== 0)?.text ?? '';
  return (DIRECTION.exec(stream) ?? DIRECTION.exec(session))?.[1] ?? 'sendrecv';
}

/** The description with each stream in both directions. */
export function withoutHold(sdp: string): string {
  return sdp.replace(RESTRICTIONS, 'a=sendrecv');
}

/** A description as the answer of an endpoint that does not hold: each stream mirrors the direction of the offer (RFC 3264 §6.1). */
export function answeringDirection(sdp: string, offer: string): string {
  const { session, streams } = parseStreams(sdp.replace(DIRECTION_LINES, ''));
  const direction = MIRRORED.get(directionOf(offer)) ?? 'sendrecv';
  return [session, ...streams.map(({ text }) => `${text.trimEnd()}\r\na=${direction}\r\n`)].join('');
}
