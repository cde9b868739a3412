import { groupBy } from '../../../common/group-by.ts';
import { sumOf } from '../../../common/sum.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import { CALL_STEPS, faultOf, meaningOf, type CallStep } from '../../../schema/reports/diagnoses.ts';
import type { Example } from '../../cdr/diagnosis/step-count.ts';
import { targetOf, type StepCounts } from '../../cdr/diagnosis/step-counts.ts';
import type { MediaRelays } from '../../media/relays.ts';
import type { Targets } from '../../routing/targets/targets.ts';
import {
  callsIn,
  dominantFault,
  faultsIn,
  hasStopped,
  type DominantFault,
  type PodCount,
} from './dominant-faults.ts';
import { cordonAdvice, exampleCommand } from './example-command.ts';
import type { Finding } from './problem-list.ts';

/** The number of failed calls from unknown callers that makes a note. */
const MIN_OF_STRANGERS = 10;
/** The other pods must have had at least this many calls, all without a fault, to count as better off. */
const MIN_SOUND = 3;

/** The diagnoses with which people cannot talk, or are cut off. */
const BREAKING: readonly string[] = [
  'no_ack',
  'ack_lost',
  'no_common_codec',
  'one_way_audio',
  'no_audio',
  'session_expired',
];

const STAYS_CONNECTED = 'One side stays connected, and may be billed, after the other side has hung up.';
const COSTS: Readonly<Record<CallStep, string>> = {
  admission: 'These calls fail.',
  setup: 'These calls fail, or go on to the next address or target.',
  ack: 'These calls drop after about 32 s.',
  talk: 'These calls end before their parties hang up.',
  relayedAudio: 'The parties of these calls hear each other badly, or not at all.',
  directAudio:
    'This side hears nothing, unless the other side sends its audio to where the packets come from.',
  request: 'Hold, keys or transfers do not work in these calls.',
  refresh: 'Long calls drop when their session expires.',
  ownBye: STAYS_CONNECTED,
  bye: STAYS_CONNECTED,
};

export interface CallProblemParts {
  readonly counts: Pick<StepCounts, 'exampleOf'>;
  readonly relays: Pick<MediaRelays, 'reports'>;
  readonly targets: Pick<Targets, 'reports'>;
}

/** The faults that dominate the recent calls of a peer. If only the calls of strangers show one, it is a note. */
export function callProblems(counts: readonly PodCount[], parts: CallProblemParts): Finding[] {
  const judged = counts.filter(({ step }) => step !== 'admission');
  return [...groupBy(judged, ({ peer, step }) => `${step} ${peer}`).values()].flatMap((all): Finding[] => {
    const ofKnown = all.filter(({ isOfStrangers }) => !isOfStrangers);
    const proven = faultOfMuteRelay(ofKnown, parts) ?? dominantFault(ofKnown);
    const fault = proven ?? dominantFault(all);
    if (!fault || (!proven && fault.faults < MIN_OF_STRANGERS) || !isInService(fault, parts)) return [];
    return findingsOf(fault, { all, example: exampleOf(fault, parts), isOfStrangers: !proven });
  });
}

/** A mute relay is named even if it has had so many of a peer's calls that most of those have failed. */
function faultOfMuteRelay(
  counts: readonly PodCount[],
  { relays }: CallProblemParts,
): DominantFault | undefined {
  if (counts[0]?.step !== 'relayedAudio') return undefined;
  return relays.reports
    .filter(({ mute }) => mute)
    .map(({ address: part }) => {
      const fault = dominantFault(counts.filter((count) => count.part === part));
      return fault && { ...fault, part };
    })
    .find(Boolean);
}

/**
 * Whether the server or relay to which a fault is confined is in service. If it is down, drains or is gone, it gets no
 * calls that could end the problem, and other problems name it.
 */
function isInService(
  { counts: [first], part }: DominantFault,
  { relays, targets }: CallProblemParts,
): boolean {
  if (part === '' || first?.step === 'request') return true;
  if (first?.step === 'relayedAudio')
    return relays.reports.some(({ address, cordoned, up }) => up && !cordoned && address === part);
  return targets.reports.some(({ names, state }) => state === 'up' && names.includes(part));
}

function exampleOf({ counts, diagnosis }: DominantFault, parts: CallProblemParts): Example | undefined {
  const last = counts.findLast(
    (count) => count.isOwn && count.counts.some((each) => each.diagnosis === diagnosis),
  );
  return last && parts.counts.exampleOf(last, diagnosis);
}

interface Circumstances {
  /** All counts of the peer at that step. */
  readonly all: readonly PodCount[];
  readonly example: Example | undefined;
  readonly isOfStrangers: boolean;
}

function findingsOf(dominant: DominantFault, { all, example, isOfStrangers }: Circumstances): Finding[] {
  const { diagnosis } = dominant;
  const fault = faultOf(diagnosis);
  const peer = all[0]?.peer;
  if (!fault || peer === undefined) return [];
  const { cause, step } = fault;
  const pods = failingPods(all);
  const action = [
    `Likely cause: ${cause}`,
    pods !== '' &&
      `The other pods do not have the fault, so compare the address, firewall and config of ${pods}.`,
    relayAdvice(dominant, step),
    isOfStrangers && 'These callers are unknown, and may be scanners.',
    exampleCommand(example?.callId),
  ];
  return [
    {
      ...kindOf(dominant, peer, step),
      what: textOf(dominant, { peer, step, pods, detail: example?.detail ?? '' }),
      advice: { cost: COSTS[step], action: action.filter(Boolean).join(' ') },
      ...(connectsNoCall(dominant, step) && { severity: 'critical' }),
      // A server may send its audio to where the packets come from, and the pod cannot see that.
      isNote: isOfStrangers || step === 'directAudio',
    },
  ];
}

function relayAdvice({ part }: DominantFault, step: CallStep): string {
  return step === 'relayedAudio' && part !== '' ? cordonAdvice(part) : '';
}

function connectsNoCall({ counts, part }: DominantFault, step: CallStep): boolean {
  return step === 'setup' && part === '' && hasStopped(counts);
}

function kindOf(
  { diagnosis, part }: DominantFault,
  peer: string,
  step: CallStep,
): Pick<Finding, 'kind' | 'subject'> {
  const target = targetOf(peer);
  if (step === 'setup' && target !== '' && part === '' && faultOf(diagnosis)?.namedAt === 'most')
    return { kind: 'TargetFailing', subject: target };
  return {
    kind: BREAKING.includes(diagnosis) ? 'CallsBroken' : 'CallsFailing',
    subject: `${peer} ${diagnosis}`,
  };
}

function textOf(
  { calls, diagnosis, faults, part }: DominantFault,
  { detail, peer, pods, step }: { peer: string; step: CallStep; pods: string; detail: string },
): string {
  const places = [part !== '' && partText(step, part), pods !== '' && `only at ${pods}`].filter(Boolean);
  const count = `${faults} of its last ${calls} ${CALL_STEPS[step]}${places.map((place) => `, ${String(place)}`).join('')}`;
  const meaning = meaningOf(diagnosis, targetOf(peer) === '' ? 'the endpoint' : 'the target');
  // Calls with a fault at `directAudio` have connected, and may have had their audio.
  if (step === 'directAudio') return `${peer} may have had no audio in ${count} (${diagnosis})`;
  return `${peer} has failed ${count}${detail && `, last with ${detail}`}: ${meaning} (${diagnosis})`;
}

function partText(step: CallStep, part: string): string {
  if (step === 'request') return `counting only ${part}`;
  return `counting only ${step === 'relayedAudio' ? 'media relay' : 'server'} ${part}`;
}

/** The pods with faults; '' unless the others have had calls, and none of those has failed. */
function failingPods(all: readonly PodCount[]): string {
  const failing = new Set(all.filter((count) => faultsIn(count, 'most') > 0).map(({ pod }) => pod));
  const sound = all.filter(({ pod }) => !failing.has(pod));
  if (failing.size === 0 || sumOf(sound, callsIn) < MIN_SOUND) return '';
  return `${failing.size === 1 ? 'pod' : 'pods'} ${[...failing].map(podNameOf).sort().join(', ')}`;
}
