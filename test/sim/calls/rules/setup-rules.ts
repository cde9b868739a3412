import { MAX_CHALLENGES } from '../endpoints/outgoing-call.ts';
import {
  finalTo,
  idOf,
  isNewCall,
  isRequest,
  isSameTransaction,
  once,
  TRANSACTION_MS,
  type Finding,
  type History,
  type WireEntry,
} from './history.ts';

/** The longest stall, the longest slowness, and an election. */
const PROMPT_MS = 15_000;
/** Real sockets are read one after the other, so messages that left together may seem to have changed places. */
const CROSSING_MS = 100;

/** The rules for a call until it is answered. */
export const SETUP_RULES = {
  'an INVITE that has got a response gets a final one': openInvites,
  'a new call gets its true outcome': wrongOutcomes,
  'a new call rings or is refused within seconds': slowStarts,
  'an INVITE has one final response': secondFinals,
  'a refused call reaches no callee': ringsAfterRefusal,
  'nobody is rung for an INVITE that has timed out': ringsAfterTimeout,
  'a callee has one live dialog': secondDialogs,
  'an answered call is not rung again': lateRings,
  'a callee who has picked up is not rung again': ringsAfterPickUp,
  'a callee who has picked up is not left in silence': silences,
  'a CANCEL finds its ringing call': refusedCancels,
  'a password finds the server that asked for it': endlessChallenges,
  "a server gets the caller's number in one form": otherForms,
} as const;

function* openInvites(history: History): Generator<Finding> {
  const { invite, outcome, received } = history;
  if (!invite || outcome || history.deathOf(invite) < Infinity) return;
  if (received.some((entry) => isSameTransaction(entry, invite))) yield [invite, 'got no final response'];
}

function* wrongOutcomes(history: History): Generator<Finding> {
  const { invite, outcome, received } = history;
  if (!invite || history.hasLostServerAt(outcome?.atMs ?? Infinity)) return;
  if (!received.some((entry) => isSameTransaction(entry, invite))) yield [invite, 'got no response'];
  else if (outcome && !isRightOutcome(history, outcome)) yield [invite, `got ${outcome.message.status}`];
}

/** A pod may refuse a call that no living callee has taken: with 503, or with the 603 of a hook. */
function isRightOutcome(history: History, { atMs, message: { isSuccess, status } }: WireEntry): boolean {
  const { invite, rings, sent } = history;
  const isVain = (ring: WireEntry): boolean =>
    history.deathOf(ring) < atMs ||
    timeoutOf(history, ring) <= atMs ||
    finalTo(ring, sent)?.message.status === 503 ||
    !sent.some((each) => isSameTransaction(each, ring));
  if (isSuccess) return history.partners.length > 0;
  if (status === 487) return sent.some((entry) => isRequest(entry, 'CANCEL'));
  if (status === 603) return rings.length === 0 || history.isOrderedAt(atMs);
  if (status === 503 || (rings.length > 0 && [408, 500].includes(status))) return rings.every(isVain);
  return sent.some((entry) => entry.endpoint !== invite?.endpoint && entry.message.status === status);
}

/** When the time of a server is over, by what pods have got from it; Infinity without `timeouts`. It begins with its first INVITE. */
function timeoutOf({ seen: { timeouts }, tap }: History, ring: WireEntry): number {
  const first = tap.find(
    (each) => isNewCall(each) && each.endpoint === ring.endpoint && idOf(each) === idOf(ring),
  );
  if (!timeouts || !first) return Infinity;
  const [ringsByMs, answersByMs] = [timeouts.ringingMs, timeouts.answerMs].map(
    (ms) => first.atMs + ms - CROSSING_MS,
  );
  const hasRung = tap.some(
    (each) => isSameTransaction(each, ring) && each.message.status > 100 && each.atMs < ringsByMs,
  );
  return hasRung ? answersByMs : ringsByMs;
}

function hasTimedOut(history: History, ring: WireEntry, atMs: number): boolean {
  const isCancel = (each: WireEntry): boolean =>
    isRequest(each, 'CANCEL') && each.message.branch === ring.message.branch;
  return timeoutOf(history, ring) <= atMs && history.tap.some(isCancel);
}

function* slowStarts({ invite, tap }: History): Generator<Finding> {
  if (!invite) return;
  const arrival = tap.find((entry) => isSameTransaction(entry, invite));
  const ring = tap.find((entry) => !entry.isSent && idOf(entry) === idOf(invite));
  const waitMs = (ring ?? finalTo(invite, tap))?.atMs - arrival?.atMs;
  if (waitMs > PROMPT_MS) yield [invite, `waited for ${waitMs.toFixed(0)} ms`];
}

function* secondFinals({ invites, received }: History): Generator<Finding> {
  for (const invite of invites) {
    const [first, ...later] = received.filter(
      (entry) => entry.message.status >= 200 && isSameTransaction(entry, invite),
    );
    const other = later.find(
      ({ message }) =>
        message.status !== first?.message.status ||
        (message.isSuccess && message.toTag !== first.message.toTag),
    );
    if (other) yield [other, `came after a ${String(first?.message.status)}`];
  }
}

function* ringsAfterRefusal({ answer, outcome, rings, tap }: History): Generator<Finding> {
  if (!outcome || answer) return;
  for (const ring of once(tap.filter(isNewCall)))
    if (ring.atMs > outcome.atMs + CROSSING_MS && rings.some((each) => isSameTransaction(each, ring)))
      yield [ring, `was sent after the ${outcome.message.status}`];
}

function* ringsAfterTimeout({ invite, received, rings }: History): Generator<Finding> {
  if (!invite) return;
  const timeoutMs = invite.atMs + TRANSACTION_MS;
  if (received.some((entry) => isSameTransaction(entry, invite) && entry.atMs <= timeoutMs)) return;
  for (const ring of rings)
    if (ring.atMs > timeoutMs + CROSSING_MS) yield [ring, 'came after its caller had given up'];
}

/** A pod may turn to another server if it has heard nothing from the first, or has cancelled the call there when its time was over. */
function* secondDialogs(history: History): Generator<Finding> {
  const { rings, sent, tap } = history;
  const isLiveAt = (earlier: WireEntry, ring: WireEntry): boolean => {
    const isResponse = (each: WireEntry): boolean =>
      each.isSent && isSameTransaction(each, earlier) && each.atMs < ring.atMs;
    const isNextTry = ring.pod === earlier.pod && ring.endpoint !== earlier.endpoint;
    if (!(isNextTry ? tap : sent).some(isResponse) && (isNextTry || !finalTo(earlier, sent))) return false;
    if (isNextTry && hasTimedOut(history, earlier, ring.atMs)) return false;
    const final = finalTo(earlier, sent);
    return (
      (final?.message.isSuccess ? history.endOf(final) : (final?.atMs ?? history.deathOf(earlier))) >
      ring.atMs
    );
  };
  for (const [index, ring] of rings.entries())
    if (rings.slice(0, index).some((earlier) => isLiveAt(earlier, ring)))
      yield [ring, 'came while an earlier dialog was live'];
}

function* lateRings({ answer, rings }: History): Generator<Finding> {
  for (const ring of rings) if (answer && ring.atMs > answer.atMs) yield [ring, 'came after the answer'];
}

/**
 * An answer may cross the pod's turn to the next server, after a timeout or for want of any response. Only a re-INVITE
 * could recover an answer that a dead pod has missed, so a server with FirstOnly is called again.
 */
function* ringsAfterPickUp(history: History): Generator<Finding> {
  const { rings, sent } = history;
  const hasPickedUp = (earlier: WireEntry, ring: WireEntry): boolean => {
    const final = finalTo(earlier, sent);
    if (!final?.message.isSuccess || final.atMs >= ring.atMs || history.deathOf(final) < ring.atMs)
      return false;
    return ring.endpoint === earlier.endpoint || ring.pod !== earlier.pod;
  };
  for (const [index, ring] of rings.entries())
    if (index > 0 && hasPickedUp(rings[index - 1], ring) && !history.isOfAgent(rings[index - 1]))
      yield [ring, 'came after the callee had picked up'];
}

/** Within seconds, the caller has that answer, or the dialog is over. */
function* silences(history: History): Generator<Finding> {
  const { answer, legs, partners, rings } = history;
  for (const leg of legs.filter((each) => rings.some((ring) => isSameTransaction(ring, each)))) {
    const untilMs = Math.min(history.endOf(leg), leg === partners[0] ? (answer?.atMs ?? Infinity) : Infinity);
    if (untilMs - leg.atMs > PROMPT_MS)
      yield [leg, `was followed by ${(untilMs - leg.atMs).toFixed(0)} ms of silence`];
  }
}

function* refusedCancels({ received, rings, sent }: History): Generator<Finding> {
  for (const entry of once(
    received.filter(({ message }) => message.method === 'CANCEL' && message.status === 481),
  ))
    if (rings.some((ring) => (finalTo(ring, sent)?.atMs ?? 0) > entry.atMs))
      yield [entry, 'came while the callee rang, or before'];
}

function* endlessChallenges({ invites, outcome, tap }: History): Generator<Finding> {
  const challenged = (status: number): number =>
    invites.filter((invite) => finalTo(invite, tap)?.message.status === status).length;
  if (outcome && (challenged(401) > MAX_CHALLENGES || challenged(407) > 2 * MAX_CHALLENGES))
    yield [outcome, 'was one challenge too many'];
}

function* otherForms(history: History): Generator<Finding> {
  const { invite, received, rings, seen } = history;
  if (seen.identity === undefined || !invite?.message.get('P-Asserted-Identity')) return;
  for (const entry of once(received.filter((each) => !history.isCaller(each))))
    for (const name of ['P-Asserted-Identity', 'P-Preferred-Identity']) {
      const value = entry.message.get(name);
      if (value !== seen.identity && (value !== '' || rings.includes(entry)))
        yield [entry, `has ${name} "${value}"`];
    }
}
