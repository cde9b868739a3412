// The limits that docs/reference/failures.md and docs/configure/cdrs.md state for pods that are overloaded and stall. Each
// limit excuses certain rules only, and only in a call whose messages and CDRs show its cause.

import type { Rule, Violation } from './judge.ts';
import {
  finalTo,
  idOf,
  isRequest,
  isSameTransaction,
  once,
  type History,
  type WireEntry,
} from './rules/history.ts';

/** A request within a call gets 503 when it has waited this long. */
const IN_CALL_WAIT_MS = 20_000;
/** A pod waits this long for what a stalled pod may still have. */
const STALL_WAIT_MS = 5_000;
/** A backlog makes a guess of a CDR when it is older than this. */
const BACKLOG_MS = 1_000;
/** A pod that takes longer for its first response is behind. */
const SLOW_MS = 250;

interface Limit {
  readonly rules: readonly Rule[];
  /** Whether the limit needs a pod that has counted an overload in this run. */
  readonly needsOverload: boolean;
  readonly isShown: (history: History, violation: Violation) => boolean;
}

const LIMITS: Readonly<Record<string, Limit>> = {
  'an overloaded pod answers 503': {
    rules: ['a request is answered'],
    needsOverload: true,
    isShown: isRefusedForLoad,
  },
  'an overloaded pod refuses an INVITE that another pod takes': {
    rules: [
      'a new call gets its true outcome',
      'an INVITE has one final response',
      'a refused call reaches no callee',
      'a call has one CDR',
    ],
    needsOverload: true,
    isShown: isRefusedAndTaken,
  },
  'a request that waits for more than 5 s is overtaken': {
    rules: ['the messages of an endpoint keep their order'],
    needsOverload: true,
    isShown: overtakesStuckRequest,
  },
  'lastAlive goes back to the start of a backlog': {
    rules: ['an estimated bill is close to the truth'],
    needsOverload: false,
    isShown: endsInBacklog,
  },
};

/** The limit that explains a violation, if any. `wasOverloaded`: a pod has counted refusals for overload in this run. */
export function limitBehind(
  violation: Violation,
  history: History,
  wasOverloaded: boolean,
): string | undefined {
  return Object.entries(LIMITS).find(
    ([, { isShown, needsOverload, rules }]) =>
      rules.includes(violation.rule) && (wasOverloaded || !needsOverload) && isShown(history, violation),
  )?.[0];
}

function isOverloadAnswer({ message }: WireEntry): boolean {
  return message.status === 503 && message.get('Retry-After') !== '';
}

function isRefusedForLoad({ received }: History, { entry }: Violation): boolean {
  const final = finalTo(entry, received);
  if (final?.message.status !== 503) return false;
  return isOverloadAnswer(final) || final.atMs - entry.atMs >= IN_CALL_WAIT_MS;
}

/** The caller has sent its INVITE to two pods, one of which has refused it. Besides that refusal, the call has one CDR at most. */
function isRefusedAndTaken({ cdrs, invite, received, sent }: History): boolean {
  if (!invite) return false;
  const refusal = received.find((each) => isSameTransaction(each, invite) && isOverloadAnswer(each));
  const wentElsewhere = sent.some((each) => isSameTransaction(each, invite) && each.pod !== refusal?.pod);
  const others = cdrs.filter(({ rule }) => rule !== 'overload');
  return refusal !== undefined && wentElsewhere && cdrs.length > 0 && others.length <= 1;
}

function overtakesStuckRequest({ received, sent }: History, { entry, text }: Violation): boolean {
  const earlier = sent.find(
    (each) => each.endpoint === entry.endpoint && text.endsWith(`the ${String(each.message)}`),
  );
  const arrival = earlier && received.find((each) => idOf(each) === idOf(earlier));
  return arrival !== undefined && idOf(arrival) !== '' && arrival.atMs - earlier.atMs > STALL_WAIT_MS;
}

/** The pod that has got the BYE was slow to respond both around `lastAlive` and around the BYE. */
function endsInBacklog({ cdrs: [cdr], hangUps: [bye], seen }: History, { text }: Violation): boolean {
  if (!bye || !text.includes('leaves out')) return false;
  const aliveMs = Date.parse(cdr.lastAlive) - seen.epochMs;
  const responses = seen.wire.filter(({ isSent }) => !isSent);
  const requests = once(
    seen.wire.filter((each) => each.isSent && each.message.isRequest && !isRequest(each, 'ACK')),
  );
  const wasSlowAt = (atMs: number): boolean =>
    requests.some(
      (request) =>
        request.pod === bye.pod &&
        Math.abs(request.atMs - atMs) <= BACKLOG_MS &&
        responses.find((each) => isSameTransaction(each, request))?.atMs - request.atMs > SLOW_MS,
    );
  return wasSlowAt(aliveMs) && wasSlowAt(bye.atMs);
}
