// Finds the loss of an RTP stream in the counters of its relay. Sequence numbers tell it exactly, since a sender uses none
// during a pause. Without them, the packets are compared with the time and with those of the other endpoint, and pauses are
// recognised as times without any.

import { sumOf } from '../../common/sum.ts';
import type { StreamCount } from './engines/media-quality.ts';

const RTP_HEADER_BYTES = 12;
/** G.711 and G.722 have so many bytes for 10 ms. SRTP adds up to `MAX_TAG_BYTES` to each packet. */
const BYTES_PER_10_MS = 80;
const MAX_TAG_BYTES = 16;
/** A larger step of the sequence number is a restart (RFC 3550 §A.1). */
const MAX_DROPOUT = 3_000;
/** So many packets may be missing from a count only because they, or the relay's replies, are late. */
const LATE_PACKETS = 3;
/** A step between two readings spans at least so many packets, so that random loss hardly ever empties it. */
const PACKETS_PER_STEP = 5;

/** The counters of a stream at one time. */
export interface Reading extends StreamCount {
  readonly atMs: number;
}

/** How many packets an endpoint has sent in some time, and how many of them were lost. */
export interface Loss {
  readonly sent: number;
  readonly lost: number;
}

/**
 * The loss between two readings; undefined if they cannot tell. `unclear`: packets are missing, and only readings in
 * short steps can tell loss from pauses. `isSteady`: the codec is G.711 or G.722.
 */
export function lossBetween(first: Reading, last: Reading, isSteady: boolean): Loss | 'unclear' | undefined {
  if (first.source && last.source) return bySequence(first.source, last.source);
  const packetMs = isSteady ? packetMsIn([first, last]) : undefined;
  if (packetMs === undefined) return undefined;
  const got = last.packets - first.packets;
  return (last.atMs - first.atMs) / packetMs - got > LATE_PACKETS ? 'unclear' : { sent: got, lost: 0 };
}

function bySequence(first: Required<StreamCount>['source'], last: typeof first): Loss | undefined {
  const [sent, got] = [(last.sequence - first.sequence) & 0xffff, last.packets - first.packets];
  const isSameStream = first.ssrc === last.ssrc && got > 0 && sent > 0 && sent < MAX_DROPOUT;
  return isSameStream ? { sent, lost: Math.max(0, sent - got) } : undefined;
}

/** The packets that were due between two readings, and those that have come from an endpoint and from the other one. */
interface Step {
  readonly due: number;
  readonly got: number;
  readonly ofOther: number;
}

/**
 * The loss in a series of readings that are close together. `others` has those of the other endpoint. Only the time in
 * which both speak counts. What both lack at the same moments is no loss, since a slow or stalled machine looks like that.
 */
export function lossInSeries(readings: readonly Reading[], others: readonly Reading[]): Loss | undefined {
  const steps = stepsIn(readings, others);
  const isPause = (index: number): boolean =>
    Math.min(steps[index]?.got ?? 0, steps[index]?.ofOther ?? 0) <= 1;
  // The steps beside a pause may be its edge.
  const isKept = (index: number): boolean => !isPause(index - 1) && !isPause(index) && !isPause(index + 1);
  const kept = steps.filter((_step, index) => isKept(index));
  // Each stretch of speech may lack a packet that was only late.
  const late = steps.filter((_step, index) => isKept(index) && !isKept(index - 1)).length;
  const [got, ofOther, due] = [
    sumOf(kept, (each) => each.got),
    sumOf(kept, (each) => each.ofOther),
    sumOf(kept, (each) => each.due),
  ];
  const most = sumOf(kept, (each) => Math.max(each.got, each.ofOther));
  const haveBothLost = most - Math.max(got, ofOther) > LATE_PACKETS + late;
  const sent = Math.max(got, Math.round(haveBothLost ? due : Math.min(due, most)) - late);
  return got === 0 ? undefined : { sent, lost: sent - got };
}

function stepsIn(readings: readonly Reading[], others: readonly Reading[]): Step[] {
  const packetMs = packetMsIn(readings);
  if (packetMs === undefined) return [];
  const otherMs = packetMsIn(others) ?? packetMs;
  const rise = (all: readonly Reading[], field: 'atMs' | 'packets', from: number, to: number): number =>
    (all[to]?.[field] ?? 0) - (all[from]?.[field] ?? 0);
  const steps: Step[] = [];
  for (let [start, end] = [0, 1]; end < readings.length; end++) {
    const ms = rise(readings, 'atMs', start, end);
    if (ms < (PACKETS_PER_STEP - 1 / 2) * Math.max(packetMs, otherMs)) continue;
    const ofOther = (rise(others, 'packets', start, end) * otherMs) / packetMs;
    steps.push({ due: ms / packetMs, got: rise(readings, 'packets', start, end), ofOther });
    start = end;
  }
  return steps;
}

/** The audio in each packet during some readings, in ms; undefined if there were none, or keys or comfort noise among them. */
function packetMsIn(readings: readonly Reading[]): number | undefined {
  const [first, last] = [readings[0], readings.at(-1)];
  if (!first || !last) return undefined;
  const payload = (last.bytes - first.bytes) / (last.packets - first.packets) - RTP_HEADER_BYTES;
  const isAudio =
    Number.isInteger(payload) && payload >= BYTES_PER_10_MS && payload % BYTES_PER_10_MS <= MAX_TAG_BYTES;
  return isAudio ? 10 * Math.floor(payload / BYTES_PER_10_MS) : undefined;
}
