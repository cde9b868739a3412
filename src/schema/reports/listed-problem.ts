import { sortedBy } from '../../common/order.ts';
import { podNameOf } from '../base/member-id.ts';
import { object, list, type ValueOf } from '../base/schema.ts';
import { anyText, choice } from '../base/schema-value.ts';
import { count, time } from '../status/status-schema.ts';
import { KINDS, PROBLEM_KINDS } from './problem-kinds.ts';

const fields = {
  kind: { schema: anyText, doc: 'Kind of the problem, such as CdrsWaiting.' },
  severity: {
    schema: choice('critical', 'warning'),
    doc: 'With a critical problem, calls or CDRs are being lost, or will be with the next failure. With a warning, calls work.',
    default: 'warning',
  },
  subject: { schema: anyText, doc: 'The pod, target or file that it is about, if any.', default: '' },
  what: { schema: anyText, doc: 'What is wrong.', default: '' },
  count: {
    schema: count,
    doc: 'Of CallsEnded, the number of calls. Of MemberDown, the calls that have moved to other pods.',
    optional: true,
  },
  dropped: {
    schema: count,
    doc: 'Of MemberDown, the calls that have dropped during their move.',
    optional: true,
  },
  unmoved: { schema: count, doc: 'Of MemberDown, the calls that have not moved yet.', optional: true },
  cost: { schema: anyText, doc: 'What it costs.', default: '' },
  action: { schema: anyText, doc: 'What to do.', default: '' },
  since: { schema: time, doc: 'When it was first seen.' },
} as const;

/** An entry in a pod's list of problems. It carries all its texts, so that readers of any release can show it. */
export const podProblemSchema = object(fields);

/** An entry in a pod's list of notes. It is like a problem, but needs no action. */
export const podNoteSchema = object({
  ...fields,
  severity: { schema: choice('note'), doc: 'Always `note`.', default: 'note' },
});

/** An entry in a cluster's list of problems. */
export const clusterProblemSchema = object({
  ...fields,
  pods: { schema: list(anyText), doc: 'The pods that report it; empty if the operator does.', default: [] },
});

export type PodProblem = ValueOf<typeof podProblemSchema>;
export type ClusterProblem = ValueOf<typeof clusterProblemSchema>;

/**
 * A finding that needs no action, and that a healthy cluster may have too. Notes have a list of their own, so that
 * every entry of the list of problems is a fault.
 */
export type PodNote = ValueOf<typeof podNoteSchema>;
export type ClusterNote = PodNote & Pick<ClusterProblem, 'pods'>;

const RANKS: readonly string[] = Object.keys(PROBLEM_KINDS);

/**
 * Sorts problems by severity, kind and subject. Kinds of the operator or of a later release come first within their
 * severity.
 */
export function worstFirst<Entry extends PodProblem | PodNote>(problems: readonly Entry[]): Entry[] {
  return sortedBy(problems, ({ kind, severity, subject }) => [
    severity !== 'critical',
    RANKS.indexOf(kind),
    subject,
  ]);
}

/**
 * Merges the problems of several pods into one list. A problem that they report in the same words appears once, with
 * its earliest time and its worst severity.
 */
export function mergedProblems<Entry extends PodProblem | PodNote = PodProblem>(
  statuses: readonly { readonly pod: string; readonly problems?: readonly Entry[] }[],
): (Entry & { pods: string[] })[] {
  const merged = new Map<string, { problem: Entry; pods: string[]; since: string }>();
  for (const { pod, problems = [] } of statuses)
    for (const problem of problems) {
      const key = JSON.stringify([problem.kind, problem.subject, wordsOf(problem)]);
      const { pods = [], problem: former, since = problem.since } = merged.get(key) ?? {};
      const earliest = since < problem.since ? since : problem.since;
      merged.set(key, { problem: joined(former, problem), since: earliest, pods: [...pods, podNameOf(pod)] });
    }
  return worstFirst([...merged.values()].map(({ pods, problem, since }) => ({ ...problem, since, pods })));
}

/** Combines two reports of one problem. Their counts are added, since each pod counts only its own calls. */
function joined<Entry extends PodProblem | PodNote>(former: Entry | undefined, next: Entry): Entry {
  const worse = former?.severity === 'critical' && next.severity !== 'critical' ? former : next;
  const sums = (['count', 'dropped', 'unmoved'] as const)
    .filter((key) => (former?.[key] ?? next[key]) !== undefined)
    .map((key) => [key, (former?.[key] ?? 0) + (next[key] ?? 0)] as const);
  return { ...worse, ...Object.fromEntries(sums) };
}

/** Merges the notes of several pods as `mergedProblems` does, without those that another pod lists as a problem. */
export function mergedNotes(
  statuses: readonly { pod: string; problems?: readonly PodProblem[]; notes?: readonly PodNote[] }[],
): ClusterNote[] {
  const problems = statuses.flatMap((status) => status.problems ?? []);
  return mergedProblems(statuses.map(({ notes = [], pod }) => ({ pod, problems: notes }))).filter(
    (note) => !problems.some(({ kind, subject }) => kind === note.kind && subject === note.subject),
  );
}

function wordsOf({ kind, what }: PodProblem | PodNote): string {
  if (kind === 'CdrsWaiting') return withoutNumbers(what);
  return KINDS.get(kind)?.isOfCluster ? '' : what;
}

/** A text without its numbers, so that two versions of a problem that differ only in counts compare as equal. */
export function withoutNumbers(text: string): string {
  return text.replace(/\d+/g, '');
}
