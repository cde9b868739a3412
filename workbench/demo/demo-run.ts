import { DemoCalls, isAt, useCall } from './demo-calls.ts';
import { DeadPods } from './dead-pods.ts';
import { slowdown } from './demo-failure.ts';
import type { DemoScreen, Tone } from './demo-screen.ts';
import { stepTable } from './demo-table.ts';
import type { SocketAddress } from '../phones/phone-address.ts';
import type { PhoneCall } from '../phones/phone-call.ts';
import { Talk, TALK_ENDS, type TalkCall } from '../phones/talk.ts';
import { TalkLedger } from '../phones/talk-ledger.ts';
import { pause, until } from '../until.ts';
import { wallClockMs } from '../wall-clock.ts';

const CALLS_PER_SECOND = 150;
/** Interval of each end, so that every call carries one request per second. */
const TALK_EVERY_MS = 2000;
const MOVES_WITHIN_MS = 30_000;
/** Time for the responses to the last requests of a step. */
const ANSWERED_WITHIN_MS = 1000;
const CHECKS_AT_ONCE = 20;
const FAULTS_SHOWN = 10;

/** What makes calls leave a pod, with wall-clock times in ms. */
export interface Departure {
  from: DemoPod;
  sinceMs: number;
  /** When the pod was dead; undefined if it is not killed. */
  deadAtMs?: number;
}

/** A pod as the demo sees it. */
export interface DemoPod {
  name: string;
  /** Its public SIP listener. */
  at: SocketAddress;
}

/** The calls of a demo, and the report on what happens to them. */
export class DemoRun {
  readonly #screen: DemoScreen;
  readonly #phones: DemoCalls;
  readonly #dead = new DeadPods();
  readonly #faults: string[] = [];
  #talk = new Talk([]);
  #ledger = new TalkLedger(this.#talk);

  private constructor(screen: DemoScreen, phones: DemoCalls) {
    this.#screen = screen;
    this.#phones = phones;
  }

  /** Opens the phones on 127.0.N.x, N being `network`. */
  static async open(screen: DemoScreen, network: number): Promise<DemoRun> {
    return new DemoRun(screen, await DemoCalls.open({ network }));
  }

  /** host:port of the callees. */
  get target(): string {
    return this.#phones.target;
  }

  /** Places calls through the pods in turn, and starts to send requests in them. */
  async place(count: number, pods: readonly DemoPod[], talkEveryMs = TALK_EVERY_MS): Promise<void> {
    const through = pods.map(({ at }) => at);
    const calls = await this.#phones.place(count, { through, perSecond: CALLS_PER_SECOND });
    this.#talk = new Talk(calls, { everyMs: talkEveryMs });
    this.#ledger = new TalkLedger(this.#talk, this.#dead.excuse);
    const shares = pods.map((pod) => `${this.callsAt([pod]).length} on ${pod.name}`);
    this.event(`${count} calls are up: ${shares.join(', ')}`, 'good');
    this.event('each call has two legs: from the caller to its pod, and from that pod to the callee', 'dim');
    this.event(
      `from now on, each end of every call sends an INFO request every ${talkEveryMs / 1000} s`,
      'dim',
    );
  }

  /** Calls whose two ends send to one of these pods. */
  callsAt(pods: readonly DemoPod[]): TalkCall[] {
    const addresses = new Set(pods.map(({ at }) => at.address));
    return this.#talk.calls.filter((call) => isAt(call, addresses));
  }

  /** The pod with the most calls. */
  busiest(pods: readonly DemoPod[]): DemoPod {
    const [most] = pods.toSorted((one, other) => this.callsAt([other]).length - this.callsAt([one]).length);
    if (most === undefined) throw new Error('there are no pods');
    return most;
  }

  /** Notes that a pod with these calls is killed now: requests on the way to it cannot be answered. */
  noteKill(calls: readonly TalkCall[]): void {
    this.#dead.note(wallClockMs(), calls);
  }

  /** Waits until both ends of each call send to another pod, or to the successor of a killed one at the same address. */
  async waitForMove(calls: readonly TalkCall[], departure: Departure): Promise<void> {
    const { sinceMs } = departure;
    const legs = 2 * calls.length;
    const moved = (): number[] =>
      calls.flatMap((call) => TALK_ENDS.flatMap((end) => this.#movedAt(call[end], departure) ?? []));
    const isDone = (): boolean => {
      const done = moved().length;
      const percent = Math.floor((100 * done) / Math.max(1, legs));
      this.#screen.progress(wallClockMs(), percent, `${done} of ${legs} legs`);
      return done >= legs;
    };
    await until(isDone, MOVES_WITHIN_MS, 'all calls to move').catch((error: unknown) => {
      const stuck = calls.flatMap((call) =>
        TALK_ENDS.filter((end) => this.#movedAt(call[end], departure) === undefined).map(
          (end) => `${call.caller.name}, ${end}: no re-INVITE from another pod`,
        ),
      );
      this.#show(stuck);
      throw error;
    });
    const seconds = moved().map((atMs) => (atMs - sinceMs) / 1000);
    this.event(
      `all ${calls.length} calls have moved: the first leg after ${Math.min(...seconds).toFixed(2)} s, ` +
        `the last one after ${Math.max(...seconds).toFixed(2)} s`,
      'good',
    );
  }

  /** Prints what happened since `sinceMs`, separately for these calls and for all others. */
  async report(label: string, calls: readonly TalkCall[], sinceMs: number): Promise<void> {
    const span = { sinceMs: this.#dead.affectedSince(sinceMs), untilMs: wallClockMs() };
    await pause(ANSWERED_WITHIN_MS * slowdown());
    const others = this.#talk.calls.filter((call) => !calls.includes(call));
    const groups = [
      { label, calls },
      { label: 'all others', calls: others },
    ];
    const { rows, faults } = stepTable(this.#ledger, groups, span);
    this.#screen.text('');
    this.#screen.table(rows);
    this.#faults.push(...faults);
    this.#show(faults);
  }

  /** Uses every call from both ends and prints the result; resolves to the exit code. */
  async check(): Promise<number> {
    const isAnswered = await this.#talk.stop(ANSWERED_WITHIN_MS);
    this.chapter('Check every call');
    this.event('one end puts the call on hold, the other one hangs up', 'dim');
    const { calls } = this.#talk;
    const total = this.#ledger.sum(calls);
    const faults = this.#ledger.faults();
    for (let first = 0; first < calls.length; first += CHECKS_AT_ONCE) {
      const some = calls.slice(first, first + CHECKS_AT_ONCE);
      faults.push(...(await Promise.all(some.map((call, index) => useCall(call, index % 2 === 0)))).flat());
    }
    this.#show(faults);
    const isGood = (isAnswered || total.excused > 0) && faults.length + this.#faults.length === 0;
    this.#screen.text('');
    this.#screen.text(
      `${total.alive} of ${total.calls} calls are up and work. Of ${total.sent} requests, ${total.answered} were answered, ` +
        `${total.excused} went to a dead pod and ${total.lost - total.excused} were lost.`,
      isGood ? 'good' : 'bad',
    );
    return isGood ? 0 : 1;
  }

  /** Starts a new part of the demo, whose times count from now. */
  chapter(title: string): void {
    this.#screen.text('');
    this.#screen.restartClock(wallClockMs());
    this.#screen.text(title);
  }

  event(text: string, tone: Tone = 'plain'): void {
    this.#screen.event(wallClockMs(), text, tone);
  }

  async close(): Promise<void> {
    await this.#phones.close();
  }

  /**
   * When an end got its first re-INVITE from another pod. A killed pod that is back before that carries its calls on without
   * one: then, when it answered the first request of the end.
   */
  #movedAt(end: PhoneCall, { from, sinceMs, deadAtMs = Infinity }: Departure): number | undefined {
    const reinvite = end.ledger
      .reinvites()
      .find(({ atMs, contact }) => atMs >= sinceMs && !contact.startsWith(`${from.at.address}:`));
    const answered = this.#talk
      .requests(end)
      .find(({ sent, status }) => sent.atMs >= deadAtMs && status >= 200 && status < 300);
    return reinvite?.atMs ?? answered?.doneAtMs;
  }

  #show(faults: readonly string[]): void {
    for (const fault of faults.slice(0, FAULTS_SHOWN)) this.#screen.text(`  ${fault}`, 'bad');
    if (faults.length > FAULTS_SHOWN) this.#screen.text(`  and ${faults.length - FAULTS_SHOWN} more`, 'bad');
  }
}
