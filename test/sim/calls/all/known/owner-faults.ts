import { finalTo, idOf, isRequest, isSameDialog, isSameTransaction, once } from '../../rules/history.ts';
import { UNDELIVERED } from '../excuses.ts';
import {
  ACK,
  CUTS,
  DEATHS,
  during,
  momentOf,
  ORDER,
  OUTCOME,
  podOf,
  REQUEST,
  STALLS,
  TWO_CALLS,
  type Explanation,
  type Facts,
  type Window,
} from '../explanation.ts';
import type { Fault } from '../stage.ts';

/** The known faults of calls that change their pod. */
export const OWNER_FAULTS = {
  'a request that waits for a pod is overtaken by a later one': {
    rules: [ORDER],
    windows: overtookWaiting,
    rate: 10,
  },

  'an INVITE that has got its 100 is forgotten with its pod': {
    rules: [OUTCOME, 'a request is answered'],
    windows: inviteForgotten,
    rate: 3,
  },
  'a forwarded request is handled again when its pod falls silent': {
    rules: [...TWO_CALLS, 'a request reaches the other end once'],
    windows: forwardedTwice,
    rate: 2,
  },
  'an exchange that is open when a silent pod loses its call goes wrong': {
    rules: [ACK, ...REQUEST],
    windows: openAtTakeover,
    rate: 5,
  },
  'a late message of a former owner undoes a re-home': {
    rules: ['a live call is at its owner'],
    windows: rehomeUndone,
    rate: 2,
  },
  'a message from TCP is lost with the stream to a stalled pod': {
    rules: ['a request is answered', 'a CDR has the true cause'],
    windows: lostWithStream,
    rate: 1,
  },
  'a stream of the mesh broke with a message from TCP': {
    rules: ['a request is answered', OUTCOME, 'a call has one CDR'],
    windows: streamBroke,
    rate: 8,
  },
  'an offer that waits for a dead relay is overtaken at the next owner': {
    rules: [ORDER],
    windows: overtookAtRelay,
    rate: 1,
  },
  'a BYE that a stalled pod has passed on gets 481 after a takeover': {
    rules: ['a request is answered'],
    windows: byeOverslept,
    rate: 1,
  },
} satisfies Record<string, Explanation>;

function byeOverslept(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (!isRequest(entry, 'BYE') || text !== 'got 481') return [];
  return facts
    .takeoversDuring(STALLS)
    .filter(({ atMs, pod }) => pod === podOf(entry) && entry.atMs <= atMs && atMs < entry.atMs + 500)
    .map(({ pod }) => momentOf(entry, pod));
}

/** A new call that vanishes like that has no CDR either. */
function streamBroke(facts: Facts): Window[] {
  const {
    history: { ends, rings },
    run,
    violation: { entry, text },
  } = facts;
  const isOverTcp = [entry, ...ends].some(({ message }) => message.isOverTcp);
  if (
    !isOverTcp ||
    !run.forwards.has(idOf(entry)) ||
    !(UNDELIVERED.test(text) || (rings.length === 0 && text.startsWith('has 0')))
  )
    return [];
  return facts.faultsOnWayOf(entry, CUTS, 200).map(({ pod }) => momentOf(entry, pod));
}

function overtookAtRelay(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  const isRelayDead = facts.run.faults.some(
    ({ atMs, kind }) => kind === 'relayDeath' && Math.abs(entry.atMs - atMs) < 2_000,
  );
  const isElsewhere = facts.history.tap.some(
    (each) => idOf(each) === idOf(entry) && podOf(each) !== podOf(entry),
  );
  return text.includes('the INVITE') && isRelayDead && isElsewhere ? [momentOf(entry)] : [];
}

/** Nobody sends it again when the stream is back. */
function lostWithStream(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (!/no final response|got 503|cause unreachable/.test(text)) return [];
  const wasThere = (pod: string, { atMs, untilMs }: Fault): boolean =>
    facts.history.sent.some(
      (each) => each.message.isOverTcp && podOf(each) === pod && atMs <= each.atMs && each.atMs <= untilMs,
    );
  return facts.run.closings
    .filter(({ atMs, to }) => facts.faultsAt(to, STALLS, atMs).some((stall) => wasThere(to, stall)))
    .map(({ to }) => momentOf(entry, to));
}

/** The earlier request has waited for a stall, a cut or a new owner. */
function overtookWaiting(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  const earlier = facts.history.sent.find(
    (each) => isSameDialog(each, entry) && text === `overtook the ${String(each.message)}`,
  );
  if (!earlier?.message.isRequest) return [];
  return facts
    .faultsOnWayOf(earlier, [...STALLS, ...CUTS, ...DEATHS, 'move'], 2_000)
    .map(({ pod }) => momentOf(entry, pod));
}

/** Its sender no longer repeats it. This is a re-INVITE, or a first one whose final response was lost. */
function inviteForgotten(facts: Facts): Window[] {
  const {
    history,
    lost,
    violation: { entry, text },
  } = facts;
  const isProceeding = history.received.some((each) => isSameTransaction(each, entry));
  if (text !== 'got no final response' || !isProceeding || (entry.message.isInitial && !finalTo(entry, lost)))
    return [];
  return facts.faultsOnWayOf(entry, DEATHS).map(({ pod }) => momentOf(entry, pod));
}

/** The pod that has forwarded it has not seen the response, and the request has left the pods twice. */
function forwardedTwice(facts: Facts): Window[] {
  const {
    history,
    run,
    violation: { entry, rule },
  } = facts;
  const request = TWO_CALLS.includes(rule) ? history.invite : entry;
  const [first, second] = once(history.tap.filter((each) => !each.isSent && idOf(each) === idOf(request)));
  if (!second || history.tap.some(({ atMs, message }) => message.method === 'CANCEL' && atMs < second.atMs))
    return [];
  const owners = [...(run.forwards.get(idOf(request)) ?? [])];
  const hasMissed = (pod: string): boolean =>
    [pod, podOf(request)].some(
      (each) => facts.faultsAt(each, [...CUTS, ...STALLS, 'siteDeath'], request.atMs, second.atMs).length > 0,
    );
  return owners
    .filter(hasMissed)
    .flatMap((pod) => [
      ...facts.faultsAt(pod, [...CUTS, ...DEATHS], first.atMs, second.atMs),
      ...facts.faultsAt(podOf(request), CUTS, first.atMs, second.atMs),
    ])
    .map(({ pod }) => facts.wholeCall(pod));
}

/** Both owners pass the request on, the old one uses an outdated CSeq, or the ACK reaches the one that does not know the INVITE. */
function openAtTakeover(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (!/no ACK|2 times|got 500|got 481/.test(text)) return [];
  return facts
    .takeoversDuring(/500|481/.test(text) ? CUTS : [...CUTS, ...STALLS])
    .map((cut) => during(cut, entry.message.isRequest && podOf(entry) !== cut.pod ? 1_000 : undefined));
}

/** The endpoint has followed its Contact, after it had accepted that of the new owner. */
function rehomeUndone({ history: { received }, violation: { entry, text } }: Facts): Window[] {
  const [, owner, former] = /is at (\w), .* (\w)$/.exec(text) ?? [];
  const rehome = received.find((each) => isRequest(each, 'INVITE') && podOf(each) === owner);
  const isLate = received.some(
    (each) => podOf(each) === former && each.atMs > rehome?.atMs && each.message.get('Contact') !== '',
  );
  return isLate ? [momentOf(entry, former)] : [];
}
