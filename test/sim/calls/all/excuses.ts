import type { Rule } from '../judge.ts';
import { finalTo, isRequest, isSameTransaction, once, type WireEntry } from '../rules/history.ts';
import { originOf } from '../rules/server-rules.ts';
import { brokenEnd, brokenSetUp, doubled, lostCall } from './consequences.ts';
import {
  ACK,
  CDR,
  CUTS,
  DEATHS,
  LOST_CALL,
  momentOf,
  OUTCOME,
  podOf,
  REQUEST,
  STALLS,
  TWO_CALLS,
  type Explanation,
  type Facts,
  type Window,
} from './explanation.ts';
import type { Fault } from './stage.ts';

const LONGEST_STALL_MS = 5_000;
/** What a request gets that does not get through. */
export const UNDELIVERED = /no final response|no ACK|408|503/;
/** A call that has rung for this time has a copy. */
const RINGING_COPY_MS = 500;

const UNANSWERED: readonly Rule[] = ['a request is answered', OUTCOME];
const LOST_RINGING: readonly Rule[] = [OUTCOME, ACK, 'a CANCEL finds its ringing call', ...CDR];

/** The limits that docs/start/promises.md states. */
export const EXCUSES = {
  'a pod died before a ringing call had a copy': {
    rules: [...LOST_RINGING, ...TWO_CALLS],
    windows: diedWhileRinging,
    rate: 140,
  },
  'a ringing call ended with its connection, or with all pods': {
    rules: LOST_RINGING,
    windows: couldNotRingOn,
    rate: 52,
  },
  'a pod died before an answer had a copy': {
    rules: [...LOST_RINGING, ...TWO_CALLS, ...LOST_CALL],
    windows: diedWithAnswer,
    rate: 52,
  },
  'a pod died with a request': { rules: REQUEST, windows: diedWithRequest, rate: 83 },
  'a pod died before it acknowledged the 2xx to a re-INVITE': {
    rules: [ACK],
    windows: diedBeforeAck,
    rate: 5,
  },
  'a pod died as a call ended': { rules: CDR, windows: diedAtEnd, rate: 17 },
  'a pod died with the only knowledge of a relay session': {
    rules: ['no pod keeps an ended call'],
    windows: diedWithSession,
    rate: 5,
  },
  'a pod died with the flow or the binding of a phone': {
    rules: [OUTCOME, ACK, 'a CDR has the true cause'],
    windows: diedWithPhone,
    rate: 4,
  },
  'a ringing call over TCP met a silence of more than 5 s': {
    rules: LOST_RINGING,
    windows: wasSilentTooLong,
    rate: 2,
  },
  'a request went to a pod that was dead': {
    rules: [...UNANSWERED, 'a new call rings or is refused within seconds'],
    windows: wentNowhere,
    rate: 74,
  },
  'an endpoint could not reach the site of its pod': {
    rules: [...UNANSWERED, ACK],
    windows: wasOffline,
    rate: 5,
  },
  'a request needed a site that was cut off or dead': {
    rules: ['a request is answered', ACK],
    windows: neededOtherSite,
    rate: 38,
  },

  'a request was repeated to another pod, after a lost response or across a cut': {
    rules: [...TWO_CALLS, 'a request reaches the other end once'],
    windows: wasRepeatedElsewhere,
    rate: 5,
  },
  'a call rang when its site was cut off': { rules: [...TWO_CALLS, ...CDR], windows: rangAtCut, rate: 5 },
  'a BYE was lost': {
    rules: ['a CDR has the true cause', 'a CDR has the true times'],
    windows: wasByeLost,
    rate: 12,
  },
  'a description had not reached a standby': {
    rules: ['the caller sees one session'],
    windows: missedDescription,
    rate: 21,
  },
} satisfies Record<string, Explanation>;

/** The call was too young for a copy, or its shard may have left its pod. */
function diedWhileRinging(facts: Facts): Window[] {
  const { invite, received, rings } = facts.history;
  const isCancelOf = (ring: WireEntry, each: WireEntry): boolean =>
    isRequest(each, 'CANCEL') && each.message.branch === ring.message.branch && each.pod !== ring.pod;
  // Only a copy lets another pod cancel the last INVITE.
  if (rings.length > 0 && received.some((each) => isCancelOf(rings.at(-1), each))) return [];
  return facts.deathsDuringSetUp().flatMap((death) => {
    const ringMs =
      rings.find((ring) => podOf(ring) === death.pod)?.atMs ??
      (death.calls.includes(facts.history.call) ? death.atMs : invite.atMs);
    const isYoung = ringMs + RINGING_COPY_MS >= facts.uncopiedFromMs(death);
    const upsets = facts.faultsAt(death.pod, ['handover', ...STALLS, ...CUTS], invite.atMs, death.atMs);
    return isYoung || upsets.length > 0 ? brokenSetUp(facts, death.pod, death.atMs) : [];
  });
}

function couldNotRingOn(facts: Facts): Window[] {
  const { answer, invite } = facts.history;
  return facts
    .deathsDuringSetUp()
    .filter(
      (death) =>
        !answer && (facts.isOfAllPods(death) || (invite.message.isOverTcp && podOf(invite) === death.pod)),
    )
    .flatMap(({ atMs, pod }) => brokenSetUp(facts, pod, atMs));
}

function diedWithAnswer(facts: Facts): Window[] {
  const { answer, attempts, cdrs, legs, rings, tap } = facts.history;
  // A call that has gone on to its BYE had the copy of its first answer.
  const wasCopied = answer && cdrs.length === 1 && cdrs[0].cause === 'bye' && rings.length === 1;
  const answers = legs
    .filter((leg) => !wasCopied || attempts.some((each) => isSameTransaction(each, leg)))
    .flatMap((leg) => finalTo(leg, tap) ?? []);
  // A new server is used only when a standby knows it, so only the call file or another site can lack that.
  return facts
    .deathsWith(answers)
    .filter(
      (death) =>
        attempts.every(({ atMs }) => atMs > death.atMs) || death.kind !== 'crash' || facts.isOfAllPods(death),
    )
    .flatMap(({ atMs, pod }) => lostCall(facts, pod, atMs));
}

/** The next owner cannot know whether the other end has had it. Over TCP, nobody repeats it. */
function diedWithRequest(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (text === 'got no final response' && !entry.message.isOverTcp) return [];
  return facts
    .faultsOnWayOf(entry, DEATHS)
    .filter(({ atMs }) => atMs >= entry.atMs)
    .map(({ pod }) => momentOf(entry, pod));
}

/** Nobody else knows the transaction. */
function diedBeforeAck(facts: Facts): Window[] {
  const {
    history,
    violation: { entry },
  } = facts;
  if (history.legs.includes(entry)) return [];
  return facts
    .faultsOnWayOf(entry, DEATHS)
    .filter(({ atMs }) => atMs <= entry.atMs + 100)
    .map(({ pod }) => momentOf(entry, pod));
}

/** The pod had not written the CDR, or had not told the standbys that it had. */
function diedAtEnd(facts: Facts): Window[] {
  return deathsAtEnd(facts).flatMap(({ pod }) => brokenEnd(facts, pod));
}

export function deathsAtEnd(facts: Facts): Fault[] {
  const { invite, tap } = facts.history;
  const isRefusal = (entry: WireEntry): boolean =>
    entry.message.status >= 300 && entry.message.cseq === invite?.message.cseq;
  const ends = tap.filter((entry) => ['BYE', 'CANCEL'].includes(entry.message.method) || isRefusal(entry));
  return facts.deathsWith(ends);
}

/** The relay ends it after a timeout. */
function diedWithSession(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (!text.includes('session at the relay')) return [];
  return [...facts.deathsDuringSetUp(), ...facts.deathsWith(facts.history.legs), ...deathsAtEnd(facts)].map(
    ({ pod }) => momentOf(entry, pod),
  );
}

function diedWithPhone(facts: Facts): Window[] {
  const { invite, outcome } = facts.history;
  if (![408, 480, 503].includes(outcome?.message.status)) return [];
  return facts.registrations
    .flatMap((entry) => facts.faultsAt(podOf(entry), DEATHS, entry.atMs, outcome.atMs))
    .map(({ pod }) => ({ pod, fromMs: invite.atMs, toMs: outcome.atMs }));
}

/** A longer silence counts as a crash. Stalls and cuts in a row make one. */
function wasSilentTooLong(facts: Facts): Window[] {
  const { invite, outcome } = facts.history;
  if (!invite?.message.isOverTcp || outcome?.message.status !== 503) return [];
  const silences = facts.faultsAt(podOf(invite), [...STALLS, ...CUTS], invite.atMs, outcome.atMs);
  const silentMs = silences.reduce((sum, { atMs, untilMs }) => sum + untilMs - atMs, 0);
  return silentMs > LONGEST_STALL_MS ? brokenSetUp(facts, podOf(invite), silences[0].atMs) : [];
}

/** Its last copy did not arrive, or for one that came through late, the copy before. */
function wentNowhere(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  const copies = facts.history.sent.filter((each) => isSameTransaction(each, entry));
  const lost = text === 'got no final response' ? copies.at(-1) : text.startsWith('waited') && copies.at(-2);
  return lost
    ? facts.faultsAt(podOf(lost), DEATHS, lost.atMs, lost.atMs + 100).map(({ pod }) => momentOf(entry, pod))
    : [];
}

function wasOffline(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  return UNDELIVERED.test(text)
    ? facts.faultsOnWayOf(entry, ['offline']).map(({ pod }) => momentOf(entry, pod))
    : [];
}

/** A site that is only deaf should keep the calls with its own servers. */
function neededOtherSite(facts: Facts): Window[] {
  const { call, entry, text } = facts.violation;
  if (!UNDELIVERED.test(text) || !facts.run.scenario.traits.has('sites')) return [];
  const faults = facts
    .faultsOnWayOf(entry, [...CUTS, 'siteDeath', 'crash'], 2_000)
    .filter(({ kind, pod }) => kind !== 'crash' || facts.isAloneInSite(pod));
  if (
    faults.some(
      ({ calls, kind, pod }) => kind === 'deaf' && calls.includes(call) && facts.isBoundTo(facts.siteOf(pod)),
    )
  )
    return [];
  return faults
    .filter(({ kind, pod }) => kind === 'siteDeath' || facts.reachesBeyond(pod))
    .map(({ pod }) => momentOf(entry, pod));
}

/** The Service has changed its pod just when the sender had missed all responses of the first one, or the two could not ask each other. */
function wasRepeatedElsewhere(facts: Facts): Window[] {
  const {
    history,
    lost,
    violation: { entry, rule },
  } = facts;
  return (TWO_CALLS.includes(rule) ? history.invites : [entry]).flatMap((request) => {
    const copies = history.tap.filter((each) => each.isSent && isSameTransaction(each, request));
    const cause =
      lost.find((each) => !each.isSent && isSameTransaction(each, request)) ??
      copies.find((copy) => facts.faultsAt(podOf(copy), CUTS, copy.atMs).length > 0);
    if (!cause || new Set(copies.map(podOf)).size < 2) return [];
    return doubled(facts, podOf(cause));
  });
}

/** Another site has called the callee again. */
function rangAtCut(facts: Facts): Window[] {
  const { invite, rings } = facts.history;
  if (rings.length < 2 || !facts.run.scenario.traits.has('sites')) return [];
  return facts
    .faultsOnWayOf(invite, CUTS)
    .filter(({ atMs }) => atMs >= invite.atMs)
    .flatMap(({ atMs, pod }) => brokenSetUp(facts, pod, atMs));
}

/** The CDR then says only that the endpoint has left, and when the pod learnt that. */
function wasByeLost(facts: Facts): Window[] {
  const { history, lost } = facts;
  const bye = lost.find((each) => each.isSent && isRequest(each, 'BYE'));
  return bye && history.cdrs.some(({ cause }) => cause === 'left') ? brokenEnd(facts, podOf(bye)) : [];
}

/** The description with the same version came from a former owner, which was dying, stalled or cut off at that time. */
function missedDescription(facts: Facts): Window[] {
  const { entry } = facts.violation;
  const same = facts.history.tap.filter(
    (each) => each.endpoint === entry.endpoint && originOf(each) === originOf(entry),
  );
  const silences = once(same).flatMap((each) =>
    facts.faultsAt(podOf(each), [...CUTS, ...STALLS], each.atMs - 1_000, each.atMs + 200),
  );
  return [...facts.deathsWith(same), ...(new Set(same.map(podOf)).size > 1 ? silences : [])].map(({ pod }) =>
    momentOf(entry, pod),
  );
}
