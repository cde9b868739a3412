import { groupBy } from '../../common/group-by.ts';
import { sumOf } from '../../common/sum.ts';
import type { PodDetails, TargetTraffic } from '../../schema/reports/pod-report.ts';
import { durationText } from '../output/list-text.ts';

/** The recent calls to a target as texts; each is '' without calls to compute it from. */
export interface TrafficFigures {
  /** New calls per second in the last minute, such as "2.5". */
  readonly rate: string;
  /** The answer-seizure ratio, such as "62 %". */
  readonly asr: string;
  /** The average call duration, such as "2m05s". */
  readonly acd: string;
  /** The loss of its RTP packets on their way to the media relays, such as "0.4 %". */
  readonly loss: string;
}

/** What each pod reports about the calls to a target, by the name of the target. */
export function trafficByTarget(pods: readonly Pick<PodDetails, 'traffic'>[]): Map<string, TargetTraffic[]> {
  return groupBy(
    pods.flatMap(({ traffic }) => traffic),
    ({ target }) => target,
  );
}

/** Adds up the reports about one target. The ratio and the duration of each pod weigh as much as its calls. */
export function figuresOf(reports: readonly TargetTraffic[]): TrafficFigures {
  // There can be more failures than INVITEs, since a call also fails if its target has no address to try.
  const rate = Math.max(
    sumOf(reports, ({ callsPerSecond }) => callsPerSecond),
    sumOf(reports, ({ failuresPerSecond }) => failuresPerSecond),
  );
  const asr = meanOf(reports, 'asr', 'attempts');
  const acd = meanOf(reports, 'acdSeconds', 'ended');
  const loss = meanOf(reports, 'packetLoss', 'packets');
  return {
    rate: rate === 0 ? '' : rate.toFixed(rate < 1 ? 2 : 1),
    asr: asr === undefined ? '' : `${(100 * asr).toFixed(asr > 0 && asr < 0.01 ? 1 : 0)} %`,
    acd: acd === undefined ? '' : acdText(acd),
    loss: loss === undefined ? '' : `${(100 * loss).toFixed(loss < 0.1 ? 1 : 0)} %`,
  };
}

/** The figures in one phrase, such as "2.5 calls/s, ASR 62 %, ACD 2m05s". */
export function trafficText({ acd, asr, loss, rate }: TrafficFigures): string {
  return [rate && `${rate} calls/s`, asr && `ASR ${asr}`, acd && `ACD ${acd}`, loss && `loss ${loss}`]
    .filter(Boolean)
    .join(', ');
}

function acdText(seconds: number): string {
  return seconds < 10 ? `${seconds.toFixed(1)}s` : durationText(Math.round(seconds));
}

function meanOf(
  reports: readonly TargetTraffic[],
  value: 'acdSeconds' | 'asr' | 'packetLoss',
  weight: 'attempts' | 'ended' | 'packets',
): number | undefined {
  const total = sumOf(reports, (report) => report[weight] ?? 0);
  return total === 0
    ? undefined
    : sumOf(reports, (report) => (report[value] ?? 0) * (report[weight] ?? 0)) / total;
}
