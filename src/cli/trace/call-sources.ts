import { sortedBy } from '../../common/order.ts';
import { MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { unmaskedTextOf } from '../../proxy/cdr/cdr-text.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { DialogReport } from '../../schema/reports/pod-report.ts';
import { messagesOf, type CallStory } from './call-story.ts';
import { storyOfCdr } from './cdr-story.ts';
import { startOf } from './ladder-gaps.ts';
import { LastAttempt } from './last-attempt.ts';

/** How far the clocks of two pods may differ, in ms. */
const SKEW_MS = MINUTE_MS;

/** Asks the pods with the filters of GET /debug/dialogs and /debug/cdrs. */
export interface CallSources {
  dialogs(filters: URLSearchParams): Promise<DialogReport[]>;
  cdrs(filters: URLSearchParams): Promise<Cdr[]>;
}

/** A story with the live call or the CDR of its last attempt, by which it is judged. Some calls have neither. */
export async function withSource(story: CallStory, sources: CallSources): Promise<CallStory> {
  const isCall = story.outlined ?? messagesOf(story.steps).find(({ sip }) => sip?.method === 'INVITE');
  if (!isCall || story.cdr) return story;
  const [callId = ''] = story.callIds;
  const attempt = new LastAttempt(story);
  if (attempt.decision('live') && attempt.status < 300) {
    const dialogs = await sources.dialogs(new URLSearchParams({ callId }));
    const dialog = sortedBy(dialogs, ({ startMs }) => [startMs]).at(-1);
    if (dialog) return { ...story, dialog };
  }
  const since = String(Math.max(0, Math.floor(startOf(story) - SKEW_MS)));
  const cdrs = await sources.cdrs(new URLSearchParams({ callId: unmaskedTextOf(callId), since }));
  const cdr = byEnd(cdrs).findLast((each) => isOfAttempt(each, attempt));
  if (!cdr) return story;
  return attempt.decision('ended') || attempt.status >= 300 ? { ...story, cdr } : storyOfCdr(cdr, story);
}

/** CDRs in the order of their ends. Of those with one Call-ID, the last says how the matter has ended. */
export function byEnd(cdrs: readonly Cdr[]): Cdr[] {
  return sortedBy(cdrs, ({ end }) => [Date.parse(end)]);
}

/** Whether a CDR is neither that of an earlier attempt, nor that of a transfer which has failed. */
function isOfAttempt({ answer, end, status, transferOf }: Cdr, attempt: LastAttempt): boolean {
  if (transferOf !== '' && answer === '') return false;
  // A CDR has whole milliseconds, so a call that is refused at once may seem to end before it begins.
  const slackMs = status === attempt.status ? SECOND_MS : 0;
  return Date.parse(end) + slackMs > (attempt.request?.atMs ?? 0);
}
