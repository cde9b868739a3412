import { isRequest, type History, type WireEntry } from '../rules/history.ts';
import { podAt } from '../sip-network.ts';
import type { Recording } from './play.ts';
import type { Fault } from './stage.ts';

/** A request of this age may still be open when a failure begins. */
const OPEN_MS = 1_000;

export const TRANSPORTS = [
  'UDP with `contact`',
  'UDP without `contact`',
  'TCP on a side',
  'TCP, balancer resets',
  'balancer keeps dead flows',
] as const;

/** An answered call that depended on the part that failed. */
export interface Exposure {
  readonly transport: (typeof TRANSPORTS)[number];
  /** Nobody has pressed keys, held or transferred it. It may have refreshed its session. */
  readonly isQuiet: boolean;
  readonly isDropped: boolean;
}

/** How the single failure of a run has met a call; undefined if the call was not up then, or did not depend on the failed part. */
export function exposureOf(history: History, run: Recording, isDropped: boolean): Exposure | undefined {
  const fault = run.faults.find(
    (each) => each.kind === run.scenario.only && isUpAt(history, each.atMs) && dependsOn(history, each),
  );
  if (!fault) return undefined;
  const isAction = (entry: WireEntry): boolean =>
    entry.atMs > fault.atMs - OPEN_MS && (isRequest(entry, 'INFO') || isRequest(entry, 'REFER'));
  const isQuiet = run.quietCalls.includes(history.call) && !history.sent.some(isAction);
  return { transport: transportOf(history, run), isQuiet, isDropped };
}

function isUpAt(history: History, atMs: number): boolean {
  return history.answer?.atMs <= atMs && !history.isOverAt(atMs);
}

/** The part had the call, was the last to carry a message of one of its ends, or was given one while it was broken. */
function dependsOn(history: History, { atMs, calls, kind, peer, pod, untilMs }: Fault): boolean {
  const { call, ends } = history;
  const live = ends
    .filter((end) => end.atMs <= atMs && history.endOf(end) >= atMs)
    .map(({ endpoint }) => endpoint);
  if (kind === 'serverDeath') return live.includes(pod);
  const entries = history.entries.filter(({ endpoint }) => live.includes(endpoint));
  const before = entries.filter((entry) => entry.atMs <= atMs);
  if (kind === 'relayDeath') return before.some(({ message }) => message.body.includes(`c=IN IP4 ${pod}\r`));
  const last = [...Map.groupBy(before, ({ endpoint, isSent }) => endpoint + isSent).values()].map((same) =>
    same.at(-1),
  );
  const used = [...last, ...entries.filter((entry) => atMs < entry.atMs && entry.atMs < untilMs)];
  const isAtPod = calls.includes(call) || used.some((entry) => podAt(entry.pod) === pod);
  return isAtPod && (kind !== 'noPeer' || live.includes(peer));
}

function transportOf({ ends }: History, { scenario }: Recording): Exposure['transport'] {
  const { traits } = scenario;
  if (traits.has('balancer') && !traits.has('resets')) return 'balancer keeps dead flows';
  if (ends.some(({ message }) => message.isOverTcp))
    return traits.has('resets') ? 'TCP, balancer resets' : 'TCP on a side';
  return traits.has('lastingContact') ? 'UDP with `contact`' : 'UDP without `contact`';
}
