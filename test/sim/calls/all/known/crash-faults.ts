import { isSameTransaction } from '../../rules/history.ts';
import { deathsAtEnd } from '../excuses.ts';
import { DEATHS, momentOf, ORDER, podOf, type Explanation, type Facts, type Window } from '../explanation.ts';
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
} satisfies Record<string, Explanation>;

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
