import { MINUTE_MS } from '../../../common/time-units.ts';
import type { Descriptors } from '../../../runtime/descriptors.ts';
import type { LineOutput } from '../../../runtime/line-output.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Transports } from '../../transport/transports.ts';
import type { Finding, ProblemSource } from './problem-list.ts';

export interface DescriptorParts {
  readonly descriptors: Descriptors;
  readonly monotonicMs: () => number;
  readonly transports: Pick<Transports, 'descriptorRefusals'>;
}

/** A pod that has no descriptor left, or has turned a connection away within the last minute to keep some free. */
export function descriptorProblems(
  pod: string,
  { descriptors, monotonicMs, transports }: DescriptorParts,
): ProblemSource {
  const subject = podNameOf(pod);
  let refusals = { count: 0, lastMs: -Infinity };
  return () => {
    descriptors.read();
    const count = transports.descriptorRefusals;
    if (count > refusals.count) refusals = { count, lastMs: monotonicMs() };
    const { forConnections, isUsedUp, limit } = descriptors;
    if (!isUsedUp && monotonicMs() - refusals.lastMs >= MINUTE_MS) return [];
    const what = isUsedUp
      ? `${subject} has no file descriptor left`
      : `${subject} has turned connections away, because its ${limit} file descriptors allow only ${forConnections}`;
    return [{ kind: 'TooFewDescriptors', subject, what }];
  };
}

/** The problem of a pod whose standard output takes no log lines and CDRs. Its log cannot report that. */
export function outputProblems(
  pod: string,
  { lost, trouble }: Pick<LineOutput, 'lost' | 'trouble'>,
  { hasReceiver }: { readonly hasReceiver: boolean },
): Finding[] {
  if (trouble === '') return [];
  const subject = podNameOf(pod);
  const what = `the standard output of ${subject} takes no log lines and CDRs: ${trouble}`;
  const severity = lost.cdr > 0 && !hasReceiver ? 'critical' : 'warning';
  return [{ kind: 'OutputFailing', subject, what, severity }];
}
