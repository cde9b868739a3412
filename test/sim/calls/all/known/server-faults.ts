import {
  finalTo,
  idOf,
  isRequest,
  isSameDialog,
  isSameTransaction,
  once,
  type WireEntry,
} from '../../rules/history.ts';
import { originOf } from '../../rules/server-rules.ts';
import { DEATHS, momentOf, podOf, type Explanation, type Facts, type Window } from '../explanation.ts';

/** The known faults around servers and relays. */
export const SERVER_FAULTS = {
  'an open exchange with the caller makes a replacement fail': {
    rules: ['a call with consent goes on'],
    windows: replacementBlocked,
    rate: 0.3,
  },
  'a call that comes from the call file has lost its consent': {
    rules: ['a call with consent goes on'],
    windows: consentInDoubt,
    rate: 10,
  },
  'a restart of a server goes unnoticed': {
    rules: ['a call is up at both ends or at none'],
    windows: restartUnnoticed,
    rate: 1,
  },
  'a dialog that has ended gets a BYE with a used CSeq': {
    rules: ['no CSeq is used twice'],
    windows: byeAfterEnd,
    rate: 1,
  },

  'an own offer reuses the version of one that was refused or is under way': {
    rules: ['the caller sees one session'],
    windows: versionReused,
    rate: 2,
  },
  'a repeated 200 with a late offer gets a second relay': {
    rules: ['the ends of a call hear each other'],
    windows: twoRelays,
    rate: 0.5,
  },
} satisfies Record<string, Explanation>;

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
function restartUnnoticed({ history, violation: { entry, text } }: Facts): Window[] {
  const checks = history.received.filter(
    (each) => (isRequest(each, 'OPTIONS') || isRequest(each, 'INFO')) && idOf(each) === '',
  );
  const answers = once(checks).flatMap((check) => finalTo(check, history.tap) ?? []);
  const last = answers.findLast(({ message }) => message.status === 481);
  if (!last || !history.hasLostServerAt(Infinity) || text.includes(' and ')) return [];
  const hasAccepted = answers.some(
    ({ endpoint, message, pod }) =>
      message.isSuccess &&
      message.method === last.message.method &&
      pod === last.pod &&
      endpoint === last.endpoint,
  );
  return hasAccepted ? [] : [momentOf(entry, podOf(last))];
}

/** The BYE was written from a record that the call had left behind. */
function byeAfterEnd({ history, violation: { entry } }: Facts): Window[] {
  const hasEnded = history.ends.some((end) => isSameDialog(end, entry) && history.endOf(end) <= entry.atMs);
  const byes = once(history.received.filter((each) => isRequest(each, 'BYE') && isSameDialog(each, entry)));
  return isRequest(entry, 'BYE') && hasEnded && byes.length > 1 ? [momentOf(entry)] : [];
}

function versionReused({ history: { received, sent, tap }, violation: { entry, text } }: Facts): Window[] {
  const same = received.filter(
    (each) => each.endpoint === entry.endpoint && originOf(each) === originOf(entry),
  );
  const isUnaccepted = (offer: WireEntry): boolean =>
    !finalTo(offer, sent)?.message.isSuccess || finalTo(offer, tap)?.atMs > entry.atMs + 500;
  return text.includes('same version') && same.some((each) => each.message.isRequest && isUnaccepted(each))
    ? [momentOf(entry)]
    : [];
}

function twoRelays({ history: { answer, invite, received } }: Facts): Window[] {
  const answers = received.filter((each) => each.message.isSuccess && isSameTransaction(each, invite));
  return invite.message.body === '' && answers.some(({ message }) => message.body !== answer.message.body)
    ? [momentOf(answer)]
    : [];
}
