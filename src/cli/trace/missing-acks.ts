import { messagesOf, outlinedIn, type CallStory, type MessageStep } from './call-story.ts';
import { hostPortOf, type LadderColumns } from './ladder-columns.ts';
import { labelOf } from './message-rows.ts';

/** After this time, an ACK counts as missing even if nobody has repeated the answer, in ms. */
const OVERDUE_MS = 2_000;
/** An answer that is retransmitted this often after its ACK shows that the ACK does not arrive. */
const MIN_LATE_REPEATS = 2;
/**
 * Retransmissions that a pod reads sooner than this after its ACK do not count, since they may have waited in its
 * socket. In ms.
 */
const BACKLOG_MS = 1_000;

/** What is wrong with the ACKs of a call; undefined if nothing is. `isComplete`: no pod with messages is missing. */
export function ackProblem(
  story: CallStory,
  columns: LadderColumns,
  isComplete: boolean,
): string | undefined {
  const messages = messagesOf(story.steps);
  const answers = messages.filter(
    ({ sip }) => sip?.method === 'INVITE' && sip.status >= 200 && sip.status < 300,
  );
  const ackOf = (answer: MessageStep): MessageStep | undefined =>
    messages.find((ack) => isRequestOf(answer, 'ACK', ack) && columns.sideOf(ack) === columns.sideOf(answer));
  const unacknowledged = answers.find((answer) => {
    const isOverdue = answer.repeatsAtMs.length > 0 || (isComplete && story.nowMs - answer.atMs > OVERDUE_MS);
    return answer.direction === 'sent' && isOverdue && !ackOf(answer) && !isInherited(answer, story);
  });
  if (unacknowledged) return missingText(unacknowledged, columns);
  for (const answer of answers.filter(({ direction }) => direction === 'received')) {
    const ack = ackOf(answer);
    if (ack && lateRepeats(answer, ack) >= MIN_LATE_REPEATS)
      return `the ACK to ${hostPortOf(ack.remote)} does not reach the ${columns.sideOf(ack)}, which repeats its ${labelOf(answer)}`;
  }
  return undefined;
}

function lateRepeats({ repeatsAtMs }: MessageStep, ack: MessageStep): number {
  return repeatsAtMs.filter((atMs) => atMs - ack.atMs >= BACKLOG_MS).length;
}

/**
 * Whether an answer comes from the record of a former owner whose messages are missing. That owner may have sent it
 * first, and then gets its ACK, also when the next owner repeats it.
 */
function isInherited(answer: MessageStep, { steps }: CallStory): boolean {
  const earlier = steps.slice(0, steps.indexOf(answer));
  return (
    outlinedIn(earlier).some(({ code, outline }) => code === 'takeover' && outline.isAnswered) &&
    !messagesOf(earlier).some((message) => isRequestOf(answer, 'INVITE', message))
  );
}

/** Whether a message is the INVITE or the ACK that belongs to an answer. */
function isRequestOf(
  answer: MessageStep,
  method: 'ACK' | 'INVITE',
  { callId, direction, sip }: MessageStep,
): boolean {
  return (
    sip?.isRequest === true &&
    sip.method === method &&
    direction !== answer.direction &&
    callId === answer.callId &&
    sip.cseq === answer.sip?.cseq
  );
}

function missingText(answer: MessageStep, columns: LadderColumns): string {
  const { remote, repeatsAtMs, sip } = answer;
  const times = repeatsAtMs.length === 0 ? '' : ` ${String(repeatsAtMs.length + 1)} times`;
  const contact = sip?.contact?.uri.split(';')[0] ?? '';
  return (
    `the ACK of the ${columns.sideOf(answer)} is missing: the ${labelOf(answer)} was sent${times} ` +
    `to ${hostPortOf(remote)}, and asks for the ACK at ${contact}`
  );
}
