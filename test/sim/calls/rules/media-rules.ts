import { WANTS } from '../endpoints/phone-dialog.ts';
import { formatsIn, profileIn } from '../servers/strict-session.ts';
import {
  finalTo,
  isRequest,
  isSameDialog,
  isSameTransaction,
  once,
  type Finding,
  type History,
  type WireEntry,
} from './history.ts';

/** The rules for what endpoints agree on. */
export const MEDIA_RULES = {
  'without holds, a call has the media that it began with': changedMedia,
} as const;

/** Judges each accepted re-INVITE of an end that does not hold, while nobody else holds: its offer and answer are like the first ones. */
function* changedMedia(history: History): Generator<Finding> {
  const reinvites = once(history.sent).filter(
    (entry) => isRequest(entry, 'INVITE') && !entry.message.isInitial && entry.message.body !== '',
  );
  for (const offer of reinvites.filter((each) => !isHold(each) && history.isInCall(each))) {
    const answer = finalTo(offer, history.received);
    if (!answer?.message.isSuccess || isHeldDuring(history, reinvites, offer, answer)) continue;
    const end = history.ends.find((each) => isSameDialog(each, offer));
    const first = history.sent.find((each) => isDescribing(each, end));
    const agreed = history.received.find((each) => isDescribing(each, end));
    const text = first && agreed && difference([first, agreed], [offer, answer], history.attempts.length > 0);
    if (text) yield [offer, text];
  }
}

function isHold({ message }: WireEntry): boolean {
  return message.get(WANTS) === '' && message.body.includes('a=sendonly');
}

/** Whether any end held at some moment between an offer and its answer. An end holds from the moment at which it tries to. */
function isHeldDuring(
  { received }: History,
  reinvites: readonly WireEntry[],
  offer: WireEntry,
  answer: WireEntry,
): boolean {
  // A refused re-INVITE leaves the session as it was (RFC 3261 §14.1).
  const isRefused = (resume: WireEntry): boolean => finalTo(resume, received)?.message.isSuccess === false;
  const isLifted = (hold: WireEntry): boolean =>
    reinvites.some(
      (each) =>
        isSameDialog(each, hold) && each.atMs > hold.atMs && each.atMs <= offer.atMs && !isRefused(each),
    );
  return reinvites.some((each) => isHold(each) && each.atMs <= answer.atMs && !isLifted(each));
}

function isDescribing(entry: WireEntry, end: WireEntry): boolean {
  return entry.message.body.startsWith('v=') && (isSameDialog(entry, end) || isSameTransaction(entry, end));
}

/** Both lists have what an end has sent, and then what it has got. A new party may bring another codec. */
function difference(first: readonly WireEntry[], now: readonly WireEntry[], hasNewParty: boolean): string {
  const [before, after] = [first, now].map((entries) => entries.map(({ message }) => message.body));
  const direction = after.map((sdp) => /^a=(sendonly|recvonly|inactive)/m.exec(sdp)?.[1]).find(Boolean);
  if (direction) return `left the call ${direction}`;
  const profile = after.map(profileIn).find((each) => each !== profileIn(before[0]));
  if (profile) return `left the call with ${profile}`;
  const codecOf = ([own, other]: readonly string[]): string | undefined =>
    formatsIn(own).find((codec) => formatsIn(other).includes(codec));
  return hasNewParty || codecOf(after) === codecOf(before)
    ? ''
    : `left the call with codec ${codecOf(after)}`;
}
