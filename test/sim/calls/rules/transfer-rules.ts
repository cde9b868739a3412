import { formatsIn } from '../servers/strict-session.ts';
import {
  finalTo,
  isRequest,
  once,
  isSameDialog,
  isSameTransaction,
  type Finding,
  type History,
  type WireEntry,
} from './history.ts';

/** The rules for the REFERs that pods carry out. */
export const TRANSFER_RULES = {
  'a transfer leaves exactly one other party': wrongParties,
  'a referrer gets a final NOTIFY': missingResults,
  'nobody who has picked up is rung again': secondRings,
  'a dialled leg has a CDR that names the first call': unbilledLegs,
  'a new party is offered all codecs of the caller': missingCodecs,
  'a transferred call has a codec and the directions that its ends want': wrongSessions,
} as const;

function answersFor(history: History, refer: WireEntry): WireEntry[] {
  return history.legs.filter((leg) =>
    history.dialledFor(refer).some((invite) => isSameTransaction(invite, leg)),
  );
}

/** That party is the one of which the referrer was told. What follows the death of a server is left to the rules for servers. */
function* wrongParties(history: History): Generator<Finding> {
  const { changing, referrals, seen, staying } = history;
  const isLive = (end: WireEntry): boolean => history.endOf(end) >= seen.calmMs;
  if (!staying || !isLive(staying)) return;
  const others = changing.filter(isLive);
  if (others.length === 0 && history.hasLostServerAt(Infinity)) return;
  for (const refer of referrals) {
    const result = history.resultsOf(refer).at(0);
    if (result === undefined) continue;
    if (others.length !== 1) yield [refer, `has left ${others.length} parties`];
    else if (answersFor(history, refer).some((leg) => isSameDialog(leg, others[0])) !== (result === 200))
      yield [refer, `had the result ${result}, and has left ${others[0].endpoint}`];
  }
}

function* missingResults(history: History): Generator<Finding> {
  for (const refer of history.referrals) {
    if (!finalTo(refer, history.received)?.message.isSuccess || history.deathOf(refer) < Infinity) continue;
    const outcomes = new Set(history.resultsOf(refer).map((status) => status === 200));
    if (outcomes.size !== 1) yield [refer, `had ${outcomes.size} results`];
  }
}

function* secondRings(history: History): Generator<Finding> {
  for (const refer of history.referrals)
    for (const invite of history.dialledFor(refer))
      if (answersFor(history, refer).some(({ atMs }) => atMs < invite.atMs))
        yield [invite, 'came after an answer'];
}

function* missingCodecs(history: History): Generator<Finding> {
  const offered = history.isOutbound ? [] : formatsIn(history.invite?.message.body ?? '');
  for (const invite of history.referrals.flatMap((refer) => history.dialledFor(refer)))
    if (!offered.every((codec) => formatsIn(invite.message.body).includes(codec)))
      yield [invite, 'lacks one'];
}

/** The simulated phones hold with `sendonly`, and go on receiving unless they hold themselves. */
function* wrongSessions(history: History): Generator<Finding> {
  const { entries, referrals, seen, sent, staying } = history;
  const isLive = (end: WireEntry): boolean => history.endOf(end) >= seen.calmMs;
  const party = referrals
    .flatMap((refer) => answersFor(history, refer))
    .find((leg) => history.isInCall(leg) && isLive(leg));
  if (!staying || !party || !isLive(staying) || history.changing.filter(isLive).length !== 1) return;
  // A transfer may still be under way when the run calms down, so the sessions count until an end offers a new one.
  const untilMs =
    sent.find((each) => each.atMs >= seen.calmMs && isRequest(each, 'INVITE'))?.atMs ?? seen.calmMs;
  const [one, other] = [staying, party].map((end) => {
    const isOwn = (entry: WireEntry): boolean => isSameDialog(entry, end) || isSameTransaction(entry, end);
    const described = once(sent).filter(
      (each) => each.atMs < untilMs && each.message.body.startsWith('v=') && isOwn(each),
    );
    const agreed = described.filter(
      (each) => isRequest(each, 'ACK') || finalTo(each, entries)?.message.isSuccess,
    );
    const sdp = agreed.at(-1)?.message.body ?? '';
    const holds =
      described.findLast((each) => isRequest(each, 'INVITE'))?.message.body.includes('a=sendonly') === true;
    return {
      codecs: formatsIn(sdp),
      holds,
      sends: /^a=send/m.test(sdp),
      receives: /^a=(sendrecv|recvonly)/m.test(sdp),
    };
  });
  if (!one.codecs.some((codec) => other.codecs.includes(codec)))
    yield [party, 'has no codec of the other end'];
  const isHeard = (from: typeof one, to: typeof one): boolean => to.holds || (from.sends && to.receives);
  if (!isHeard(one, other) || !isHeard(other, one)) yield [party, 'began a call that lacks a direction'];
}

/** A call that has lost its own CDR is left to the rules for CDRs. */
function* unbilledLegs(history: History): Generator<Finding> {
  const { cdrs, referrals, seen } = history;
  if (cdrs.length === 0) return;
  for (const refer of referrals.filter((each) => history.resultsOf(each).includes(200)))
    for (const leg of answersFor(history, refer)) {
      const own = seen.cdrs.filter(({ calleeCallId }) => calleeCallId === leg.message.callId);
      if (!own.some(({ status, transferOf }) => status === 200 && cdrs.some(({ cdr }) => cdr === transferOf)))
        yield [leg, 'has none'];
    }
}
