import { parseStreams, type MediaStream } from './media-streams.ts';

/**
 * Sorts the streams of `sdp` into the order of the `m=` lines of `earlier`, and adds a refused stream for each line that
 * `sdp` lacks (RFC 3264 §8). The streams keep their own order if one of them has no line of its media type in `earlier`,
 * as when a fax stream replaces the audio.
 */
export function inOrderOf(sdp: string, earlier: string): string {
  const { session, streams } = parseStreams(sdp.endsWith('\n') ? sdp : `${sdp}\r\n`);
  const places = parseStreams(earlier).streams;
  const unplaced = [...streams];
  const byKind = places.map((place) => {
    const index = unplaced.findIndex((stream) => kindOf(stream) === kindOf(place));
    return index < 0 ? undefined : unplaced.splice(index, 1)[0];
  });
  const ordered = unplaced.length === 0 ? byKind : streams;
  const texts = places.map((place, index) => ordered[index]?.text ?? refused(place, session));
  return [session, ...texts, ...streams.slice(places.length).map(({ text }) => text)].join('');
}

function kindOf({ text }: MediaStream): string {
  return text.slice(0, text.indexOf(' '));
}

/**
 * Writes a stream as refused. It still needs a `c=` line (RFC 8866 §5.7), and for browsers its `a=mid` (RFC 9429
 * §5.2.2).
 */
function refused({ text }: MediaStream, session: string): string {
  const [mediaLine = ''] = text.split(/\r?\n/, 1);
  const lines = [
    mediaLine.replace(/^(m=\S+) +\S+/, '$1 0'),
    ...(session.includes('\nc=') ? [] : ['c=IN IP4 0.0.0.0']),
    ...(/^a=mid:.*/m.exec(text) ?? []),
  ];
  return lines.map((line) => `${line}\r\n`).join('');
}
