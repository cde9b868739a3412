import { sortedBy } from '../../common/order.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { DialogReport, PodDetails } from '../../schema/reports/pod-report.ts';
import type { ReachReport, RehomeOutcome } from '../../schema/reports/rehome-outcome.ts';
import type { ConsoleContext } from '../console-context.ts';
import { OrderError } from '../give-order.ts';
import { audioCheck, reachCheck, rehomeCheck, requestCheck, shutOut } from './checks.ts';
import { headingText, stepText, type Check, type DrillReport, type Side, type Step } from './drill-report.ts';
import { POLL_MS, type DrilledCall } from './drilled-call.ts';

/** How long the tester has to hold and hang up, in ms. */
const TESTER_MS = 180_000;

export interface DrillParts {
  readonly call: DrilledCall;
  readonly context: ConsoleContext;
  /** The call before the drill. */
  readonly dialog: DialogReport;
  readonly pods: readonly PodDetails[];
  readonly reach: ReachReport;
  /** Shows the progress. */
  readonly show: (text: string) => void;
}

/** Moves one call through all pods, and judges how its endpoints follow. */
export class Drill {
  readonly #parts: DrillParts;
  readonly #sides: readonly [Side, Side];
  readonly #report: DrillReport;

  constructor(parts: DrillParts) {
    const { dialog, reach } = parts;
    const sideOf = (leg: 0 | 1): Side => {
      const { address, party, side, transport } = dialog.legs[leg];
      return { side, peer: reach.legs[leg]?.peer ?? '', party, address, transport };
    };
    this.#parts = parts;
    this.#sides = [sideOf(0), sideOf(1)];
    this.#report = {
      passed: false,
      callId: dialog.legs[0].callId,
      sides: this.#sides,
      steps: [],
      failures: [],
      untested: [],
      leftAt: '',
    };
  }

  async run(): Promise<DrillReport> {
    const { call, show } = this.#parts;
    const report = this.#report;
    show(headingText(report));
    await this.#runSteps().catch((error: unknown) => {
      if (!(error instanceof OrderError)) throw error;
      report.failures.push(`the drill could not go on: ${error.message}.`);
    });
    this.#noteUntested();
    report.leftAt = podNameOf((await call.find())?.owner ?? '');
    report.passed = report.failures.length === 0;
    return report;
  }

  async #runSteps(): Promise<void> {
    const { call, context, reach } = this.#parts;
    this.#add('reach', call.pod, (leg) =>
      reachCheck(
        reach.legs[leg] ?? { peer: '', pods: [] },
        this.#sides[leg],
        this.#addressOf.bind(this, leg),
      ),
    );
    const route = this.#route();
    if (route.length === 0 && this.#report.failures.length === 0)
      throw new OrderError('no other pod can take the call');
    const audio = await call.listen();
    for (const pod of route) if (!(await this.#visit(pod, audio))) return;
    if (context.confirm && route.length > 0) await this.#askTester();
  }

  /** The pods to which the call goes. It must not end at its first pod, where an endpoint that ignores the new Contact would pass. */
  #route(): string[] {
    const { call, pods, reach } = this.#parts;
    const route: string[] = [];
    for (const status of pods.filter(({ pod, role }) => role === 'proxy' && pod !== call.pod)) {
      const why = this.#whyLeftOut(status);
      if (why === '') route.push(status.pod);
      else this.#report.untested.push(`a move to ${podNameOf(status.pod)}, since ${why}.`);
    }
    const ordered = sortedBy(route, (pod) => [pod !== reach.firstPod]);
    return ordered.at(-1) === reach.firstPod ? [...ordered, call.pod] : ordered;
  }

  #whyLeftOut({ pod, ready, reason, shards, site }: PodDetails): string {
    const { dialog, reach } = this.#parts;
    if (!ready) return `that pod is not ready (${reason})`;
    if (!shards.some(({ acting }) => acting)) return 'that pod has no shard';
    if (dialog.boundTo?.some((each) => each !== site))
      return 'its site cannot reach a private address of the call';
    return reach.legs.flatMap(shutOut).includes(pod) ? 'it would cut the call off' : '';
  }

  /** Resolves to whether the drill can go on. If an endpoint stays behind, the call returns to it. */
  async #visit(pod: string, audioBefore: readonly boolean[]): Promise<boolean> {
    const { call, reach } = this.#parts;
    const from = call.pod;
    const known = new Set((await call.outcomesAt(pod)).map(attemptOf));
    const problem = await call.moveTo(pod);
    const outcomes = (await call.outcomesAt(pod)).filter((outcome) => !known.has(attemptOf(outcome)));
    const hasFollowed = outcomes.every(({ result }) => result === 'followed');
    if (hasFollowed && outcomes.length < 2)
      throw new OrderError(problem || `${podNameOf(pod)} has no result for both sides`);
    this.#add('rehome', pod, (leg) => rehomeCheck(ofLeg(outcomes, leg), reach.legs[leg]));
    if (!hasFollowed) {
      if (await call.find()) await call.moveTo(from);
      return false;
    }
    const audio = await call.listen();
    if (audio.length > 0) this.#add('audio', pod, (leg) => audioCheck(audioBefore[leg], audio[leg]));
    return true;
  }

  async #askTester(): Promise<void> {
    const { call, context } = this.#parts;
    context.stderr.write(
      'Now press hold and resume at each end that can. Then hang up at the end that you want to test. Ctrl-C skips this.\n',
    );
    let shown = ',';
    for (let waitedMs = 0; waitedMs < TESTER_MS && !context.interrupted.aborted; waitedMs += POLL_MS) {
      await context.pause(POLL_MS);
      const isUp = await call.find();
      const outcomes = await call.outcomesAt(call.pod);
      const seen = [ofLeg(outcomes, 0)?.requestTo, ofLeg(outcomes, 1)?.requestTo].join();
      if (seen !== shown)
        this.#add('request', call.pod, (leg) => requestCheck(ofLeg(outcomes, leg), 'requestTo'));
      shown = seen;
      if (isUp) continue;
      this.#add('bye', call.pod, (leg) => requestCheck(ofLeg(outcomes, leg), 'byeTo'));
      return;
    }
  }

  #add(name: Step['step'], pod: string, checkOf: (leg: 0 | 1) => Check): void {
    const { failures, steps } = this.#report;
    const step: Step = { step: name, pod: podNameOf(pod), caller: checkOf(0), callee: checkOf(1) };
    steps.push(step);
    this.#parts.show(stepText(step));
    for (const { address, peer, side } of this.#sides) {
      const { fault = '', remedy = '', result } = step[side];
      const text = `the ${side} (${peer}, ${address}) ${fault}. ${remedy}.`;
      if (result === 'failed' && !failures.includes(text)) failures.push(text);
    }
  }

  #noteUntested(): void {
    const { context, dialog } = this.#parts;
    const { steps, untested } = this.#report;
    const why = context.confirm ? '' : ', which needs a terminal';
    const texts: [Step['step'], (sides: string) => string][] = [
      [
        'audio',
        (sides) => `the audio of ${sides}${dialog.relay === '' ? ', since no relay carries it' : ''}.`,
      ],
      ['request', (sides) => `where a hold of ${sides} goes${why}.`],
      ['bye', (sides) => `where a BYE of ${sides} goes${why}.`],
    ];
    for (const [name, textOf] of texts) {
      const open = this.#sides.filter(({ side }) =>
        steps.every((each) => each.step !== name || each[side].result === 'untested'),
      );
      if (open[0]) untested.push(textOf(open.length > 1 ? 'either side' : `the ${open[0].side}`));
    }
  }

  /** The address of a pod towards the endpoint of a leg. */
  #addressOf(leg: 0 | 1, pod: string): string {
    const { dialog, pods } = this.#parts;
    const own = pods
      .find((each) => each.pod === pod)
      ?.advertised?.find(({ listener }) => listener === dialog.legs[leg].listener);
    return own?.ip ?? own?.address ?? `the address of ${podNameOf(pod)}`;
  }
}

function attemptOf({ attempt, leg }: RehomeOutcome): string {
  return `${attempt} ${leg}`;
}

function ofLeg(outcomes: readonly RehomeOutcome[], leg: 0 | 1): RehomeOutcome | undefined {
  return outcomes.findLast((outcome) => outcome.leg === leg);
}
