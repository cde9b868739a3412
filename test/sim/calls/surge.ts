import { streamOf } from '../random.ts';
import { CallWorld, type Layout } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { pick } from './endpoints/pick.ts';
import { PBX } from './sip-network.ts';

const MESSAGE_MS = 6;
const IN_TIME_MS = 2_000;
const TALKERS = 6;
const NO_LIMIT = 100_000;

/** What has become of the calls of one step. */
export interface SurgeStep {
  offered: number;
  inTime: number;
  /** How long each INFO of an established call took; Infinity if it has failed. */
  readonly infosMs: number[];
}

/** Three slow pods with some established calls, which are offered short calls at any rate. */
export class Surge {
  readonly run: CallWorld;
  readonly talkers: CallEnds[] = [];
  /** What each further caller dials. */
  number: string | undefined;
  readonly #random: () => number;

  constructor(seed: number, transport: 'UDP' | 'TCP', changes = {}, layout: Layout = {}) {
    const settings = {
      bans: { requestsPerSecond: NO_LIMIT },
      limits: { callsPerSource: NO_LIMIT, callsPerSecondPerSource: NO_LIMIT },
      routes: [{ from: 'public', to: 'pbx', via: 'trunk' }],
      targets: [{ name: 'pbx', addresses: [`${PBX};transport=${transport.toLowerCase()}`] }],
      ...changes,
    };
    const habits = { ...PLAIN_HABITS, usesTcp: transport === 'TCP' };
    this.run = new CallWorld(seed, 3, settings, { habits, transports: ['UDP', 'TCP'], ...layout });
    this.#random = streamOf(seed, 'surge');
  }

  async start(): Promise<void> {
    const { run } = this;
    await run.run(4_000);
    for (let index = 0; index < TALKERS; index++) this.talkers.push(run.call(run.pods[index % 3]));
    await run.run(1_000);
    for (const pod of run.pods) run.proxy(pod).loop.messageMs = MESSAGE_MS;
  }

  /** Places calls at random times and pods. The result is complete two seconds later. */
  async offer(
    perSecond: number,
    seconds: number,
    pods: readonly string[] = this.run.pods,
  ): Promise<SurgeStep> {
    const { network } = this.run.world;
    const step: SurgeStep = { offered: Math.round(perSecond * seconds), inTime: 0, infosMs: [] };
    for (let count = 0; count < step.offered; count++)
      network.after(1_000 * seconds * this.#random(), () => this.#call(pick(pods, this.#random()), step));
    for (let count = 1; count <= 2 * seconds; count++)
      network.after(500 * count, () => this.#pressKey(this.talkers[count % TALKERS], step));
    await this.run.run(1_000 * seconds);
    return step;
  }

  #call(pod: string, step: SurgeStep): void {
    const { network } = this.run.world;
    const call = this.run.call(pod, { number: this.number, provisional: [] });
    const hangUp = (tries: number): void => {
      if (call.caller) call.caller.hangUp();
      else if (tries > 0) network.after(IN_TIME_MS, () => hangUp(tries - 1));
    };
    network.after(IN_TIME_MS, () => {
      if (call.caller) step.inTime++;
      hangUp(16);
    });
  }

  #pressKey({ caller }: CallEnds, { infosMs }: SurgeStep): void {
    const { world } = this.run;
    const sentMs = world.nowMs;
    const index = infosMs.push(Infinity) - 1;
    caller.send('INFO', [], () => {
      if (!caller.isOver) infosMs[index] = world.nowMs - sentMs;
    });
  }
}
