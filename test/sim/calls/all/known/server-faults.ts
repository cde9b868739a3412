import { finalTo, idOf, isRequest, isSameTransaction, once } from '../../rules/history.ts';
import { ACK, DEATHS, momentOf, podOf, type Explanation, type Facts, type Window } from '../explanation.ts';

/** The known faults around servers and relays. */
export const SERVER_FAULTS = {
  'an open exchange with the caller makes a replacement fail': {
    rules: ['a call with consent goes on'],
    windows: replacementBlocked,
    rate: 1,
  },
  'a call that comes from the call file has lost its consent': {
    rules: ['a call with consent goes on'],
    windows: consentInDoubt,
    rate: 8,
  },
  'a restart of a server goes unnoticed': {
    rules: ['a call is up at both ends or at none'],
    windows: restartUnnoticed,
    rate: 4,
  },
  'nobody acknowledges the 2xx to the re-INVITE of a server that has died': {
    rules: [ACK],
    windows: diedBeforeAck,
    rate: 1,
  },
} satisfies Record<string, Explanation>;

/** The pod stands in only for a server that it replaces. */
function diedBeforeAck({ history, violation: { entry } }: Facts): Window[] {
  const id = idOf(history.received.find((each) => isSameTransaction(each, entry)));
  const invite = history.sent.find((each) => id !== '' && idOf(each) === id && !each.message.isInitial);
  return invite && history.attempts.length === 0 && history.deathOf(invite) < entry.atMs + 500
    ? [momentOf(entry)]
    : [];
}

/** The caller waits for an ACK, or the pod for a response, that was lost with a server or a pod. All re-INVITEs get 491. */
function replacementBlocked({ history, violation: { entry, text } }: Facts): Window[] {
  const last = history.entries.findLast(
    (each) =>
      history.isCaller(each) &&
      each.message.method === 'INVITE' &&
      each.message.status >= 200 &&
      each.atMs <= entry.atMs,
  );
  return /caller refused|no other server/.test(text) && last?.message.status === 491 ? [momentOf(entry)] : [];
}

/** Such a copy may lack a withdrawal (protocol §10). */
function consentInDoubt(facts: Facts): Window[] {
  const { call, entry, text } = facts.violation;
  if (!/not consented|Re-home refused/.test(text)) return [];
  return facts.run.faults
    .filter(({ atMs, calls, kind }) => DEATHS.includes(kind) && calls.includes(call) && atMs < entry.atMs)
    .filter(
      (death) => facts.isOfAllPods(death) || death.kind === 'siteDeath' || facts.isAloneInSite(death.pod),
    )
    .map(({ pod }) => momentOf(entry, pod));
}

/** A pod trusts the 481 to one of its checks only if that server has accepted another one. */
function restartUnnoticed({ history, run, violation: { entry, text } }: Facts): Window[] {
  const checks = history.received.filter(
    (each) => (isRequest(each, 'OPTIONS') || isRequest(each, 'INFO')) && idOf(each) === '',
  );
  const answers = once(checks).flatMap((check) => finalTo(check, history.tap) ?? []);
  const last = answers.findLast(({ atMs, message }) => message.status === 481 && atMs < run.calmMs);
  if (!last || !history.hasLostServerAt(Infinity) || text.includes(' and ')) return [];
  const startMs =
    run.faults.findLast(({ kind, pod }) => DEATHS.includes(kind) && pod === podOf(last))?.atMs ?? 0;
  const hasAccepted = answers.some(
    ({ atMs, endpoint, message, pod }) =>
      atMs > startMs &&
      message.isSuccess &&
      message.method === last.message.method &&
      pod === last.pod &&
      endpoint === last.endpoint,
  );
  return hasAccepted ? [] : [momentOf(entry, podOf(last))];
}
