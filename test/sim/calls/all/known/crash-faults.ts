import { isNewCall, isSameTransaction, once } from '../../rules/history.ts';
import { brokenSetUp, doubled } from '../consequences.ts';
import { deathsAtEnd } from '../excuses.ts';
import {
  ACK,
  DEATHS,
  momentOf,
  ORDER,
  podOf,
  STALLS,
  TWO_CALLS,
  type Explanation,
  type Facts,
  type Window,
} from '../explanation.ts';
import type { Fault } from '../stage.ts';

/** The known faults of a crash that no stated limit covers. */
export const CRASH_FAULTS = {
  'a pod died before the copy of a ringing call knew of its refusal': {
    rules: ['an INVITE has one final response'],
    windows: diedAfterRefusal,
    rate: 3,
  },
  'a pod died with a message that was repeated after a later one': {
    rules: [ORDER],
    windows: diedWithEarlier,
    rate: 8,
  },
  'a pod died before the copy of a ringing call knew of its next callee': {
    rules: ['a callee has one live dialog', ACK],
    windows: diedWithNextCallee,
    rate: 2,
  },
  'a stalled pod begins a call again whose first pod has died': {
    rules: TWO_CALLS,
    windows: begunAgain,
    rate: 2,
  },
} satisfies Record<string, Explanation>;

/** The next owner cancels the INVITE before. */
function diedWithNextCallee(facts: Facts): Window[] {
  const { rings, tap } = facts.history;
  const later = once(
    tap.filter((each) => isNewCall(each) && rings.slice(1).some((ring) => isSameTransaction(ring, each))),
  );
  return facts.deathsWith(later).flatMap(({ atMs, pod }) => brokenSetUp(facts, pod, atMs));
}

/** Only the transaction of the dead pod would have won the claim. */
function begunAgain(facts: Facts): Window[] {
  const {
    invite,
    rings: [first, second],
  } = facts.history;
  if (!second || podOf(first) === podOf(invite)) return [];
  if (facts.faultsAt(podOf(invite), STALLS, invite.atMs, first.atMs).length === 0) return [];
  return facts
    .faultsAt(podOf(first), DEATHS, first.atMs, second.atMs)
    .flatMap(({ pod }) => doubled(facts, pod));
}

/** The next owner ends the call once more. */
function diedAfterRefusal(facts: Facts): Window[] {
  const { entry } = facts.violation;
  if (facts.history.answer || entry.message.status !== 503) return [];
  return deathsAtEnd(facts)
    .filter(({ atMs }) => atMs <= entry.atMs)
    .map(({ pod }) => momentOf(entry, pod));
}

/** That is like a lost datagram: the next process has got the later message first. */
function diedWithEarlier(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  const arrivals = facts.history.tap.filter(({ endpoint, isSent }) => isSent && endpoint === entry.endpoint);
  const earlier = arrivals.filter(({ message }) => text === `overtook the ${String(message)}`);
  const isLaterFirst = ({ atMs }: Fault): boolean =>
    arrivals.find((each) => each.atMs > atMs && (earlier.includes(each) || isSameTransaction(each, entry)))
      ?.message.text === entry.message.text;
  if (earlier.length < 2) return [];
  return facts
    .faultsAt(podOf(earlier[0]), DEATHS, earlier[0].atMs, earlier.at(-1).atMs)
    .filter(isLaterFirst)
    .map(({ pod }) => momentOf(entry, pod));
}
