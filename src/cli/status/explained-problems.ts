import { groupBy } from '../../common/group-by.ts';
import { sortedBy } from '../../common/order.ts';
import { sumOf } from '../../common/sum.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { ClusterNote, ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { effectOf, LEVELS, type ProblemKind } from '../../schema/reports/problem-kinds.ts';
import { fateOf, fateText, stoppedTargetOf } from './failing-targets.ts';

/** A problem or a note of a cluster. */
export type Entry = ClusterProblem | ClusterNote;

/** A problem that causes others (`results`), with the worst level among them. `pods` is empty if all pods see it. */
export type Explained = Entry & { readonly results?: readonly string[] };

type Pods = readonly Pick<PodDetails, 'pod' | 'role' | 'traffic'>[];

/**
 * The problems that follow from pods that are down or have no vote, in the order shown. Where there is no sentence
 * here, the problem's own is used.
 */
const OF_MISSING_PODS: ReadonlyMap<string, string | undefined> = new Map<ProblemKind, string | undefined>([
  ['NoMajority', undefined],
  ['ShardsOutOfService', 'Some calls cannot be held, transferred or hung up.'],
  ['NoCopy', 'Some calls have no replica.'],
  ['NoFailover', undefined],
]);

const LIST = new Intl.ListFormat('en-GB');

/** The entries, worst first, with each consequence behind its cause. `pods` are those that have answered. */
export function explainedProblems(entries: readonly Entry[], pods: Pods): Explained[] {
  const causes = entries.filter(({ kind }) => kind === 'MemberDown' || kind === 'NoVote');
  const consequences = causes.length === 0 ? [] : entries.filter(({ kind }) => OF_MISSING_PODS.has(kind));
  const others = entries.filter((entry) => !causes.includes(entry) && !consequences.includes(entry));
  const all = [
    ...missingPodsStory(causes, consequences, pods),
    ...withLostTargets(others).map((entry) => withFate(entry, entries, pods)),
  ];
  const proxies = pods.filter(({ role }) => role === 'proxy').map(({ pod }) => podNameOf(pod));
  return sortedBy(all, ({ severity }) => [LEVELS.indexOf(severity)]).map((entry) =>
    proxies.every((pod) => entry.pods.includes(pod)) && proxies.length > 1 ? { ...entry, pods: [] } : entry,
  );
}

function missingPodsStory(causes: readonly Entry[], consequences: readonly Entry[], pods: Pods): Explained[] {
  const [worst] = sortedBy([...consequences, ...causes], ({ severity }) => [LEVELS.indexOf(severity)]);
  if (!worst) return [];
  const sorted = sortedBy(causes, ({ subject }) => [subject]);
  const isUnheard = ({ kind, severity }: Entry): boolean => kind === 'MemberDown' && severity !== 'note';
  const down = sorted.filter(
    (each) => isUnheard(each) && !pods.some(({ pod }) => podNameOf(pod) === each.subject),
  );
  const haveAllOwners = !consequences.some(
    ({ kind }) => kind === 'ShardsOutOfService' || kind === 'NoMajority',
  );
  const sentences = [
    ...downTexts(down, haveAllOwners),
    ...sorted
      .filter((each) => !down.includes(each))
      .map((each) =>
        isUnheard(each)
          ? `${each.subject} runs, but is not heard by ${each.pods.join(', ')}.`
          : `${each.what}.`,
      ),
    ...[...OF_MISSING_PODS.keys()].flatMap((kind) => consequenceText(kind, consequences, pods)),
  ];
  const since = causes.map((each) => each.since).sort()[0] ?? '';
  return [
    { ...worst, what: [...new Set(sentences)].join(' '), action: remedyOf(worst, causes), since, pods: [] },
  ];
}

function downTexts(down: readonly Entry[], haveAllOwners: boolean): string[] {
  const names = [...new Set(down.map(({ subject }) => subject))];
  if (names.length === 0) return [];
  const [state, their] = names.length === 1 ? ['is down', 'Its'] : ['are down', 'Their'];
  return [`${LIST.format(names)} ${state}.`, ...movesText(down, their, haveAllOwners)];
}

/** What has become of the calls of the pods that are down, as far as other pods have taken them over. */
function movesText(down: readonly Entry[], their: string, haveAllOwners: boolean): string[] {
  const sum = (key: 'count' | 'dropped' | 'unmoved'): number => sumOf(down, (each) => each[key] ?? 0);
  const moved = sum('count');
  if (sum('dropped') + sum('unmoved') === 0) {
    if (moved === 0 || !haveAllOwners) return [];
    return [moved === 1 ? `${their} call has moved.` : `${their} ${moved} calls have moved.`];
  }
  const fates = Object.entries({ moved, dropped: sum('dropped'), 'not moved yet': sum('unmoved') })
    .filter(([, calls]) => calls > 0)
    .map(([fate, calls]) => `${calls} ${calls === 1 ? 'has' : 'have'} ${fate}`);
  return [`Of ${their.toLowerCase()} calls, ${LIST.format(fates)}.`];
}

/** Replaces the general impact of a target's problem with what becomes of its calls, if that is known. */
function withFate(entry: Explained, entries: readonly Entry[], pods: Pods): Explained {
  if (stoppedTargetOf(entry) !== entry.subject) return entry;
  return { ...entry, cost: fateText(fateOf([entry.subject], entries, pods), 'Its') || entry.cost };
}

/** What to do about missing pods: the remedies of the causes, which also end their consequences. */
function remedyOf(worst: Entry, causes: readonly Entry[]): string {
  const faults = causes.filter(({ severity }) => severity !== 'note');
  if (faults.length === 0 || worst.kind === 'NoMajority') return worst.action;
  const remedies = new Set(faults.map(({ action }) => action));
  return [...remedies, ...(worst.severity === 'critical' ? ['Stop no other pod now.'] : [])].join(' ');
}

function consequenceText(kind: string, consequences: readonly Entry[], pods: Pods): string[] {
  const own = consequences.filter((entry) => entry.kind === kind);
  const [first] = own;
  if (!first) return [];
  const seenBy = [...new Set(own.flatMap((entry) => entry.pods))];
  if (kind === 'NoMajority' && seenBy.length < pods.length)
    return [`There is no quorum at ${seenBy.join(', ')}.`];
  return [OF_MISSING_PODS.get(kind) ?? `${first.what.charAt(0).toUpperCase()}${first.what.slice(1)}.`];
}

function withLostTargets(entries: readonly Entry[]): Explained[] {
  const causeOf = (entry: Entry): Entry => {
    if (!effectOf(entry).newCalls.endsWith('Target')) return entry;
    const critical = entries.filter(({ severity }) => severity === 'critical');
    return (
      critical.find(
        ({ kind, subject }) => kind === 'TlsFailing' && subject.startsWith(`${entry.subject} `),
      ) ??
      critical.find(({ kind, subject }) => kind === 'TargetDown' && subject === entry.subject) ??
      entry
    );
  };
  return [...groupBy(entries, causeOf)].map(([cause, group]) => {
    const results = group.filter(({ kind }) => kind !== cause.kind);
    const distinct = new Map(results.map(({ kind, what }) => [kind, what]));
    return {
      ...cause,
      pods: [...new Set(group.filter(({ kind }) => kind === cause.kind).flatMap(({ pods }) => pods))],
      results: [...distinct.values()],
    };
  });
}
