import type { Rule, Violation } from '../judge.ts';
import {
  finalTo,
  idOf,
  isSameTransaction,
  TRANSACTION_MS,
  type History,
  type WireEntry,
} from '../rules/history.ts';
import { podAt } from '../sip-network.ts';
import type { Recording } from './play.ts';
import { serversOf, SITE_OF } from './setup.ts';
import type { Fault } from './stage.ts';

type Kinds = readonly Fault['kind'][];

export const DEATHS: Kinds = ['crash', 'crashAll', 'siteDeath'];
export const CUTS: Kinds = ['cut', 'deaf', 'mute', 'flap', 'offline'];
export const STALLS: Kinds = ['pause', 'slow'];

export const ACK: Rule = 'every 2xx to an INVITE is acknowledged';
export const ORDER: Rule = 'the messages of an endpoint keep their order';
export const OUTCOME: Rule = 'a new call gets its true outcome';

/** Rules that one cause breaks together. */
export const CDR: readonly Rule[] = [
  'a call has one CDR',
  'a CDR has the true cause',
  'a CDR has the true times',
];
export const REQUEST: readonly Rule[] = ['a request is answered', 'a request reaches the other end once'];
export const HALF_CALL: readonly Rule[] = [
  'a hang-up reaches the other end',
  'a call is up at both ends or at none',
];
export const LOST_CALL: readonly Rule[] = [
  'a request is answered',
  'no live call gets a BYE or 481',
  'a call works after the healing',
  'a live call is at its owner',
  'the ends of a call hear each other',
  'a session is refreshed in time',
  ...HALF_CALL,
  ...CDR,
];
export const TWO_CALLS: readonly Rule[] = [
  'a callee has one live dialog',
  'an answered call is not rung again',
  'an INVITE has one final response',
  'a refused call reaches no callee',
  'a call has one CDR',
];

/** How long a change takes to a standby, and to another site or the disk. */
const COPY_MS = 100;
const FAR_COPY_MS = 1_000;
/** How long the copies take to catch up after a fault. */
const RESYNC_MS = 1_000;

/** The pod at which something has happened to a call, and the time in which messages may show it. */
export interface Window {
  readonly pod: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A stated limit, or a known fault. It covers a violation of one of its rules within one of its windows. */
export interface Explanation {
  readonly rules: readonly Rule[];
  readonly windows: (facts: Facts) => Window[];
  /** How many of 1,000 runs have it. */
  readonly rate: number;
}

/** A violation, and what has really happened to its call, which the judge cannot see. */
export class Facts {
  readonly violation: Violation;
  readonly history: History;
  readonly run: Recording;
  readonly lost: readonly WireEntry[];

  constructor(violation: Violation, history: History, run: Recording) {
    this.violation = violation;
    this.history = history;
    this.run = run;
    this.lost = run.lost.filter(({ message }) => message.call === violation.call);
  }

  /** The faults of these kinds at one pod that overlap a time. */
  faultsAt(pod: string, kinds: Kinds, fromMs: number, toMs = fromMs): Fault[] {
    return this.run.faults.filter(
      (fault) =>
        fault.pod === pod && kinds.includes(fault.kind) && fault.atMs <= toMs && fromMs <= fault.untilMs,
    );
  }

  /** The faults of the pods that have carried a request or had its call, until it was answered, and the cuts of the site of its server. `afterMs` prolongs each. */
  faultsOnWayOf(request: WireEntry, kinds: Kinds, afterMs = 0): Fault[] {
    const { call, received, sent, tap } = this.history;
    const way = [...sent, ...tap].filter(
      (each) => isSameTransaction(each, request) || (idOf(each) !== '' && idOf(each) === idOf(request)),
    );
    // The other end may be reached only through the pod that has its connection, or is its gateway.
    const farSide = tap.findLast((each) => each.endpoint !== request.endpoint && each.atMs <= request.atMs);
    if (farSide) way.push(farSide);
    const toMs = finalTo(request, received)?.atMs ?? request.atMs + TRANSACTION_MS;
    return this.run.faults.filter(
      ({ atMs, calls, kind, pod, untilMs }) =>
        kinds.includes(kind) &&
        atMs <= toMs &&
        request.atMs <= untilMs + afterMs &&
        (calls.includes(call) ||
          (CUTS.includes(kind) && this.#serverSites.includes(this.siteOf(pod))) ||
          this.run.forwards.get(idOf(request))?.has(pod) ||
          way.some((each) => podOf(each) === pod)),
    );
  }

  /** The deaths of pods that had the call or its INVITE, before the caller had a final response. */
  deathsDuringSetUp(): Fault[] {
    const { invite } = this.history;
    return invite ? this.faultsOnWayOf(invite, DEATHS).filter(({ atMs }) => atMs >= invite.atMs) : [];
  }

  /** The deaths of pods that had just handled one of these messages, so that no copy may have known of it. */
  deathsWith(entries: readonly WireEntry[]): Fault[] {
    const hasHandled = (death: Fault, entry: WireEntry): boolean =>
      (podOf(entry) === death.pod || death.calls.includes(this.history.call)) &&
      this.uncopiedFromMs(death) <= entry.atMs &&
      entry.atMs <= death.atMs;
    return this.run.faults.filter(
      (fault) => DEATHS.includes(fault.kind) && entries.some((entry) => hasHandled(fault, entry)),
    );
  }

  /** From when on the changes of a pod may have died with it: longer if it was stalled or cut off, or the standby was that outlives it. */
  uncopiedFromMs(death: Fault): number {
    const lagMs = death.kind === 'siteDeath' || this.isOfAllPods(death) ? FAR_COPY_MS : COPY_MS;
    let fromMs = death.atMs - lagMs;
    for (const { atMs, kind, pod, untilMs } of this.run.faults.toReversed()) {
      const isOnlyStandby =
        this.run.scenario.pods === 2 || (death.kind === 'siteDeath' && !STALLS.includes(kind));
      const isHindrance =
        (pod === death.pod || isOnlyStandby) &&
        atMs < death.atMs &&
        [...CUTS, ...STALLS, 'siteDeath'].includes(kind);
      if (isHindrance && untilMs + RESYNC_MS >= fromMs) fromMs = Math.min(fromMs, atMs - lagMs);
    }
    return fromMs;
  }

  /** For a call to a phone, both legs of the last REGISTER with its Path. */
  get registrations(): WireEntry[] {
    const {
      history: { invite },
      run: { wire },
    } = this;
    const path = invite?.message.get('Route');
    const last =
      path && wire.findLast(({ atMs, message }) => atMs < invite.atMs && message.get('Path') === path);
    return last ? wire.filter((entry) => idOf(entry) === idOf(last)) : [];
  }

  isAloneInSite(pod: string): boolean {
    return this.siteOf(pod) === SITE_OF['W'];
  }

  isOfAllPods({ kind }: Fault): boolean {
    return kind === 'crashAll' || this.run.scenario.pods === 1;
  }

  /** Whether the call has needed a pod or server that a cut of this pod, or of its site, puts out of reach. */
  reachesBeyond(pod: string): boolean {
    const { cdrs, entries } = this.history;
    const placeOf = (each: string): string => this.siteOf(each) || each;

    const pods = [...entries.map(podOf), ...cdrs.flatMap((cdr) => cdr.pods)];
    return [...pods.map(placeOf), ...this.#serverSites].some((place) => place !== placeOf(pod));
  }

  /** Whether the call has a server in this site that no other site reaches. */
  isBoundTo(site: string): boolean {
    return this.run.scenario.servers === 'private' && this.#serverSites.includes(site);
  }

  get #serverSites(): string[] {
    const isUsed = (address: string): boolean =>
      this.history.entries.some(({ endpoint }) => endpoint === address);
    return serversOf(this.run.scenario).flatMap(({ address, site }) => (site && isUsed(address) ? site : []));
  }

  /** The faults of these kinds during which a pod had the call, and lost it to another one. */
  takeoversDuring(kinds: Kinds): Fault[] {
    const { call, cdrs, tap } = this.history;
    const pods = new Set([
      ...cdrs.flatMap((cdr) => cdr.pods),
      ...tap.filter(({ isSent, message }) => !isSent && message.isRequest).map(podOf),
    ]);
    const hadCall = ({ atMs, calls, pod, untilMs }: Fault): boolean =>
      calls.includes(call) ||
      tap.some((each) => podOf(each) === pod && atMs - 2 * COPY_MS <= each.atMs && each.atMs <= untilMs);
    return this.run.faults.filter(
      (fault) => kinds.includes(fault.kind) && pods.size > 1 && pods.has(fault.pod) && hadCall(fault),
    );
  }

  /** The window of a harm to the call as such, which its first messages stand for: from these to its last. */
  wholeCall(pod: string): Window {
    const { entries } = this.history;
    return { pod, fromMs: entries[0]?.atMs ?? 0, toMs: entries.at(-1)?.atMs ?? 0 };
  }

  /** '' without sites. */
  siteOf(pod: string): string {
    return this.run.scenario.traits.has('sites') ? (SITE_OF[pod] ?? '') : '';
  }
}

export function podOf({ pod }: WireEntry): string {
  return podAt(pod);
}

/** The window that has only the moment of this message. */
export function momentOf(entry: WireEntry, pod = podOf(entry)): Window {
  return { pod, fromMs: entry.atMs, toMs: entry.atMs };
}

/** The time of a fault, and of the transactions that begin in it or just before. */
export function during({ atMs, pod, untilMs }: Fault, afterMs = TRANSACTION_MS): Window {
  return { pod, fromMs: atMs - RESYNC_MS, toMs: untilMs + afterMs };
}

/** The first of the explanations that covers a violation, with its window. */
export function explain(
  facts: Facts,
  among: Readonly<Record<string, Explanation>>,
): (Window & { name: string }) | undefined {
  const { entry, rule } = facts.violation;
  for (const [name, { rules, windows }] of Object.entries(among)) {
    const window =
      rules.includes(rule) &&
      windows(facts).find(({ fromMs, toMs }) => fromMs <= entry.atMs && entry.atMs <= toMs);
    if (window) return { ...window, name };
  }
  return undefined;
}
