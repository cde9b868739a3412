import { STATE } from '../servers/agent.ts';
import {
  ATTEMPT,
  finalTo,
  isRequest,
  isSameDialog,
  isSameTransaction,
  once,
  type Finding,
  type History,
  type WireEntry,
} from './history.ts';

/** The default of `replacement.maxPerCall`. */
const MAX_PER_CALL = 3;

/** The rules for calls whose servers die, drain and are replaced. */
export const SERVER_RULES = {
  'nobody is called again without consent': attemptsWithoutConsent,
  'a call gets a bounded number of servers': tooManyServers,
  'a call with consent goes on': lostCalls,
  'the caller sees one session': brokenSessions,
  'no header of the pods is passed on': leakedHeaders,
} as const;

/** A server may rely on its withdrawal as soon as that has got its 200. */
function* attemptsWithoutConsent(history: History): Generator<Finding> {
  const { attempts, received, sent, tap } = history;
  for (const attempt of attempts.filter(isReplacing)) {
    const key = attempt.message.get(STATE);
    const given = sent.find(
      (entry) =>
        history.isCaller(entry) === history.isOutbound && key !== '' && entry.message.get(STATE) === key,
    );
    if (!given) {
      yield [attempt, 'has no key of a server'];
      continue;
    }
    const { atMs } = tap.find((entry) => isSameTransaction(entry, attempt)) ?? attempt;
    const isWithdrawn = sent
      .filter((entry) => isWithdrawal(entry) && isSameDialog(entry, given) && entry.atMs > given.atMs)
      .map((withdrawal) => finalTo(withdrawal, received))
      .some((final) => final?.message.isSuccess && final.atMs < atMs);
    if (isWithdrawn) yield [attempt, 'came after the withdrawal'];
  }
}

function* tooManyServers({ answer, cdrs: [cdr], referrals }: History): Generator<Finding> {
  if (answer && cdr && cdr.servers.length > 1 + MAX_PER_CALL + Math.min(1, referrals.length))
    yield [answer, `had ${String(cdr.servers)}`];
}

/** After the death of its server, a caller gets a BYE only if that has not consented, or the call has had its share of servers. */
function* lostCalls(history: History): Generator<Finding> {
  const { attempts, changing, invite, received, sent, staying } = history;
  const bye = staying && received.find((entry) => isRequest(entry, 'BYE') && isSameDialog(entry, staying));
  if (!bye || !history.hasLostServerAt(bye.atMs) || history.isOverAt(bye.atMs)) return;
  const hasConsent =
    changing.every((end) => (end.isSent ? end : invite).message.get(STATE) !== '') &&
    !sent.some((entry) => isWithdrawal(entry) && entry.atMs <= bye.atMs);
  if (hasConsent && attempts.filter(isReplacing).length < MAX_PER_CALL)
    yield [bye, `came with the reason ${bye.message.get('Reason')}`];
}

/** RFC 3264 §8, as far as the callee keeps it. Descriptions that were lost, or have changed places, may leave a gap in the versions. */
function* brokenSessions({ isOutbound, received, sent, staying }: History): Generator<Finding> {
  if (!staying || withReusedVersion(sent).length > 0) return;
  const nameOf = (entry: WireEntry): string => originOf(entry).split(' ').toSpliced(2, 1).join();
  const isOwn = (entry: WireEntry): boolean =>
    isSameDialog(entry, staying) || isSameTransaction(entry, staying);
  const descriptions = once(received.filter((entry) => entry.message.body !== '' && isOwn(entry)));
  const first = isOutbound ? descriptions[0] : staying;
  for (const entry of descriptions) if (nameOf(entry) !== nameOf(first)) yield [entry, 'has another origin'];
  for (const entry of withReusedVersion(descriptions)) yield [entry, 'has other content in the same version'];
}

function withReusedVersion(entries: readonly WireEntry[]): WireEntry[] {
  const versions = [...Map.groupBy(entries, originOf).values()];
  return versions.flatMap((same) => same.find(({ message }) => message.body !== same[0]?.message.body) ?? []);
}

function* leakedHeaders(history: History): Generator<Finding> {
  for (const entry of once(history.received))
    if (!(history.attempts.includes(entry) && isReplacing(entry)) && /^x-rehome-/im.test(entry.message.text))
      yield [entry, 'has such a header'];
}

/** The `o=` line. */
export function originOf({ message }: WireEntry): string {
  return /^o=.*$/m.exec(message.body)?.[0] ?? '';
}

function isWithdrawal(entry: WireEntry): boolean {
  return isRequest(entry, 'INFO') && entry.message.all(STATE)[0] === '';
}

function isReplacing({ message }: WireEntry): boolean {
  return message.get(ATTEMPT) !== '';
}
