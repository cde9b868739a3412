import { finalTo, isSameTransaction, type WireEntry } from '../../rules/history.ts';
import {
  ACK,
  CDR,
  CUTS,
  DEATHS,
  HALF_CALL,
  LOST_CALL,
  momentOf,
  OUTCOME,
  podOf,
  TWO_CALLS,
  type Explanation,
  type Facts,
  type Window,
} from '../explanation.ts';

/** The known faults of calls that begin. */
export const SETUP_FAULTS = {
  'a pod refuses an INVITE whose responses a partition hides from it': {
    rules: [...TWO_CALLS, OUTCOME, ACK, ...HALF_CALL, ...CDR, 'no pod keeps an ended call'],
    windows: placedAfterRefusal,
    rate: 1,
  },
  'a call whose timeouts run out during a takeover has its start at that takeover': {
    rules: ['a CDR has the true times'],
    windows: timedOutAtTakeover,
    rate: 1,
  },
  'an outdated copy of a ringing call is taken over': {
    rules: [...TWO_CALLS, ...LOST_CALL, ACK],
    windows: staleRingingCopy,
    rate: 3,
  },
  'a site that restarts before it is taken over ends its ringing calls': {
    rules: [OUTCOME, ACK, 'a CDR has the true cause'],
    windows: siteRestarted,
    rate: 1,
  },
  'a hook that is asked again refuses a ringing call that is taken over': {
    rules: [OUTCOME, ...CDR],
    windows: refusedAtTakeover,
    rate: 2,
  },
  'a call that rang at the PBX of a dead site cannot be cancelled, and gets a late 503': {
    rules: [OUTCOME, 'a CDR has the true cause'],
    windows: rangAtDeadSite,
    rate: 1,
  },
  'a pod dies with a cancelled INVITE whose 2xx was lost': {
    rules: [ACK],
    windows: diedWhileCancelling,
    rate: 1,
  },
  'the refusal of an INVITE was lost': { rules: ['a call has one CDR'], windows: wasRefusalLost, rate: 5 },
} satisfies Record<string, Explanation>;

/** The pod keeps no transaction for its own refusals, so it has handled the retransmission anew. */
function wasRefusalLost({ history, lost, violation: { entry, text } }: Facts): Window[] {
  const refusals = history.invites
    .flatMap((invite) => finalTo(invite, lost) ?? [])
    .filter(({ message }) => message.status >= 500);
  return text.includes('refused') ? refusals.map((refusal) => momentOf(entry, podOf(refusal))) : [];
}

/** It cannot tell whether the INVITE that it has forwarded was lost, or the responses. */
function placedAfterRefusal(facts: Facts): Window[] {
  const { cdrs, invites, rings, tap } = facts.history;
  const refusal = tap.find(
    (entry) => entry.message.status >= 503 && invites.some((invite) => isSameTransaction(entry, invite)),
  );
  const isHandledTwice = rings.length > 0 || cdrs.filter(({ status }) => status !== 401).length > 1;
  if (tap.some(isTakeover) || !refusal) return [];
  if (facts.faultsOnWayOf(facts.history.invite, CUTS).length === 0) return [];
  return isHandledTwice && cdrs.some(({ cause }) => cause === 'refused')
    ? [facts.wholeCall(podOf(refusal))]
    : [];
}

/** The first pod has finished the INVITE while it was silent, or just before it died. Another one cancels or refuses it all the same. */
function staleRingingCopy(facts: Facts): Window[] {
  const { cdrs, invites, tap } = facts.history;
  if (!tap.some(isTakeover) && !cdrs.some(({ cause, status }) => cause.endsWith('lost') && status === 503))
    return [];
  const causes = invites.flatMap((invite) => {
    const final = finalTo(invite, tap);
    if (!final || final.message.status === 503) return [];
    return [
      ...facts.faultsOnWayOf(invite, CUTS, 1_000),
      ...facts.faultsAt(podOf(final), CUTS, final.atMs, final.atMs + 600),
      ...facts.deathsWith([final]),
    ];
  });
  return causes.map(({ pod }) => facts.wholeCall(pod));
}

/** Whether this is the CANCEL of a pod that takes a ringing call over. */
function isTakeover({ message }: WireEntry): boolean {
  return message.get('Reason').includes('completed elsewhere');
}

/** It is back before another site takes over, and treats its file as after a restart of all pods. */
function siteRestarted(facts: Facts): Window[] {
  const isLost = facts.history.cdrs.some(({ cause, status }) => cause === 'lost' && status === 503);
  return facts
    .deathsDuringSetUp()
    .filter(({ kind, pod }) => isLost && (kind === 'siteDeath' || facts.isAloneInSite(pod)))
    .map(({ pod }) => facts.wholeCall(pod));
}

function refusedAtTakeover(facts: Facts): Window[] {
  const cancel = facts.history.tap.find(isTakeover);
  return cancel && facts.history.cdrs.some(({ rule }) => rule === 'service_reject')
    ? [facts.wholeCall(podOf(cancel))]
    : [];
}

function timedOutAtTakeover(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (entry.message.status !== 408 || !text.startsWith('has its start') || !facts.run.timeouts) return [];
  return facts.deathsDuringSetUp().map(({ pod }) => momentOf(entry, pod));
}

/** The next owner waits for the site, which may only be partitioned. */
function rangAtDeadSite(facts: Facts): Window[] {
  const { cdrs, outcome } = facts.history;
  if (outcome?.message.status !== 503 || cdrs.length !== 1 || cdrs[0].cause !== 'site_lost') return [];
  return facts
    .deathsDuringSetUp()
    .filter(({ kind, pod }) => kind === 'siteDeath' && facts.isBoundTo(facts.siteOf(pod)))
    .map(({ pod }) => facts.wholeCall(pod));
}

/** The copy has ended with the caller's final response. The callee ends its dialog after 32 s. */
function diedWhileCancelling(facts: Facts): Window[] {
  const { entry } = facts.violation;
  const { answer, outcome, tap } = facts.history;
  if (answer || !outcome || !facts.lost.some(({ message }) => message.text === entry.message.text)) return [];
  const arrivalMs = tap.find(({ message }) => message.text === entry.message.text)?.atMs ?? Infinity;
  return facts
    .faultsAt(podOf(entry), DEATHS, outcome.atMs, Math.min(arrivalMs, entry.atMs + 4_000))
    .map(({ pod }) => momentOf(entry, pod));
}
