import { STATE } from '../servers/agent.ts';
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
  for (const attempt of attempts) {
    const key = attempt.message.get(STATE);
    const given = sent.find(
      (entry) => !history.isCaller(entry) && key !== '' && entry.message.get(STATE) === key,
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

function* tooManyServers({ answer, cdrs: [cdr] }: History): Generator<Finding> {
  if (answer && cdr && cdr.servers.length > 1 + MAX_PER_CALL) yield [answer, `had ${String(cdr.servers)}`];
}

/** After the death of its server, a caller gets a BYE only if that has not consented, or the call has had its share of servers. */
function* lostCalls(history: History): Generator<Finding> {
  const { answer, attempts, partners, received, sent } = history;
  const bye = answer && received.find((entry) => isRequest(entry, 'BYE') && isSameDialog(entry, answer));
  if (!bye || !history.hasLostServerAt(bye.atMs) || history.isOverAt(bye.atMs)) return;
  const hasConsent =
    partners.every(({ message }) => message.get(STATE) !== '') &&
    !sent.some((entry) => isWithdrawal(entry) && entry.atMs <= bye.atMs);
  if (hasConsent && attempts.length < MAX_PER_CALL)
    yield [bye, `came with the reason ${bye.message.get('Reason')}`];
}

/** RFC 3264 §8, as far as the callee keeps it. Descriptions that were lost, or have changed places, may leave a gap in the versions. */
function* brokenSessions({ answer, received, sent }: History): Generator<Finding> {
  if (!answer || withReusedVersion(sent).length > 0) return;
  const nameOf = (entry: WireEntry): string => originOf(entry).split(' ').toSpliced(2, 1).join();
  const descriptions = once(
    received.filter((entry) => entry.message.body !== '' && isSameDialog(entry, answer)),
  );
  for (const entry of descriptions) if (nameOf(entry) !== nameOf(answer)) yield [entry, 'has another origin'];
  for (const entry of withReusedVersion(descriptions)) yield [entry, 'has other content in the same version'];
}

function withReusedVersion(entries: readonly WireEntry[]): WireEntry[] {
  const versions = [...Map.groupBy(entries, originOf).values()];
  return versions.flatMap((same) => same.find(({ message }) => message.body !== same[0]?.message.body) ?? []);
}

function* leakedHeaders(history: History): Generator<Finding> {
  for (const entry of once(history.received))
    if (!history.attempts.includes(entry) && /^x-rehome-/im.test(entry.message.text))
      yield [entry, 'has such a header'];
}

/** The `o=` line. */
export function originOf({ message }: WireEntry): string {
  return /^o=.*$/m.exec(message.body)?.[0] ?? '';
}

function isWithdrawal(entry: WireEntry): boolean {
  return isRequest(entry, 'INFO') && entry.message.all(STATE)[0] === '';
}
