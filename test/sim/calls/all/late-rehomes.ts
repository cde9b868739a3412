import { isSameDialog, type History, type WireEntry } from '../rules/history.ts';
import { podAt } from '../sip-network.ts';
import { REHOMED, type Harm } from './harms.ts';
import type { Recording } from './play.ts';
import { laterMsOf } from './scenario.ts';
import type { Fault } from './stage.ts';

/**
 * The failures after which other pods must take the calls of a pod, and how many times `suspectAfter` they need to
 * notice each. A crash is noticed by silence if the process is back before its port has refused a connection.
 */
const SUSPICIONS = { crash: 1, gone: 1, longCut: 1, longDeaf: 2.5, longMute: 1, longPause: 1 };

/** The time to find a pod dead or deaf, to elect an owner among lost packets, and to fetch the copies, with default settings. */
const TAKEOVER_MS = 5_000;
/** An exchange that is open at a silent pod is left to it for this long (protocol §4). */
const STALL_MS = 5_000;
/** A call with no message for this long has no open exchange. */
const IDLE_MS = 1_000;

/** After a single failure, each end that sends to the failed owner of its call is told a new address in time. */
export function* lateRehomes(history: History, run: Recording): Generator<Harm> {
  const { answer, call, ends, sent } = history;
  const fault = run.faults.find(({ calls, kind }) => kind in SUSPICIONS && calls.includes(call));
  if (!run.scenario.only || !fault || !(answer?.atMs < fault.atMs)) return;
  const takeoverMs = TAKEOVER_MS + SUSPICIONS[fault.kind] * laterMsOf(run.scenario);
  const isBusy = sent.some(({ atMs }) => fault.atMs - IDLE_MS < atMs && atMs < fault.atMs + takeoverMs);
  const dueMs = fault.atMs + takeoverMs + (isBusy ? STALL_MS : 0);
  if (history.isOverAt(dueMs) || (fault.kind !== 'crash' && fault.untilMs < dueMs)) return;
  for (const end of ends.filter((each) => each.atMs < fault.atMs && history.endOf(each) > dueMs)) {
    const toldMs = toldMsOf(history, end, fault);
    if (toldMs > dueMs)
      yield {
        call,
        rule: REHOMED,
        entry: end,
        text: `began a leg that was re-homed after ${(toldMs - fault.atMs).toFixed(0)} ms`,
      };
  }
}

/** When another process first sent its Contact to an end; -Infinity if that end did not send to the failed pod. */
function toldMsOf({ tap }: History, end: WireEntry, { atMs, kind, pod }: Fault): number {
  const contacts = tap.filter(
    (entry) =>
      !entry.isSent &&
      entry.message.get('Contact') !== '' &&
      (isSameDialog(entry, end) || entry.message.branch === end.message.branch),
  );
  const last = contacts.findLast((entry) => entry.atMs <= atMs);
  if (!last || podAt(last.pod) !== pod || !last.message.get('Contact').includes(last.pod)) return -Infinity;
  return (
    contacts.find((entry) => entry.atMs > atMs && (kind === 'crash' || podAt(entry.pod) !== pod))?.atMs ??
    Infinity
  );
}
