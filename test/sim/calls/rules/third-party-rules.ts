import {
  idOf,
  isRequest,
  isSameDialog,
  isSameTransaction,
  once,
  type Finding,
  type History,
  type WireEntry,
} from './history.ts';

/** What a pod sends so soon after a response is its reaction to that response, even if it has waited for a crossing BYE. */
const REACTION_MS = 1_000;

/** The rules for endpoints that only share an address with an end of a call. */
export const THIRD_PARTY_RULES = {
  'no request reaches another account': misdirected,
  'no call ends on the word of a third party': believedDenials,
} as const;

function* misdirected({ invite, received, seen }: History): Generator<Finding> {
  if (!invite) return;
  for (const entry of once(received.filter(({ endpoint }) => seen.sitePods?.includes(endpoint))))
    if (entry.message.isRequest) yield [entry, `reached ${entry.endpoint}`];
}

/** After the 481 of an endpoint that never had the dialog, a pod neither hangs up nor passes the 481 on. */
function* believedDenials(history: History): Generator<Finding> {
  const { tap } = history;
  const denials = tap.filter(({ isSent, message }) => isSent && message.status === 481);
  for (const denial of once(denials.filter((each) => isOfThirdParty(each, history)))) {
    const end = tap.find((entry) => isReactionTo(denial, entry, history));
    if (!end || history.isOverAt(end.atMs) || history.hasLostServerAt(end.atMs)) continue;
    if (!denials.some((each) => each.atMs <= end.atMs && history.isInCall(each)))
      yield [end, `followed the 481 of ${denial.endpoint}`];
  }
}

/** The sender of the INVITE speaks for the caller's dialog, even if a NAT has led the answer to its neighbour. */
function isOfThirdParty(denial: WireEntry, history: History): boolean {
  const { answer, ends, invite } = history;
  const denied = ends.find((end) => isSameDialog(end, { ...denial, endpoint: end.endpoint }));
  if (!denied || history.isInCall(denial)) return false;
  return denied !== answer || denial.endpoint !== invite.endpoint;
}

function isReactionTo(denial: WireEntry, entry: WireEntry, history: History): boolean {
  if (entry.isSent || entry.atMs < denial.atMs || !history.isInCall(entry)) return false;
  const isCaused =
    entry.atMs < denial.atMs + REACTION_MS || entry.message.get('Reason').includes('cause=481');
  if (isRequest(entry, 'BYE')) return denial.message.method !== 'BYE' && isCaused;
  const requestOf = (response: WireEntry): string =>
    idOf(history.tap.find((each) => isSameTransaction(each, response)));
  return entry.message.status === 481 && requestOf(entry) === requestOf(denial);
}
