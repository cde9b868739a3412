import { groupBy } from '../../common/group-by.ts';
import { sortedBy } from '../../common/order.ts';
import { sumOf } from '../../common/sum.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import { VERSION } from '../../runtime/version.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import { REFUSAL_RULES } from '../base/refusal-rules.ts';
import type { Core } from '../calls/core.ts';
import type { CaptureServices } from '../capture/services.ts';
import type { PodFacts } from '../cluster/facts-message.ts';
import type { KnownFacts } from '../surveys/shared-facts.ts';
import { cdrProblems } from './cdr-problems.ts';
import type { Finding, ProblemSource } from './problem-list.ts';
import { COMPARED_SECTIONS, settingDigests } from './setting-digests.ts';

/** Fewer failures of a target may be bad luck. */
const MIN_FAILURES = 3;
/** A rule is named if it refuses so many calls, and this share of those that reach a target. */
const REFUSED = { calls: 10, share: 0.1 };
/** A message may be delayed by a stall of this length, in ms. */
const CLOCK_TOLERANCE_MS = 5_000;

type Given = Pick<
  Core & CaptureServices,
  'cdrQueue' | 'events' | 'live' | 'reachability' | 'refusedCalls' | 'sharedFacts'
>;

/** The problems that show only when the facts of all pods are added up or compared. */
export function clusterProblems({
  cdrQueue,
  events,
  live,
  reachability,
  refusedCalls,
  sharedFacts,
}: Given): ProblemSource {
  if (live.current.role === 'witness') return () => [];
  let settings: PodFacts['settings'] = [];
  // An operator knows which pods have its settings, and whether a rollout explains that.
  if (!live.current.managed)
    live.follow(COMPARED_SECTIONS, (config) => {
      settings = settingDigests(config);
    });
  return () => {
    const all = sharedFacts.exchange({
      version: VERSION,
      settings,
      targets: events.rates.recent,
      refusals: refusedCalls.tally.recent,
      cdrsWaiting: cdrQueue.size,
    });
    return [
      ...cdrProblems(
        cdrQueue.delivery,
        sumOf(all, ({ cdrsWaiting }) => cdrsWaiting),
      ),
      ...failingTargets(all[0], all),
      ...refusals(all),
      ...wrongClocks(all),
      ...otherSettings(all.filter(({ pod, version }) => version === VERSION && reachability.isNear(pod))),
    ];
  };
}

/** Only a pod whose own calls fail lists a target, so that a rollout can tell whether its new pods are to blame. */
function failingTargets(own: PodFacts, all: readonly PodFacts[]): Finding[] {
  const byTarget = groupBy(
    all.flatMap(({ targets }) => targets),
    ({ target }) => target,
  );
  const failsMost = ({ calls, failures }: Record<'calls' | 'failures', number>): boolean =>
    2 * failures > calls;
  return own.targets.filter(failsMost).flatMap((here): Finding[] => {
    const { status, target } = here;
    const counts = byTarget.get(target) ?? [];
    const sum = {
      calls: sumOf(counts, ({ calls }) => calls),
      failures: sumOf(counts, ({ failures }) => failures),
    };
    const { calls, failures } = failsMost(sum) ? sum : here;
    const what = `target ${target} has failed ${failures} of its last ${calls} calls${status === 0 ? '' : `, last with ${status}`}`;
    return failures < MIN_FAILURES ? [] : [{ kind: 'TargetFailing', subject: target, what }];
  });
}

function refusals(all: readonly PodFacts[]): Finding[] {
  const passed = sumOf(
    all.flatMap(({ targets }) => targets),
    ({ calls }) => calls,
  );
  const byRule = groupBy(
    all.flatMap((facts) => facts.refusals),
    ({ rule }) => rule,
  );
  return Object.entries(REFUSAL_RULES).flatMap(([rule, meaning]): Finding[] => {
    const counts = byRule.get(rule) ?? [];
    const refused = sumOf(counts, ({ calls }) => calls);
    if (refused < Math.max(REFUSED.calls, REFUSED.share * passed)) return [];
    const sources = [...new Set(counts.map(({ source }) => source))].sort().join(', ');
    const what = `at least ${refused} calls were just refused, last from ${sources}, each because ${meaning} (${rule})`;
    return [{ kind: 'CallsRefused', subject: rule, what }];
  });
}

/** The clock in the middle counts as right. */
function wrongClocks(all: readonly KnownFacts[]): Finding[] {
  const middle = sortedBy(all, ({ aheadMs }) => [aheadMs])[Math.floor((all.length - 1) / 2)];
  return all.flatMap(({ aheadMs, pod }): Finding[] => {
    const offMs = aheadMs - (middle?.aheadMs ?? 0);
    const subject = podNameOf(pod);
    const distance = `${Math.round(Math.abs(offMs) / SECOND_MS)} s ${offMs > 0 ? 'ahead of' : 'behind'}`;
    const what = `the clock of ${subject} is ${distance} that of ${podNameOf(middle?.pod ?? '')}`;
    return Math.abs(offMs) > CLOCK_TOLERANCE_MS ? [{ kind: 'ClockWrong', subject, what }] : [];
  });
}

/** The value that most pods have counts as right. */
function otherSettings(all: readonly KnownFacts[]): Finding[] {
  const entries = sortedBy(all, ({ pod }) => [pod]).flatMap(({ pod, settings }) =>
    settings.map((setting) => ({ ...setting, pod })),
  );
  const namesOf = (some: typeof entries): string => some.map(({ pod }) => podNameOf(pod)).join(', ');
  return [...groupBy(entries, ({ path }) => path)].flatMap(([subject, own]): Finding[] => {
    const [usual = [], ...odd] = sortedBy(
      [...groupBy(own, ({ digest }) => digest).values()],
      ({ length }) => [-length],
    );
    const what = `the config of ${namesOf(odd.flat())} differs from that of ${namesOf(usual)} in ${subject}`;
    return odd.length === 0 ? [] : [{ kind: 'SettingsDiffer', subject, what }];
  });
}
