import { groupBy } from '../../../common/group-by.ts';
import { sortedBy } from '../../../common/order.ts';
import { sumOf } from '../../../common/sum.ts';
import { LEVELS, type Level } from '../../../schema/reports/problem-kinds.ts';
import { REFUSAL_RULES, type RefusalRule } from '../../base/refusal-rules.ts';
import { targetOf, type StepCounts } from '../../cdr/diagnosis/step-counts.ts';
import type { NeighbourCalls } from '../../cdr/diagnosis/trunk-neighbours.ts';
import { callsIn, hasPaused, hasStopped, isWorking, type PodCount } from './dominant-faults.ts';
import { exampleCommand } from './example-command.ts';
import { atLevel, type Finding } from './problem-list.ts';

/**
 * A rule is reported if it refuses at least this many calls, and this share of the peer's other calls. Strangers are
 * weighed against the calls of all peers.
 */
const REFUSED = { calls: 10, share: 0.1 };
/** The network of a trunk is reported from this many refused calls at one pod. */
const MIN_OF_NEIGHBOURS = 3;
/** Refusals are no longer named this long after the last one, in ms. */
const LISTED_MS = 120_000;

/**
 * Refusals that are not reported: the config asks for them, one subscriber causes them, or another problem names their
 * cause.
 */
const EXPECTED: readonly string[] = [
  'route_redirect',
  'service_failure',
  'wrong_password',
  'login_limit',
  'unregistered',
  'unavailable',
  'unresolved_source',
] satisfies RefusalRule[];

/** The config asks for these refusals. They are reported only if a peer whose calls got through has begun to get nothing else. */
const BLOCKS: readonly string[] = ['route_reject', 'service_reject'] satisfies RefusalRule[];

/** A wrong number leads to these rules. So they are a problem only at a peer from which no call gets through. */
const OF_NUMBERS: readonly string[] = ['no_route', 'unrewritable'] satisfies RefusalRule[];

/** Many calls that one rule has refused. */
interface Refusals {
  readonly level: Level;
  readonly counts: readonly PodCount[];
}

/** The rules that refuse many calls. If those are calls of strangers, or wrong numbers, that is a note. */
export function refusalProblems(
  counts: readonly PodCount[],
  examples: Pick<StepCounts, 'exampleOf'>,
  systemMs: number,
): Finding[] {
  const passed = sumOf(
    counts.filter(({ step }) => step === 'setup'),
    callsIn,
  );
  const admissions = counts.filter(({ step }) => step === 'admission');
  const peers = [...groupBy(admissions, ({ peer }) => peer).values()];
  return Object.entries(REFUSAL_RULES).flatMap(([rule, meaning]): Finding[] => {
    const isRecent = ({ failedMs, part }: PodCount): boolean =>
      part === rule && systemMs - failedMs < LISTED_MS;
    const all = admissions.filter(isRecent);
    if (all.length === 0 || EXPECTED.includes(rule)) return [];
    const ofPeers = peers.flatMap((own) => judgedPeer(rule, own, own.filter(isRecent)));
    const candidates: Refusals[] = [
      ...ofPeers,
      ...(areMany(all, passed) && !BLOCKS.includes(rule) ? [{ level: 'note', counts: all } as const] : []),
    ];
    const [worst] = sortedBy(
      candidates.filter((each) => each.counts.some(({ isOwn }) => isOwn)),
      ({ level }) => [LEVELS.indexOf(level)],
    );
    const last = worst?.counts.findLast(({ isOwn }) => isOwn);
    if (!worst || !last) return [];
    const { callId = '', detail = '' } = examples.exampleOf(last, 'refused') ?? {};
    const sender = targetOf(last.peer) === '' ? detail : `${last.peer} at ${detail}`;
    const what = `at least ${sumOf(worst.counts, callsIn)} calls were just refused, last from ${sender}, each because ${meaning} (${rule})`;
    const advice = adviceOn(callId, worst.level === 'note');
    return [{ kind: 'CallsRefused', subject: rule, what, advice, ...atLevel(worst.level) }];
  });
}

/** The networks of trunks from which calls come that the listener does not accept. */
export function neighbourProblems(networks: readonly NeighbourCalls[]): Finding[] {
  return networks
    .filter(({ calls }) => calls >= MIN_OF_NEIGHBOURS)
    .map(({ address, callId, calls, listener, trunk }) => ({
      kind: 'CallsRefused',
      subject: `forbidden_source ${listener} ${trunk}`,
      what: `at least ${calls} calls from the network of ${trunk} were refused, last from ${address}, which is not in the sources of listener ${listener} (forbidden_source)`,
      advice: {
        action: `If ${address} belongs to your carrier or PBX, add it to the sources. Otherwise block it in your firewall. ${exampleCommand(callId)}`,
      },
    }));
}

/** Weighs the recent refusals of a known peer against its own calls; `own` has all its counts. Nothing if they are few. */
function judgedPeer(rule: string, own: readonly PodCount[], recent: readonly PodCount[]): Refusals[] {
  const counts = recent.filter(({ isOfStrangers }) => !isOfStrangers);
  const passes = own.filter(({ part }) => part === '');
  if (!areMany(counts, sumOf(passes, callsIn))) return [];
  if (BLOCKS.includes(rule)) {
    const hasWorked = passes.some((count) => count.isWorking);
    return hasWorked && hasStopped([...passes, ...counts]) ? [{ level: 'warning', counts }] : [];
  }
  if (!OF_NUMBERS.includes(rule)) return [{ level: hasPaused(passes) ? 'critical' : 'warning', counts }];
  if (hasStopped([...passes, ...counts])) return [{ level: 'critical', counts }];
  return [{ level: isWorking(passes) ? 'note' : 'warning', counts }];
}

function areMany(refusals: readonly PodCount[], otherCalls: number): boolean {
  return sumOf(refusals, callsIn) >= Math.max(REFUSED.calls, REFUSED.share * otherCalls);
}

function adviceOn(callId: string, isNote: boolean): NonNullable<Finding['advice']> {
  const [cost, action] = isNote
    ? [
        'These calls fail, which does no harm if they are wrong numbers, or come from a scanner.',
        'If you know the sender, correct the sources, routes or limits.',
      ]
    : ['These calls fail.', 'Correct the sources, routes or limits.'];
  return { cost, action: `${action} ${exampleCommand(callId)}` };
}
