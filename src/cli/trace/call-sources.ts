import { sortedBy } from '../../common/order.ts';
import { MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { unmaskedTextOf } from '../../proxy/cdr/cdr-text.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { CdrsReport, DialogReport, DialogsReport } from '../../schema/reports/pod-report.ts';
import { newestCdrs } from '../calls/ended-calls-text.ts';
import { liveCalls } from '../calls/live-calls-text.ts';
import { messagesOf, type CallStory } from './call-story.ts';
import { storyOfCdr } from './cdr-story.ts';
import { startOf } from './ladder-gaps.ts';
import { LastAttempt } from './last-attempt.ts';

/** How far the clocks of two pods may differ, in ms. */
const SKEW_MS = MINUTE_MS;
/** For so many calls, the pods are asked at a time. For more, they are first asked for all recent calls. */
const AT_ONCE = 4;
/** How many recent calls a pod may list for each wanted one. */
const RECENT_PER_CALL = 4;

/** Asks the pods with the filters of GET /debug/dialogs and /debug/cdrs. */
export interface CallSources {
  dialogs(filters: URLSearchParams): Promise<readonly DialogsReport[]>;
  cdrs(filters: URLSearchParams): Promise<readonly CdrsReport[]>;
}

/** The live calls and the CDRs of a period, as far as the pods could list all of them. */
interface Recent {
  readonly dialogs: readonly DialogReport[];
  readonly cdrs: readonly Cdr[];
}

/** The stories, each with the live call or the CDR of its last attempt, by which it is judged. Some calls have neither. */
export async function withSources(stories: readonly CallStory[], sources: CallSources): Promise<CallStory[]> {
  const wanted = stories.filter(lacksSource);
  const recent = wanted.length > AT_ONCE ? await recentCalls(wanted, sources) : { dialogs: [], cdrs: [] };
  const found = new Map<CallStory, CallStory>();
  for (let at = 0; at < wanted.length; at += AT_ONCE)
    await Promise.all(
      wanted
        .slice(at, at + AT_ONCE)
        .map(async (story) => found.set(story, await withSource(story, recent, sources))),
    );
  return stories.map((story) => found.get(story) ?? story);
}

function lacksSource({ cdr, outlined, steps }: CallStory): boolean {
  return !cdr && (outlined !== undefined || messagesOf(steps).some(({ sip }) => sip?.method === 'INVITE'));
}

/** Most searches find the newest calls, for which two questions do. */
async function recentCalls(stories: readonly CallStory[], sources: CallSources): Promise<Recent> {
  const limit = String(RECENT_PER_CALL * stories.length);
  const until = String(Math.ceil(Math.max(...stories.map(({ nowMs }) => nowMs))));
  const since = String(Math.max(0, Math.floor(Math.min(...stories.map(startOf)))));
  const hasLive = stories.some(({ outlined }) => outlined?.code === 'live');
  const live = hasLive ? await sources.dialogs(new URLSearchParams({ until, limit })) : [];
  const ended = await sources.cdrs(new URLSearchParams({ since, limit }));
  // A list that is cut off may have the CDR of an earlier attempt, but not that of the last one.
  const isWhole = ended.every(({ cdrs, total }) => cdrs.length === total);
  return { dialogs: liveCalls(live), cdrs: isWhole ? newestCdrs(ended) : [] };
}

async function withSource(story: CallStory, recent: Recent, sources: CallSources): Promise<CallStory> {
  const [bytes = ''] = story.callIds;
  const attempt = new LastAttempt(story);
  if (attempt.decision('live') && attempt.status < 300) {
    const newestOf = (dialogs: readonly DialogReport[]): DialogReport | undefined =>
      sortedBy(dialogs, ({ startMs }) => [startMs]).at(-1);
    const dialog =
      newestOf(recent.dialogs.filter(({ legs }) => legs[0].callId === bytes)) ??
      newestOf(liveCalls(await sources.dialogs(new URLSearchParams({ callId: bytes }))));
    if (dialog) return { ...story, dialog };
  }
  const callId = unmaskedTextOf(bytes);
  const since = String(Math.max(0, Math.floor(startOf(story) - SKEW_MS)));
  const lastOf = (cdrs: readonly Cdr[]): Cdr | undefined =>
    byEnd(cdrs).findLast((each) => isOfAttempt(each, attempt));
  const cdr =
    lastOf(recent.cdrs.filter((each) => each.callId === callId)) ??
    lastOf(newestCdrs(await sources.cdrs(new URLSearchParams({ callId, since }))));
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
