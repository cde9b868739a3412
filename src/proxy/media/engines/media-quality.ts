/** What a relay has measured in a call. */
export interface MediaQuality {
  /** RTP packets from each endpoint. */
  readonly callerPackets: number;
  readonly calleePackets: number;
  /** Packets from each endpoint that the relay has found faulty; absent if there are none. */
  readonly errors?: { readonly caller: number; readonly callee: number };
  /** The lower average of the two directions, from 1 to 5; 0 if the endpoints sent no reports (RFC 3550 §6.4). */
  readonly mos: number;
}

type Dictionary = Readonly<Record<string, unknown>>;

/** Relays report ten times the value. */
const MOS_SCALE = 10;
const MAX_MOS = 5;

/** The measurements in a relay's reply to `delete` or `query`; undefined if the reply has no counts of either endpoint. */
export function qualityIn(reply: unknown): MediaQuality | undefined {
  const tags = fieldOf(reply, 'tags');
  const [caller, callee] = [statisticsOf(fieldOf(tags, 'caller')), statisticsOf(fieldOf(tags, 'callee'))];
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
  };
}

/** The measurements with caller and callee exchanged. */
export function turned({ calleePackets, callerPackets, errors, mos }: MediaQuality): MediaQuality {
  return {
    callerPackets: calleePackets,
    calleePackets: callerPackets,
    ...(errors && { errors: { caller: errors.callee, callee: errors.caller } }),
    mos,
  };
}

/** The counters of each RTP stream of one tag. After a server was replaced, the callee's tag has several endpoints. */
function statisticsOf(endpoints: unknown): unknown[] {
  const streams = [endpoints]
    .flat()
    .flatMap((endpoint) => entriesOf(fieldOf(endpoint, 'medias')))
    .flatMap((media) => entriesOf(fieldOf(media, 'streams')));
  return streams
    .filter((stream) => entriesOf(fieldOf(stream, 'flags')).includes('RTP'))
    .map((stream) => fieldOf(stream, 'stats'))
    .filter((counters) => counters !== undefined);
}

function countOf(statistics: readonly unknown[], counter: 'errors' | 'packets'): number {
  return statistics.reduce((sum: number, counters) => sum + numberOf(counters, counter), 0);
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
