/** What a relay has measured in a call. */
export interface MediaQuality {
  /** RTP packets from each endpoint. */
  readonly callerPackets: number;
  readonly calleePackets: number;
  /** Packets from each endpoint that the relay has found faulty; absent if there are none. */
  readonly errors?: { readonly caller: number; readonly callee: number };
  /** The lower average of the two directions, from 1 to 5; 0 if the endpoints sent no reports (RFC 3550 §6.4). */
  readonly mos: number;
  /** The audio of the caller and of the callee; absent if the relay reports only the packets. */
  readonly streams?: readonly [StreamCount, StreamCount];
}

/** What has come from one endpoint in its first stream. */
export interface StreamCount {
  readonly packets: number;
  readonly bytes: number;
  /** The present source of the stream, with its packets and its last sequence number. Version 10 does not report it. */
  readonly source?: { readonly ssrc: number; readonly packets: number; readonly sequence: number };
}

type Dictionary = Readonly<Record<string, unknown>>;

/** Relays report ten times the value. */
const MOS_SCALE = 10;
const MAX_MOS = 5;

/** The measurements in a relay's reply to `delete` or `query`; undefined if the reply has no counts of either endpoint. */
export function qualityIn(reply: unknown): MediaQuality | undefined {
  const tags = fieldOf(reply, 'tags');
  const [caller, callee] = [streamsOf(fieldOf(tags, 'caller')), streamsOf(fieldOf(tags, 'callee'))];
  if (caller.length + callee.length === 0) return undefined;
  const averages = entriesOf(fieldOf(reply, 'SSRC'))
    .flat()
    .map((source) => numberOf(fieldOf(source, 'average MOS'), 'MOS') / MOS_SCALE)
    .filter((mos) => mos >= 1 && mos <= MAX_MOS);
  const errors = { caller: countOf(caller, 'errors'), callee: countOf(callee, 'errors') };
  return {
    callerPackets: countOf(caller, 'packets'),
    calleePackets: countOf(callee, 'packets'),
    ...(errors.caller + errors.callee > 0 && { errors }),
    mos: averages.length === 0 ? 0 : Math.min(...averages),
    streams: [streamCountOf(caller[0]), streamCountOf(callee[0])],
  };
}

/** The measurements with caller and callee exchanged. */
export function turned({ calleePackets, callerPackets, errors, mos, streams }: MediaQuality): MediaQuality {
  return {
    callerPackets: calleePackets,
    calleePackets: callerPackets,
    ...(errors && { errors: { caller: errors.callee, callee: errors.caller } }),
    mos,
    ...(streams && { streams: [streams[1], streams[0]] }),
  };
}

/** The RTP streams of one tag that have counters. After a server was replaced, the callee's tag has several endpoints. */
function streamsOf(endpoints: unknown): unknown[] {
  const streams = [endpoints]
    .flat()
    .flatMap((endpoint) => entriesOf(fieldOf(endpoint, 'medias')))
    .flatMap((media) => entriesOf(fieldOf(media, 'streams')));
  return streams
    .filter((stream) => entriesOf(fieldOf(stream, 'flags')).includes('RTP'))
    .filter((stream) => fieldOf(stream, 'stats') !== undefined);
}

function countOf(streams: readonly unknown[], counter: 'bytes' | 'errors' | 'packets'): number {
  return streams.reduce((sum: number, stream) => sum + numberOf(fieldOf(stream, 'stats'), counter), 0);
}

function streamCountOf(stream: unknown): StreamCount {
  const [source] = entriesOf(fieldOf(stream, 'ingress SSRCs'));
  const [ssrc, packets, sequence] = ['SSRC', 'packets', 'last RTP seq'].map((name) => numberOf(source, name));
  return {
    packets: countOf([stream], 'packets'),
    bytes: countOf([stream], 'bytes'),
    ...(source !== undefined && {
      source: { ssrc: ssrc ?? 0, packets: packets ?? 0, sequence: sequence ?? 0 },
    }),
  };
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Dictionary)[name] : undefined;
}

function entriesOf(value: unknown): unknown[] {
  return typeof value === 'object' && value !== null ? Object.values(value) : [];
}

function numberOf(value: unknown, name: string): number {
  const found = fieldOf(value, name);
  return typeof found === 'number' && Number.isFinite(found) ? found : 0;
}
