import { GAVE_UP } from '../endpoints/phone-dialog.ts';
import { finalTo, idOf, isSameTransaction, type History, type WireEntry } from '../rules/history.ts';
import { podAt } from '../sip-network.ts';
import { kindOf, type Harm } from './harms.ts';
import type { Recording } from './play.ts';
import { laterMsOf } from './scenario.ts';
import { serversOf, SITE_OF } from './setup.ts';
import type { Fault } from './stage.ts';

/** How long a message takes to a pod, and a copy to another site. */
const TRIP_MS = 200;

/** By then, the Service has left a dead pod, and its calls have new owners, with default settings. */
const REACTION_MS = 3_000;

/** A harm, with all that is known of its call and run. */
interface Case {
  readonly harm: Harm;
  readonly history: History;
  readonly isDropped: boolean;
  readonly run: Recording;
  /** Of the pods that have died. */
  readonly deaths: readonly Fault[];
}

/** All that a single failure may do to a call, as docs/reference/simulated-failures.md states it. */
const EXCEPTIONS: Readonly<Record<string, (each: Case) => boolean>> = {
  'a request was on its way within 3 s of a death': isOfRequestAtDeath,
  'the sender of such a request hung up': followsRequestAtDeath,
  'a call died with a server that cannot be replaced': diedWithServer,
  'a call died with a site that alone knew or reached it': diedWithSite,
};

export const EXCEPTION_NAMES: readonly string[] = Object.keys(EXCEPTIONS);

/** The exception that covers a harm. A storm has none. */
export function exceptionFor(given: Omit<Case, 'deaths'>): string | undefined {
  const { run } = given;
  if (run.scenario.only === undefined) return undefined;
  const deaths = run.faults.filter(({ kind }) => ['crash', 'gone', 'siteDeath'].includes(kind));
  return EXCEPTION_NAMES.find((name) => EXCEPTIONS[name]({ ...given, deaths }));
}

function isOfRequestAtDeath(each: Case): boolean {
  const { harm, history } = each;
  const isNewCall = kindOf(harm.rule) === 'new call failed';
  if (!isNewCall && !['a request is answered', 'a request reaches the other end once'].includes(harm.rule))
    return false;
  const request = isNewCall ? history.invite : harm.entry;
  const hasFinal = finalTo(request, history.received) !== undefined;
  if (isNewCall && wasPassedOn(request, each)) return false;
  return hasFinal ? wasOnItsWay(request, each) : wasOutOfReach(request, each);
}

/** Whether it went to a dead pod, or a pod died while that had it or its call. */
function wasOnItsWay(request: WireEntry, { deaths, history, run }: Case): boolean {
  const { call, received, sent, tap } = history;
  const untilMs = finalTo(request, received)?.atMs ?? Infinity;
  const isAt = (pod: string) => (entry: WireEntry) =>
    idOf(entry) === idOf(request) && podAt(entry.pod) === pod;
  return deaths.some(
    (death) =>
      death.atMs <= untilMs &&
      request.atMs <= death.atMs + REACTION_MS + laterMsOf(run.scenario) &&
      request.atMs <= death.untilMs + (request.message.isOverTcp ? Infinity : 0) &&
      ([...sent, ...tap].some(isAt(death.pod)) ||
        run.forwards.get(idOf(request))?.has(death.pod) === true ||
        (death.calls.includes(call) && request.atMs <= death.atMs)) &&
      (request.atMs <= death.untilMs || !tap.some((entry) => isSameTransaction(entry, request))),
  );
}

/** A request that has left for the other end has arrived at the pods, and its response is their duty. */
function wasPassedOn(request: WireEntry, { history }: Case): boolean {
  return history.tap.some((entry) => !entry.isSent && idOf(entry) === idOf(request));
}

/** Whether no living process has heard of a request. */
function wasOutOfReach(request: WireEntry, each: Case): boolean {
  const { deaths, history } = each;
  const diesLater = (entry: WireEntry): boolean =>
    deaths.some(({ atMs, pod }) => pod === podAt(entry.pod) && entry.atMs <= atMs);
  const copies = history.tap.filter((entry) => idOf(entry) === idOf(request));
  return wasOnItsWay(request, each) && copies.every(diesLater) && !wasPassedOn(request, each);
}

/** With UDP and a Contact that outlives pods, its repeats reach a living one. A balancer that resets dead flows must prevent the timeout, too. */
function followsRequestAtDeath(each: Case): boolean {
  const { harm, history, run } = each;
  const id = harm.entry.message.get(GAVE_UP).split(' ')[1];
  const request = id && history.sent.find((entry) => idOf(entry) === id);
  if (harm.rule !== 'no endpoint has to give a call up' || !request || run.scenario.traits.has('resets'))
    return false;
  const hasLastingContact = run.lastingContacts.some((contact) =>
    request.message.requestUri.includes(contact),
  );
  return (request.message.isOverTcp || !hasLastingContact) && wasOutOfReach(request, each);
}

/** A call that has rung at a server goes to no other one. */
function diedWithServer({ harm, history }: Case): boolean {
  const hasRung = history.sent.some(({ message }) => message.isInitial && message.status === 180);
  const isRingingLost =
    kindOf(harm.rule) === 'new call failed' && history.cdrs.at(-1)?.cause === 'server_lost';
  return harm.rule === 'a call outlives its server' || (hasRung && isRingingLost);
}

/** A call that another site has known still gets its CDR. */
function diedWithSite({ deaths, harm, history, isDropped, run }: Case): boolean {
  const [death] = deaths;
  if (run.scenario.only !== 'siteDeath' || !death || (history.answer && !isDropped)) return false;
  const { answer, entries, invite, tap } = history;
  const site = SITE_OF[death.pod];
  const isThere = (entry: WireEntry): boolean => SITE_OF[podAt(entry.pod)] === site;
  const before = tap.filter(({ atMs }) => atMs <= death.atMs);
  const isYoung = [invite, answer].some((entry) => Math.abs(entry?.atMs - death.atMs) < 2 * TRIP_MS);
  if (isYoung && before.length > 0 && before.every(isThere)) return true;
  const servers = serversOf(run.scenario).filter((server) => server.site === site);
  const isConfined =
    run.scenario.servers === 'private' &&
    entries.some(
      ({ atMs, endpoint }) => atMs <= death.untilMs && servers.some(({ address }) => address === endpoint),
    );
  return isConfined && kindOf(harm.rule) !== 'wrong, missing or second CDR';
}
