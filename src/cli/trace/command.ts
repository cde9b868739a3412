import { printableJson } from '../../common/printable.ts';
import { readTraceSearch } from '../../proxy/admin/trace/trace-query.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import type { Ladder } from '../../schema/reports/ladder.ts';
import type { PodSource } from '../pods/ask-pods.ts';
import { queryIn, selectedCalls } from '../calls/call-selection.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { podFinder } from '../pods/find-pods.ts';
import { patientPods } from '../pods/patient-pods.ts';
import { exitCodeOf, WATCH_EVERY_MS } from '../pods/show-reports.ts';
import { periodFilters } from '../calls/since.ts';
import { findLadders, MAX_LADDERS, type FoundLadders } from './find-ladders.ts';
import { FollowedLadders } from './follow-ladders.ts';
import { ladderText, timeText } from './ladder-text.ts';
import { pcapOf } from './pcap.ts';
import { laddersHtml } from '../ui/ladders-html.ts';

type File = string | Uint8Array;
type Format = (ladders: readonly Ladder[], failures: readonly string[]) => File | Promise<File>;

/** The values of `-o`. */
const FORMATS: Readonly<Record<string, Format>> = {
  json: (ladders) => `${printableJson(JSON.stringify(ladders, undefined, 2))}\n`,
  pcap: pcapOf,
  html: laddersHtml,
};

const FOR_READER =
  'Tokens stay masked, and tags and branches have stand-ins: the real ones need http.adminToken.\n';

/** `rehome trace` */
export async function runTrace(line: CommandLine, context: ConsoleContext): Promise<number> {
  const { stderr, stdout } = context;
  const format = FORMATS[line.text('output')];
  if (format === pcapOf && stdout.isTTY === true)
    throw new UsageError('-o pcap writes a binary file: add "> call.pcap", or "| tshark -r -"');
  const query = queryOf(line, Date.now());
  const findPods = await podFinder(line, context);
  if (line.has('follow')) return follow(line, context, { findPods, query });
  const pods = await findPods();
  const found = await findLadders(patientPods(pods), query);
  stdout.write(format ? await format(found.ladders, found.failures) : textOf(found.ladders, line));
  const lacking =
    format === pcapOf ? found.ladders.filter(({ rows }) => rows.every(({ kind }) => kind !== 'message')) : [];
  if (lacking.length > 0)
    stderr.write(
      `warning: no pod has the messages of ${lacking.length} of these calls any more, so the file lacks them\n`,
    );
  if (found.isForReader && line.has('show-secrets')) stderr.write(FOR_READER);
  for (const note of notesOn(found, pods)) stderr.write(`${note}\n`);
  return exitCodeOf(line, pods, found.failures);
}

/** Shows ladders as they come, until Ctrl-C. A file is written at the end. */
async function follow(
  line: CommandLine,
  { interrupted, pause, stderr, stdout }: ConsoleContext,
  { findPods, query }: { findPods: () => Promise<PodSource[]>; query: URLSearchParams },
): Promise<number> {
  const format = FORMATS[line.text('output')];
  const followed = new FollowedLadders();
  let known: readonly string[] = [];
  stderr.write(`Waiting for calls; Ctrl-C ${format ? 'writes the file' : 'ends'}.\n`);
  for (let isLast = false; !isLast;) {
    isLast = interrupted.aborted;
    const { failures, ladders } = await findLadders(patientPods(await findPods()), query);
    for (const failure of failures.filter((each) => !known.includes(each))) stderr.write(`${failure}\n`);
    known = failures;
    const due = [...followed.update(ladders), ...(isLast ? followed.update([]) : [])];
    if (!format && due.length > 0) stdout.write(`${textOf(due, line)}\n\n`);
    await pause(WATCH_EVERY_MS);
  }
  if (format) stdout.write(await format(followed.all, known));
  return 0;
}

function queryOf(line: CommandLine, nowMs: number): URLSearchParams {
  const query = selectedCalls(line, 'status', 'method', 'limit');
  if (line.has('follow')) query.set('since', String(nowMs));
  for (const [name, ms] of periodFilters(queryIn(line, ['since', 'until']), nowMs)) query.set(name, ms);
  const limit = Number(query.get('limit') ?? 1);
  if (!Number.isInteger(limit) || limit < 1 || limit > MAX_LADDERS)
    throw new UsageError(`--limit must be a number from 1 to ${String(MAX_LADDERS)}`);
  const search = readTraceSearch(query, nowMs);
  if (typeof search === 'string') throw new UsageError(`--${search.replace('minAge', 'min-age')}`);
  if (line.has('show-secrets')) query.set('secrets', 'true');
  return query;
}

function textOf(ladders: readonly Ladder[], line: CommandLine): string {
  return ladders.map((ladder) => ladderText(ladder, line.has('full'))).join('\n\n');
}

function notesOn(
  { failures, hasMore, keptSinceMs, ladders }: FoundLadders,
  pods: readonly PodSource[],
): string[] {
  if (pods.length === 0) return ['No proxies found.'];
  if (hasMore) return [...failures, 'Older calls match, too; see them with --limit or --until.'];
  if (ladders.length > 0) return failures;
  if (keptSinceMs === undefined)
    return [...failures, 'Nothing was found, but the call may be on a pod named above.'];
  return [...failures, `Nothing matches. The pods have all calls since ${timeText(keptSinceMs)}.`];
}
