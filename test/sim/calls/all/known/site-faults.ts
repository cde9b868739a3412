import { finalTo, isRequest, isSameDialog, once, type WireEntry } from '../../rules/history.ts';
import {
  CUTS,
  DEATHS,
  during,
  HALF_CALL,
  LOST_CALL,
  momentOf,
  podOf,
  type Explanation,
  type Facts,
  type Window,
} from '../explanation.ts';

/** The known faults around cuts and sites. */
export const SITE_FAULTS = {
  'a deaf site loses calls that no other site can serve': {
    rules: ['a request is answered'],
    windows: deafSiteLostCall,
    rate: 4,
  },
  'a request at another site does not reach the deaf one that keeps its call': {
    rules: ['a request is answered', 'a CDR has the true cause'],
    windows: missedByDeafOwner,
    rate: 1,
  },
  'a BYE is not kept until it is answered': {
    rules: [...HALF_CALL, 'a session is refreshed in time', 'a request is answered'],
    windows: byeGivenUp,
    rate: 2,
  },
  'a call that has ended comes back with a site that restarts during a cut': {
    rules: ['a call has one CDR'],
    windows: cameBack,
    rate: 0.5,
  },
  'a pod that restarts during a partition refuses the requests of its calls and phones': {
    rules: ['a request is answered'],
    windows: restartedApart,
    rate: 1,
  },
  'a call that began while all other sites were cut off dies with its pod': {
    rules: LOST_CALL,
    windows: diedWithoutStandby,
    rate: 1,
  },
  'a phone cannot register while partitions change': {
    rules: ['a request is answered'],
    windows: registeredApart,
    rate: 1,
  },
  'a BYE that got 503 during a partition is missing from the CDR': {
    rules: ['a CDR has the true cause'],
    windows: byeRefused,
    rate: 1,
  },
  'each side of a partition sees another end hang up': {
    rules: ['a call has one CDR', 'a CDR has the true cause'],
    windows: hungUpApart,
    rate: 8,
  },
  'a call that changes its pod as the majority is lost has no signalling': {
    rules: ['a request is answered'],
    windows: stuckBetweenPods,
    rate: 1,
  },
} satisfies Record<string, Explanation>;

/** No pod has passed anything on until the healing, and the call has stayed in its site. */
function stuckBetweenPods(facts: Facts): Window[] {
  const { cdrs, tap } = facts.history;
  const sites = new Set(cdrs.flatMap(({ pods }) => pods.map((pod) => facts.siteOf(pod))));
  if (facts.violation.text !== 'got no final response' || sites.size !== 1 || sites.has('')) return [];
  return facts
    .takeoversDuring(['deaf'])
    .filter(
      ({ atMs, untilMs }) =>
        !tap.some((each) => !each.isSent && atMs + 1_000 < each.atMs && each.atMs < untilMs),
    )
    .map((cut) => during(cut, 0));
}

function hungUpApart(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  const { hangUps } = facts.history;
  if (!/2 CDRs: bye, bye|cause unreachable/.test(text) || hangUps.length < 2) return [];
  return facts
    .takeoversDuring(CUTS)
    .filter(({ atMs, untilMs }) => atMs <= hangUps[0].atMs && hangUps[0].atMs <= untilMs)
    .map(({ pod }) => momentOf(entry, pod));
}

function byeRefused(facts: Facts): Window[] {
  const {
    hangUps: [bye],
    received,
  } = facts.history;
  const { entry, text } = facts.violation;
  if (!bye || !text.includes('cause left') || finalTo(bye, received)?.message.status !== 503) return [];
  return facts.faultsOnWayOf(bye, CUTS).map(({ pod }) => momentOf(entry, pod));
}

function diedWithoutStandby(facts: Facts): Window[] {
  const { answer, call } = facts.history;
  const isWithoutStandby = (deathMs: number): boolean =>
    ['A', 'C'].every((other) =>
      facts.faultsAt(other, CUTS, answer?.atMs).some(({ untilMs }) => untilMs >= deathMs),
    );
  return facts.run.faults
    .filter(({ calls, kind, pod }) => kind === 'crash' && calls.includes(call) && facts.isAloneInSite(pod))
    .filter(({ atMs }) => isWithoutStandby(atMs))
    .map(({ pod }) => facts.wholeCall(pod));
}

function registeredApart(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (!isRequest(entry, 'REGISTER') || text !== 'got 503' || facts.siteOf(podOf(entry)) === '') return [];
  return facts.faultsAt(podOf(entry), ['mute', 'flap'], entry.atMs).map(({ pod }) => momentOf(entry, pod));
}

/** No majority gives its shards another owner, or their only copies are beyond the partition. */
function restartedApart(facts: Facts): Window[] {
  const { entry, text } = facts.violation;
  if (text !== 'got 503' || facts.siteOf(podOf(entry)) === '') return [];
  const { faults } = facts.run;
  const deaths = faults.filter(
    ({ atMs, kind, pod }) =>
      [...DEATHS, 'exit'].includes(kind) &&
      atMs <= entry.atMs &&
      facts.siteOf(pod) === facts.siteOf(podOf(entry)),
  );
  const isApartSince = (deathMs: number): boolean =>
    faults.some(({ atMs, kind, untilMs }) => CUTS.includes(kind) && atMs <= deathMs && entry.atMs <= untilMs);
  return deaths.filter(({ untilMs }) => isApartSince(untilMs)).map(({ pod }) => momentOf(entry, pod));
}

function deafSiteLostCall(facts: Facts): Window[] {
  return facts
    .takeoversDuring(['deaf'])
    .filter(({ pod }) => facts.isBoundTo(facts.siteOf(pod)))
    .map((cut) => during(cut, 0));
}

/** The dialog that is left has accepted no BYE, since its pod or site was away when the other one ended, or when its server was replaced. */
function byeGivenUp(facts: Facts): Window[] {
  const { attempts, ends, entries, sent } = facts.history;
  const { entry, rule } = facts.violation;
  // A session timer ends such a dialog, with a BYE that no pod expects.
  if (!HALF_CALL.includes(rule) && !(isRequest(entry, 'BYE') && entry.message.get('Reason') !== ''))
    return [];
  const isForgotten = (end: WireEntry): boolean =>
    facts.history.endOf(end) >= facts.run.calmMs ||
    sent.some((each) => isSameDialog(each, end) && each.message.get('Reason') !== '');
  const causes = [
    ...attempts,
    ...once(entries.filter((each) => isRequest(each, 'BYE') && each.atMs < facts.run.calmMs)),
  ];
  if (!ends.some(isForgotten)) return [];
  return causes
    .flatMap((cause) =>
      facts
        .faultsOnWayOf(cause, [...CUTS, 'siteDeath'], 1_000)
        .filter(({ atMs }) => atMs <= cause.atMs + 4_000),
    )
    .map(({ pod }) => facts.wholeCall(pod));
}

function cameBack(facts: Facts): Window[] {
  const {
    history: { call, cdrs },
    run: { faults },
    violation: { entry },
  } = facts;
  const isCutAfter = (startMs: number): boolean =>
    faults.some(
      ({ atMs, kind, untilMs }) => CUTS.includes(kind) && atMs <= startMs + 3_000 && startMs <= untilMs,
    );
  if (cdrs.filter(({ status }) => status === 200).length < 2) return [];
  return faults
    .filter(({ calls, kind, untilMs }) => kind === 'siteDeath' && calls.includes(call) && isCutAfter(untilMs))
    .map(({ pod }) => momentOf(entry, pod));
}

/** No majority takes the call over. If a BYE is among those requests, the CDR says that its sender has left. */
function missedByDeafOwner(facts: Facts): Window[] {
  const { cdrs, hangUps } = facts.history;
  const { entry, text } = facts.violation;
  const request = text.includes('cause left') ? hangUps[0] : text === 'got no final response' && entry;
  const [owner, next] = cdrs.flatMap(({ pods }) => pods);
  if (!request || next || facts.siteOf(podOf(request)) === facts.siteOf(owner)) return [];
  return facts.faultsAt(owner, ['deaf'], request.atMs).map(() => momentOf(entry, owner));
}
