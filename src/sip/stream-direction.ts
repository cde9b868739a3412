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
  return directionIn(session, streams.find(({ port }) => port !== 0)?.text ?? '');
}

function directionIn(session: string, stream: string): string {
  return (DIRECTION.exec(stream) ?? DIRECTION.exec(session))?.[1] ?? 'sendrecv';
}

/** The description with every sendonly, recvonly or inactive changed to sendrecv. */
export function withoutHold(sdp: string): string {
  return sdp.replace(RESTRICTIONS, 'a=sendrecv');
}

/** A description as the answer of an endpoint that does not hold: each stream mirrors the direction of the offer (RFC 3264 §6.1). */
export function answeringDirection(sdp: string, offer: string): string {
  const { session, streams } = parseStreams(sdp.replace(DIRECTION_LINES, ''));
  const direction = MIRRORED.get(directionOf(offer)) ?? 'sendrecv';
  return [session, ...streams.map(({ text }) => `${text.trimEnd()}\r\na=${direction}\r\n`)].join('');
}

/** The direction of each stream, in the order of the description. */
function directionsOf(sdp: string): string[] {
  const { session, streams } = parseStreams(sdp);
  return streams.map(({ text }) => directionIn(session, text));
}

function sends(direction: string): boolean {
  return direction.startsWith('send');
}

function receives(direction: string): boolean {
  return direction.includes('recv');
}

/**
 * Removes from `sdp` the restrictions of direction that only mirror `holding`, the description with which the other
 * side has put the call on hold (RFC 3264 §6.1). If the author of `sdp` holds the call too (`holdsToo`), it still
 * receives nothing.
 */
export function withoutMirroredHold(sdp: string, holding: string, holdsToo: boolean): string {
  const [given, ofHolder] = [directionsOf(sdp), directionsOf(holding)];
  const { streams } = parseStreams(sdp);
  const wanted = given.map((direction, index) => {
    const cause = ofHolder[index];
    if (cause === undefined || streams[index]?.port === 0) return direction;
    const wouldReceive = receives(direction) || (!sends(cause) && !holdsToo);
    if (sends(direction) || !receives(cause)) return wouldReceive ? 'sendrecv' : 'sendonly';
    return wouldReceive ? 'recvonly' : 'inactive';
  });
  return withDirections(sdp, wanted);
}

/** `sdp` with the direction that each of its streams has in `model`. */
export function withDirectionsOf(sdp: string, model: string): string {
  const ofModel = directionsOf(model);
  return withDirections(
    sdp,
    directionsOf(sdp).map((direction, index) => ofModel[index] ?? direction),
  );
}

function withDirections(sdp: string, wanted: readonly string[]): string {
  if (wanted.join() === directionsOf(sdp).join()) return sdp;
  const { session, streams } = parseStreams(sdp.replace(DIRECTION_LINES, ''));
  return (
    session + streams.map(({ text }, index) => `${text.trimEnd()}\r\na=${wanted[index] ?? ''}\r\n`).join('')
  );
}

/** Whether a description sends or receives a stream that the `last` one of the same endpoint did not. */
export function widensDirection(sdp: string, last: string): boolean {
  const before = directionsOf(last);
  return directionsOf(sdp).some((direction, index) => {
    const former = before[index] ?? direction;
    return (sends(direction) && !sends(former)) || (receives(direction) && !receives(former));
  });
}
