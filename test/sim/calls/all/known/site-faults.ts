import { isRequest, once } from '../../rules/history.ts';
import {
  ACK,
  CDR,
  CUTS,
  during,
  HALF_CALL,
  momentOf,
  podOf,
  type Explanation,
  type Facts,
  type Window,
} from '../explanation.ts';

/** The known faults around cuts and sites. */
export const SITE_FAULTS = {
  'a call that ends during a cut gets a false or a second CDR': {
    rules: CDR,
    windows: endedDuringCut,
    rate: 27,
  },
  'a deaf site loses calls that no other site can serve': {
    rules: [ACK, 'a request is answered', 'a session is refreshed in time', ...HALF_CALL],
    windows: deafSiteLostCall,
    rate: 13,
  },
  'a BYE is not kept until it is answered': {
    rules: [...HALF_CALL, 'a session is refreshed in time', 'a request is answered'],
    windows: byeGivenUp,
    rate: 11,
  },
  'a site without a copy says 481 for a call of a silent site': {
    rules: ['a request is answered', 'no live call gets a BYE or 481'],
    windows: deniedElsewhere,
    rate: 8,
  },
  'a site that reaches nobody takes its servers for lost': {
    rules: [...CDR, ...HALF_CALL, 'no live call gets a BYE or 481', 'a request is answered'],
    windows: serverOnlyOutOfReach,
    rate: 0.3,
  },
} satisfies Record<string, Explanation>;

/** A pod that has not seen the BYE has taken the call over, or the CDR has waited for a minute. */
function endedDuringCut(facts: Facts): Window[] {
  const byes = facts.history.tap.filter((entry) => entry.message.method === 'BYE');
  const long = byes.flatMap((bye) => facts.faultsAt(podOf(bye), CUTS, bye.atMs + 58_000));
  return [...long, ...facts.takeoversDuring(CUTS)]
    .filter(({ atMs, untilMs }) => byes.some((bye) => atMs - 200 <= bye.atMs && bye.atMs <= untilMs + 1_000))
    .map(({ pod }) => facts.wholeCall(pod));
}

function deafSiteLostCall(facts: Facts): Window[] {
  return facts
    .takeoversDuring(['deaf'])
    .filter(({ pod }) => facts.isBoundTo(facts.siteOf(pod)))
    .map((cut) => during(cut, 0));
}

/** The dialog that is left has got no BYE, since its pod or site was away when the other one ended, or when its server was replaced. */
function byeGivenUp(facts: Facts): Window[] {
  const { attempts, tap } = facts.history;
  const { entry, rule } = facts.violation;
  // A session timer ends such a dialog, with a BYE that no pod expects.
  if (!HALF_CALL.includes(rule) && !(isRequest(entry, 'BYE') && entry.message.get('Reason') !== ''))
    return [];
  const causes = [...attempts, ...once(tap.filter((entry) => isRequest(entry, 'BYE')))];
  return causes
    .flatMap((entry) => facts.faultsOnWayOf(entry, [...CUTS, 'siteDeath'], 1_000))
    .map(({ pod }) => facts.wholeCall(pod));
}

/** The call was answered while the sites were cut apart. */
function deniedElsewhere(facts: Facts): Window[] {
  const {
    history: { answer },
    run,
    violation: { entry, text },
  } = facts;
  if (!answer || !run.scenario.traits.has('sites') || !(text === 'got 481' || entry.message.status === 481))
    return [];
  const cuts = run.faults.filter(
    ({ atMs, kind, untilMs }) =>
      CUTS.includes(kind) && atMs <= answer.atMs + 200 && answer.atMs <= untilMs + 1_000,
  );
  return cuts.length > 0
    ? facts.faultsOnWayOf(entry, [...CUTS, 'siteDeath'], 2_000).map(({ pod }) => momentOf(entry, pod))
    : [];
}

function serverOnlyOutOfReach(facts: Facts): Window[] {
  const bye = facts.history.tap.find(({ message }) => message.get('Reason').includes('Server lost'));
  return bye
    ? facts
        .faultsAt(podOf(bye), ['offline'], bye.atMs - 2_000, bye.atMs)
        .map(({ pod }) => facts.wholeCall(pod))
    : [];
}
