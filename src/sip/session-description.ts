// The rules of offer and answer (RFC 3264) on the text of an SDP: origins and versions, and whether a session changes.

/** Turns an SDP answer into an offer, which must leave the choice of the DTLS roles to the other side (RFC 5763 §5). */
export function asOffer(sdp: string): string {
  return sdp.replace(/^a=setup:\w+/gm, 'a=setup:actpass');
}

/**
 * Makes `sdp` the successor of `last` in the same session: it gets the origin of `last` and, if anything has changed, a
 * higher version (RFC 3264 §8). Endpoints may ignore a change that does not raise the version.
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
 * Makes `sdp` the successor of `last`, whatever its own origin and version. If anything has changed, its version is
 * exactly one above the version of `last`. If `usedVersion` is higher than the version of `last`, a refused offer has
 * used it, and even an unchanged description gets `usedVersion` + 1 (RFC 3264 §8).
 */
export function followingDescription(sdp: string, last: string, usedVersion: string): string {
  const [, start = '', version, rest = ''] = ORIGIN_PARTS.exec(last) ?? [];
  if (version === undefined) return sdp;
  const highest = BigInt(usedVersion) > BigInt(version) ? usedVersion : version;
  if (highest === version && sdp.replace(ORIGIN, '') === last.replace(ORIGIN, '')) return last;
  return sdp.replace(ORIGIN, () => `\n${start}${String(BigInt(highest) + 1n)}${rest}`);
}

/** The same description with the next version, which makes its receiver answer anew. */
export function withNextVersion(sdp: string): string {
  return withVersion(sdp, BigInt(versionOf(sdp)) + 1n);
}

export function withVersion(sdp: string, version: bigint): string {
  return sdp.replace(
    ORIGIN_PARTS,
    (_line, start: string, _old, rest: string) => start + String(version) + rest,
  );
}

/** The version in the origin of a description; '' without one. */
export function versionOf(sdp: string): string {
  return ORIGIN_PARTS.exec(sdp)?.[2] ?? '';
}

/** Whether a description is an earlier version of `last` (RFC 3264 §8). */
export function isEarlierVersion(sdp: string, last: string): boolean {
  const [, start, version] = ORIGIN_PARTS.exec(sdp) ?? [];
  const [, lastStart, lastVersion] = ORIGIN_PARTS.exec(last) ?? [];
  if (version === undefined || lastVersion === undefined) return false;
  return start === lastStart && BigInt(version) < BigInt(lastVersion);
}

/**
 * Turns the last description of one side into its answer to a new offer of the other side. Offered streams that the
 * description lacks are refused (RFC 3264 §6). `actpass` becomes `passive`, since the other side has taken the active
 * DTLS role (RFC 5763 §5).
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

/** Whether an endpoint that has got `last` sends as `sdp` asks: to the same addresses, with the same preferred codecs and the same DTMF. */
export function isSentAlike(sdp: string, last: string): boolean {
  const summaryOf = (description: string): string =>
    JSON.stringify(
      sectionsOf(description).map(({ codecs: [preferred, ...others], transport }) => [
        transport,
        preferred,
        others.filter((codec) => codec.includes(' telephone-event/')).sort(),
      ]),
    );
  return summaryOf(sdp) === summaryOf(last);
}

/** A stream of a session description, or the lines before the first one. */
interface Section {
  /** Media type, port, protocol, direction, addresses, keys and ICE attributes, one on each line. */
  transport: string;
  /** Payload types, with their encodings if they are dynamic (RFC 3551 §6). */
  codecs: readonly string[];
}

const ORIGIN = /\no=.*/;
/** Splits the `o=` line into user name with session id, version, and address (RFC 8866 §5.2). */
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
