import type { Phone } from '../phone.ts';
import { TimerSet } from '../../timer-set.ts';
import { pause, until } from '../../until.ts';
import { wallClockMs } from '../../wall-clock.ts';
import type { Callees } from './callees.ts';
import type { Callers } from './callers.ts';
import { ProxyAddresses } from './proxy-addresses.ts';
import { RunCall } from './run-call.ts';
import type { CallSummary, RunContacts, RunLedger, RunRequest } from './run-type.ts';

/** Limits the rate of BYEs when a large run ends. */
const HANG_UPS_PER_SECOND = 100;
/** 64*T1 and a reserve; an INVITE that has only a provisional response by then stays `calling`. */
const FINAL_WITHIN_MS = 35_000;

/** A run of calls, whose callers have their own sockets. */
export class Run {
  readonly request: RunRequest;
  readonly #callers: readonly Phone[];
  readonly #callees: Callees;
  readonly #addresses: ProxyAddresses;
  readonly #calls: RunCall[] = [];
  /** Calls that are being placed. */
  readonly #ringing = new Set<Promise<void>>();
  readonly #startedAtMs = wallClockMs();
  readonly #timers = new TimerSet();
  #placing = true;

  private constructor(request: RunRequest, callers: readonly Phone[], callees: Callees) {
    this.request = request;
    this.#callers = callers;
    this.#callees = callees;
    this.#addresses = new ProxyAddresses(request.through);
  }

  /** Opens the sockets of the callers. */
  static async open(request: RunRequest, callers: Callers, callees: Callees): Promise<Run> {
    return new Run(request, await callers.open(request.transport, request.sockets), callees);
  }

  /** Starts to place calls. */
  begin(): void {
    this.#placeNext();
  }

  /** Places no more calls; existing ones stay up. */
  stop(): void {
    this.#placing = false;
  }

  /** Stops the run and hangs up all calls, half of them from the caller; resolves to the ledger. */
  async hangUp(): Promise<RunLedger> {
    this.stop();
    await until(() => this.#ringing.size === 0, FINAL_WITHIN_MS, 'final responses').catch(() => undefined);
    const up = this.#calls.filter((call) => call.isUp);
    const ends = up.map(async (call, index) => {
      await pause((index / HANG_UPS_PER_SECOND) * 1000);
      await call.hangUp(index % 2 === 0 ? 'caller' : 'callee');
    });
    await Promise.all(ends);
    return this.ledger();
  }

  /** What has happened so far. */
  ledger(): RunLedger {
    const calls = this.#calls.map((call) => call.summary());
    const count = (state: CallSummary['state']): number =>
      calls.filter((call) => call.state === state).length;
    return {
      run: this.request.name,
      startedAtMs: this.#startedAtMs,
      nowMs: wallClockMs(),
      placing: this.#placing,
      placed: calls.length,
      answered: calls.filter(({ answeredAtMs }) => answeredAtMs > 0).length,
      up: count('up'),
      ended: count('ended'),
      failed: count('failed'),
      calls,
      strays: this.#callers.flatMap(({ strays }) => strays),
    };
  }

  /** Where the calls of the run are. */
  contacts(): RunContacts {
    const ofCalls = this.#calls.map((call) => call.contacts());
    const contacts: Record<string, number> = {};
    for (const contact of ofCalls.flat()) contacts[contact] = (contacts[contact] ?? 0) + 1;
    const up = ofCalls.filter((ends) => ends.length > 0).length;
    return { run: this.request.name, nowMs: wallClockMs(), up, contacts };
  }

  /** Hangs up all calls and closes the callers. */
  async end(): Promise<void> {
    await this.hangUp();
    this.#timers.clear();
    await Promise.all(this.#callers.map((phone) => phone.close()));
  }

  #placeNext(): void {
    const { audio, checksCSeq, givesUp, name, count, perSecond, talkEveryMs } = this.request;
    const index = this.#calls.length;
    if (count > 0 && index >= count) this.#placing = false;
    const caller = this.#callers[index % this.#callers.length];
    if (!this.#placing || caller === undefined) return;
    const call = new RunCall({
      audio,
      caller,
      checksCSeq,
      givesUp,
      talkEveryMs,
      callees: this.#callees,
      name: `${name}-${index + 1}`,
    });
    this.#calls.push(call);
    const carried = this.#carry(call).finally(() => this.#ringing.delete(carried));
    this.#ringing.add(carried);
    const dueMs = this.#startedAtMs + (this.#calls.length / perSecond) * 1000;
    this.#timers.after(Math.max(0, dueMs - wallClockMs()), () => {
      this.#placeNext();
    });
  }

  async #carry(call: RunCall): Promise<void> {
    await call.place(this.#addresses.next());
    const { holdMs } = this.request;
    if (holdMs === 0 || !call.isUp) return;
    this.#timers.after(holdMs, () => {
      void call.hangUp('caller');
    });
  }
}
