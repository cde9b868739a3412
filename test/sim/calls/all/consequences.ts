import { finalTo, idOf, isNewCall, isRequest } from '../rules/history.ts';
import { ACK, momentOf, type Facts, type Window } from './explanation.ts';

/** What can follow when a pod fails at `atMs` with a call that is being set up. If the call is answered after all, the rest must be right. */
export function brokenSetUp(facts: Facts, pod: string, atMs: number): Window[] {
  const { answer, invites, rings, tap } = facts.history;
  const { entry, rule, text } = facts.violation;
  const isOfSetUp = [...invites, ...rings].some(({ message }) => message.branch === entry.message.branch);
  if (!isOfSetUp) return [];
  if (rule === ACK) {
    const ring = tap.find((each) => isNewCall(each) && each.message.branch === entry.message.branch);
    return ring?.atMs <= atMs + 100 ? [momentOf(entry, pod)] : [];
  }
  const isOfEnd = /^has (?:0 CDRs|the cause|its end|the duration)/.test(text);
  return answer && isOfEnd ? [] : [momentOf(entry, pod)];
}

/** What can follow when a pod takes an answer along. A request that has got through since then shows that the call was not lost. */
export function lostCall(facts: Facts, pod: string, atMs: number): Window[] {
  const { history, violation } = facts;
  const hasGoneOn = history.sent.some(
    (each) =>
      each.atMs > atMs &&
      idOf(each) !== '' &&
      !isRequest(each, 'BYE') &&
      history.isInCall(each) &&
      finalTo(each, history.received)?.message.isSuccess,
  );
  // Without the answer of a new server, the call goes on with the former one.
  return hasGoneOn && history.attempts.length === 0
    ? brokenSetUp(facts, pod, atMs)
    : [momentOf(violation.entry, pod)];
}

/** When the end of a call is lost, its CDR must still tell its beginning. */
export function brokenEnd({ violation: { entry, text } }: Facts, pod: string): Window[] {
  return /^has (?:its start|its answer|the duration)/.test(text) ? [] : [momentOf(entry, pod)];
}

/** When two pods handle one request, nothing may be missing. */
export function doubled({ violation: { entry, text } }: Facts, pod: string): Window[] {
  return /^(?:has 0 CDRs|did not reach)/.test(text) ? [] : [momentOf(entry, pod)];
}
