import { groupBy } from '../../common/group-by.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import { contactFault, type ContactReport } from '../../schema/reports/contact-report.ts';
import { deedOf, remedyFor, type LegReach, type RehomeOutcome } from '../../schema/reports/rehome-outcome.ts';
import type { Check } from './drill-report.ts';
import { phoneCheck } from './phone-checks.ts';

const UNTESTED: Check = { result: 'untested', seen: '-' };

/** What the pods know about the peer of one side. */
export interface PeerFacts {
  /** The address of a pod towards the peer. */
  readonly addressOf: (pod: string) => string;
  /** The names of the pods through which new calls to the peer have connected. */
  readonly connected: readonly string[];
}

/** The pods that get no response from a trunk which answers other pods. A phone is reached through the pod with its flow. */
export function shutOut({ phone, pods }: LegReach): string[] {
  return !phone && pods.some(({ reaches }) => reaches)
    ? pods.filter(({ reaches }) => !reaches).map(({ pod }) => pod)
    : [];
}

/**
 * Whether an endpoint answers the OPTIONS of all pods. One that ignores them all is only `untested`, since it may still
 * take re-INVITEs.
 */
export function reachCheck(reach: LegReach, { addressOf, connected }: PeerFacts): Check {
  if (reach.phone) return phoneCheck(reach, reach.phone);
  if (reach.registeredAt !== undefined) return { result: 'passed', seen: 'the registered pod sends' };
  const reached = reach.pods.filter(
    ({ reaches, refusedWith }) => reaches && refusedWith === undefined,
  ).length;
  const seen = `${reached} of ${reach.pods.length} pods`;
  const missing = shutOut(reach).sort();
  const refused = reach.pods.filter(({ refusedWith }) => refusedWith !== undefined);
  if (refused.length > 0) {
    const pods = [...new Set([...missing, ...refused.map(({ pod }) => pod)])].sort();
    const refusals = refused.map(({ pod, refusedWith = 0 }) => `${podNameOf(pod)} with ${refusedWith}`);
    return {
      result: 'failed',
      seen,
      fault: `refuses ${refusals.sort().join(' and ')}, but admits other pods`,
      remedy: `Add ${pods.map(addressOf).join(', ')} to the addresses of its trunk`,
    };
  }
  if (missing.length === 0)
    return reached === 0 ? { result: 'untested', seen } : responsesCheck(reach, connected, seen);
  return {
    result: 'failed',
    seen,
    fault: `does not answer ${missing.map(podNameOf).join(', ')}`,
    remedy: `Allow ${missing.map(addressOf).join(', ')} in its firewall`,
  };
}

/**
 * Compares the status codes with which a server answers the pods. Some servers turn unknown senders away with other
 * codes than 401 and 403. Only a new call tells whether a difference matters.
 */
function responsesCheck({ pods }: LegReach, connected: readonly string[], seen: string): Check {
  const byStatus = [...groupBy(pods, ({ status = 0 }) => status)].filter(([status]) => status >= 200);
  const worse = byStatus
    .flatMap(([status, own]) => (status >= 300 ? own : []))
    .map(({ pod }) => podNameOf(pod));
  const doubted = worse.filter((pod) => !connected.includes(pod)).sort();
  const codes = byStatus.map(([status]) => status).sort();
  const shown = worse.length === 0 ? seen : `${seen} (${codes.join(', ')})`;
  if (byStatus.length <= 1 || doubted.length === 0) return { result: 'passed', seen: shown };
  const responses = byStatus.map(
    ([status, own]) =>
      `${own
        .map(({ pod }) => podNameOf(pod))
        .sort()
        .join(' and ')} with ${status}`,
  );
  return {
    result: 'untested',
    seen: shown,
    toComplete: `answers the OPTIONS of ${responses.sort().join(', and those of ')}. Place a new call to it through ${doubted.join(' and ')}`,
  };
}

/** Whether the lasting Contact of an endpoint would outlive a machine. */
export function contactCheck(contact: ContactReport | undefined): Check {
  if (!contact) return { result: 'untested', seen: 'none' };
  const fault = contactFault(contact);
  if (fault === undefined)
    return contact.state === 'reached'
      ? { result: 'passed', seen: 'leads to a pod' }
      : { result: 'untested', seen: 'not tested from inside' };
  return {
    result: 'failed',
    seen: contact.address,
    fault: `gets the contact ${contact.address}, which ${fault}`,
    remedy: 'Set "contact" to a floating address or a load balancer that leads to every living pod',
  };
}

/**
 * Whether a pod's REGISTER was accepted. `why` is the reason of a failure, '' for success, and undefined if no pod
 * registers at this side.
 */
export function registerCheck(why: string | undefined, pod: string, address: string): Check {
  if (why === undefined) return UNTESTED;
  if (why === '') return { result: 'passed', seen: 'accepted' };
  return {
    result: 'failed',
    seen: 'not accepted',
    fault: `has not accepted the REGISTER of ${podNameOf(pod)}: ${why}`,
    remedy: `Allow ${address} at its registrar, and let a new Contact replace the former one`,
  };
}

/**
 * Whether an endpoint has followed a re-home. A trunk's response that came through another pod counts only if the new
 * pod also reaches the trunk by itself.
 */
export function rehomeCheck(outcome: RehomeOutcome | undefined, reach: LegReach | undefined): Check {
  if (!outcome) return UNTESTED;
  const { pod, result, sentThrough, status } = outcome;
  if (result !== 'followed') return failureOf(outcome);
  const seen = status === 0 ? 'followed' : String(status);
  if (status >= 300) return { result: 'passed', seen: `${seen}, but needs none` };
  if (sentThrough === '') return { result: 'passed', seen };
  const helped = `${seen} through ${podNameOf(sentThrough)}`;
  if (reach?.phone ?? reach?.pods.some((each) => each.pod === pod && each.reaches))
    return { result: 'passed', seen: helped };
  return {
    result: 'failed',
    seen: helped,
    fault: `was reached only through ${podNameOf(sentThrough)}, which a crash would take away`,
    remedy: 'Have it accept connections and OPTIONS from all pods at its Contact',
  };
}

function failureOf(outcome: RehomeOutcome): Check {
  const seen = outcome.status === 0 ? 'no response' : String(outcome.status);
  return { result: 'failed', seen, fault: deedOf(outcome), remedy: remedyFor(outcome) };
}

/**
 * Whether an endpoint's audio has survived a re-home. The arguments say whether its packets arrived before the drill,
 * and whether they do now; undefined if the relay does not tell.
 */
export function audioCheck(before: boolean | undefined, now: boolean | undefined): Check {
  if (now === undefined) return UNTESTED;
  if (now) return { result: 'passed', seen: 'continues' };
  if (before !== true) return { result: 'untested', seen: 'none, as before' };
  return {
    result: 'failed',
    seen: 'has stopped',
    fault: 'stopped sending audio after the re-home',
    remedy: 'Try another rehoming.body or rehoming.method, and keep talking during the drill',
  };
}

/** Where an endpoint has sent its own requests since its last re-home. */
export function requestCheck(outcome: RehomeOutcome | undefined, field: 'byeTo' | 'requestTo'): Check {
  if (!outcome) return UNTESTED;
  const pod = outcome[field];
  const isLost =
    field === 'byeTo' && outcome.result === 'stale' && [outcome.pod, ''].includes(outcome.requestTo);
  if (pod === '' && !isLost) return UNTESTED;
  const seen = podNameOf(pod) || 'no pod';
  if (pod === outcome.pod)
    return { result: 'passed', seen: outcome.hasStableContact ? 'the shared Contact' : seen };
  return {
    result: 'failed',
    seen,
    fault: 'ignores the new Contact, so its requests would go to a dead pod',
    remedy: remedyFor({ ...outcome, result: 'stale' }),
  };
}
