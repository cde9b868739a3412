import type { LedgerEntry } from '../call-ledger.ts';
import { TalkLedger } from '../talk-ledger.ts';
import type { Talk, TalkCall, TalkEnd, TalkRequest } from '../talk.ts';
import type { EndLedger, Mark, SentRequest } from './run-type.ts';

/** A request with this many retransmissions counts as late. */
const LATE_REPEATS = 2;

/** Summarises what one end of a call saw. */
export function endLedger(talk: Talk, call: TalkCall, end: TalkEnd): EndLedger {
  const phone = call[end];
  const far = call[end === 'caller' ? 'callee' : 'caller'];
  const requests = talk.requests(phone);
  const verdict = new TalkLedger(talk).end(call, end);
  const { ledger } = phone;
  const repeatsOf = ledger.repeatsOf('sent');
  const came = ledger.requests('received', talk.method).length;
  const reinvites = [...ledger.reinvites(), ...far.ledger.reinvites()];
  const isCrossed = ({ doneAtMs, sent }: TalkRequest): boolean =>
    reinvites.some(({ atMs }) => sent.atMs <= atMs && atMs <= doneAtMs);
  return {
    sent: verdict.sent,
    answered: verdict.answered,
    lost: requests.filter(({ status }) => status < 200 || status >= 300).map(sentRequest),
    late: requests.filter(({ sent }) => repeatsOf(sent) >= LATE_REPEATS).map(sentRequest),
    crossed: requests.filter(isCrossed).map(sentRequest),
    duplicates: Math.max(0, came - talk.requests(far).length),
    unknown: ledger.entries.filter(({ status }) => status === 481).length,
    reinvites: ledger.reinvites().map(mark),
    contact: phone.farContact,
    contacts: verdict.contacts,
    byesReceived: ledger.requests('received', 'BYE').map(mark),
    faults: verdict.faults,
  };
}

function sentRequest({ doneAtMs, sent, status, to }: TalkRequest): SentRequest {
  return { method: sent.method, cseq: sent.cseq, status, atMs: sent.atMs, doneAtMs, to };
}

function mark({ atMs, contact, cseq }: LedgerEntry): Mark {
  return { atMs, contact, cseq };
}
