import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat } from '../../../common/flat.ts';
import { groupBy } from '../../../common/group-by.ts';
import { formatHostPort } from '../../../common/host-port.ts';
import { SECOND_MS } from '../../../common/time-units.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import type { DialogRecord, Leg } from '../../../dialog/record/record.ts';
import type { Cdr } from '../../../schema/reports/cdr.ts';
import { faultOf, isRepeated, type Diagnosis } from '../../../schema/reports/diagnoses.ts';
import type { TargetTraffic } from '../../../schema/reports/pod-report.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { RunFacts } from '../../cluster/facts-message.ts';
import { CALLER, CallTally, type Figures, type RunStep, type TallyKey } from './call-tally.ts';
import type { PacketLosses } from './packet-losses.ts';
import { FEW, type Example } from './step-count.ts';
import { MAX_COUNTS, targetOf } from './step-counts.ts';

/** The diagnoses of calls that the callee could have answered. */
const MISSED: ReadonlySet<Diagnosis> = new Set(['busy', 'cancelled', 'no_answer']);

type Callee = Pick<Leg, 'listener' | 'server' | 'target'>;

/** An INVITE that has got no answer. */
export interface Unanswered {
  readonly diagnosis: Diagnosis;
  /** Whether the callee has refused it, or has not responded. */
  readonly hasFailed: boolean;
  /** Whether the call has ended with it. */
  readonly isLast: boolean;
  /** Undefined if the outcome proves nothing about the callee, because the caller is a stranger. */
  readonly example: Example | undefined;
}

/** How many of this pod's calls each peer answers, and how long they last. */
export class Traffic {
  readonly #runtime: Runtime;
  readonly #losses: Pick<PacketLosses, 'byPeer'>;
  /** A tally outlives a quiet night, so that the pod still knows what is usual. */
  readonly #tallies = new BoundedMap<string, CallTally>({ count: MAX_COUNTS });

  constructor(runtime: Runtime, losses: Pick<PacketLosses, 'byPeer'>) {
    this.#runtime = runtime;
    this.#losses = losses;
  }

  /** The recent calls to each target, and the loss of its packets. */
  get reports(): TargetTraffic[] {
    const called = this.#active().filter(({ key }) => key.part !== CALLER && targetOf(key.peer) !== '');
    const servers = groupBy(
      called.filter(({ key }) => key.part !== ''),
      ({ key }) => key.peer,
    );
    const losses = this.#losses.byPeer;
    const peers = new Set([...called.map(({ key }) => key.peer), ...losses.keys()]);
    return [...peers]
      .filter((peer) => targetOf(peer) !== '')
      .map((peer) => {
        const { lost = 0, sent = 0 } = losses.get(peer) ?? {};
        const report = this.#reportOf(this.#tallyOf(peer, ''), servers.get(peer) ?? []);
        return { ...report, ...(sent > 0 && { packets: sent, packetLoss: lost / sent }) };
      });
  }

  #reportOf(tally: CallTally, servers: readonly CallTally[]): TargetTraffic {
    const { clock, wallMs } = this.#runtime;
    const nowMs = wallMs();
    const { answered, attempts, lost } = tally.recent('attempts', nowMs);
    const { ended, talkMs } = tally.recent('ended', nowMs);
    return {
      target: targetOf(tally.key.peer),
      callsPerSecond: tally.rateOf('sent', nowMs),
      failuresPerSecond: tally.rateOf('failed', nowMs),
      attempts,
      ...(attempts > 0 && { asr: answered / attempts }),
      ended,
      ...(ended > 0 && { acdSeconds: talkMs / ended / SECOND_MS }),
      ...(answered > 0 && { answeredAt: new Date(tally.answeredMs + clock.offsetMs()).toISOString() }),
      lost,
      wentOnTo: [...tally.wentOnMs].filter(([, ms]) => nowMs - ms < FEW.ms).map(([target]) => target),
      servers: servers
        .filter((server) => server.recent('attempts', nowMs).attempts > 0)
        .map(({ faults, key }) => ({ name: key.part, faults })),
    };
  }

  /** The runs of failures at this pod. Each begins after the last pass at any pod, so it needs the runs of the `others`. */
  runs(others: readonly RunFacts[]): RunFacts[] {
    const nowMs = this.#runtime.wallMs();
    const known = groupBy(others, runNameOf);
    return this.#active().flatMap((tally) => {
      const steps: RunStep[] = tally.key.part === CALLER ? ['lasting'] : ['answer', 'lasting'];
      return steps.map((step) => {
        const alike = known.get(runNameOf({ ...tally.key, step })) ?? [];
        return tally.runAt(step, nowMs, Math.min(...alike.map(({ quietMs }) => quietMs)));
      });
    });
  }

  exampleOf(run: RunFacts): Example | undefined {
    return this.#tallies.get(nameOf(run))?.examples[run.step as RunStep];
  }

  /** A call goes to an address of this target. One that goes to a phone has no target, and counts only with its outcome. */
  sent(target: string, isOfKnownCaller: boolean): void {
    if (target === '') return;
    const figures = this.#ofTarget(target).at(this.#runtime.wallMs());
    figures.sent++;
    if (isOfKnownCaller) figures.offered++;
  }

  /** The pod has refused a call that it may have counted as sent, so no answer of this target is due. */
  withdrawn(target: string): void {
    if (target !== '') this.#ofTarget(target).at(this.#runtime.wallMs()).closed++;
  }

  /** A call goes on to the next target of its route, because this one has failed it or is down. */
  wentOn(target: string, next: string): void {
    const [tally, nowMs] = [this.#ofTarget(target), this.#runtime.wallMs()];
    tally.at(nowMs);
    tally.wentOnMs.set(next, nowMs);
  }

  unanswered(callee: Callee, invite: Unanswered): void {
    const { diagnosis, hasFailed } = invite;
    const isAttempt = !isRepeated(diagnosis) && diagnosis !== 'interrupted';
    if (isAttempt && callee.target !== '') this.#runtime.metrics.countUnanswered(callee.target);
    for (const tally of this.#ofCallee(callee)) {
      const figures = tally.at(this.#runtime.wallMs());
      figures.closed++;
      if (hasFailed) figures.failed++;
      if (isAttempt) countAttempt(tally, figures, invite);
    }
  }

  answered({ answeredMs, legs: [caller, callee] }: DialogRecord): void {
    this.#ofCaller(caller).at(answeredMs).answered++;
    for (const tally of this.#ofCallee(callee)) {
      const figures = tally.at(answeredMs);
      figures.attempts++;
      figures.answered++;
      tally.answeredMs = Math.max(tally.answeredMs, answeredMs);
      tally.faults = 0;
    }
    if (callee.target !== '') this.#runtime.metrics.countAnswer(callee.target);
  }

  /** An answered call has ended. */
  ended({ legs: [, { target }] }: DialogRecord, { durationMs }: Cdr): void {
    if (target === '') return;
    const figures = this.#ofTarget(target).at(this.#runtime.wallMs());
    figures.ended++;
    figures.talkMs += durationMs;
    this.#runtime.metrics.countTargetEnd(target);
    this.#runtime.metrics.countTalk(target, Math.max(0, durationMs) / SECOND_MS);
  }

  /** A call that this pod has counted as answered has ended within `SHORT_CALL_MS`. `example` is undefined for a stranger's call. */
  endedSoon({ answeredMs, legs }: DialogRecord, { endedBy }: Cdr, example: Example | undefined): void {
    for (const tally of [this.#ofCaller(legs[0]), ...this.#ofCallee(legs[1])]) {
      const figures = tally.at(answeredMs);
      figures.short++;
      if (!example || endedBy !== (tally.key.part === CALLER ? 'caller' : 'callee')) continue;
      figures.cut++;
      tally.examples.lasting = example;
    }
  }

  #active(): CallTally[] {
    const nowMs = this.#runtime.wallMs();
    return [...this.#tallies].map(([, tally]) => tally).filter((tally) => tally.expire(nowMs));
  }

  #ofTarget(target: string): CallTally {
    return this.#tallyOf(peerOf({ listener: '', target }), '');
  }

  #ofCaller(caller: Leg): CallTally {
    return this.#tallyOf(peerOf(caller), CALLER);
  }

  #ofCallee(callee: Callee): CallTally[] {
    const peer = peerOf(callee);
    const { server } = callee;
    const whole = this.#tallyOf(peer, '');
    return server ? [whole, this.#tallyOf(peer, formatHostPort(server.address, server.port))] : [whole];
  }

  #tallyOf(peer: string, part: string): CallTally {
    const name = nameOf({ peer, part });
    const known = this.#tallies.get(name);
    if (known) return known;
    const tally = new CallTally({ peer: flat(peer), part: flat(part) });
    this.#tallies.set(flat(name), tally);
    return tally;
  }
}

function countAttempt(tally: CallTally, figures: Figures, { diagnosis, example, isLast }: Unanswered): void {
  figures.attempts++;
  if (!example) return;
  const isFault = faultOf(diagnosis)?.namedAt === 'most';
  if (diagnosis !== 'cancelled') tally.faults = isFault ? tally.faults + 1 : 0;
  if (isFault && isLast) figures.lost++;
  if (!MISSED.has(diagnosis)) return;
  figures.missed++;
  if (diagnosis === 'busy') figures.busy++;
  tally.examples.answer = example;
}

function nameOf({ part, peer }: TallyKey): string {
  return `${peer} ${part}`;
}

/** What the runs of different pods have in common if they are one run. */
export function runNameOf(run: Pick<RunFacts, 'part' | 'peer' | 'step'>): string {
  return `${run.step} ${nameOf(run)}`;
}
