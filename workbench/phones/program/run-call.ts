import { hostPort, type SocketAddress } from '../phone-address.ts';
import type { PhoneCall } from '../phone-call.ts';
import type { Phone } from '../phone.ts';
import { Talk, TALK_ENDS, type TalkCall, type TalkEnd } from '../talk.ts';
import { Voice } from '../voice.ts';
import { until } from '../../until.ts';
import { wallClockMs } from '../../wall-clock.ts';
import type { Callees } from './callees.ts';
import { endLedger } from './end-ledger.ts';
import type { AudioLedger, CallSummary, EndLedger } from './run-type.ts';

/** An ACK or a response counts as missing only when SIP gives up on it, after 64*T1 (RFC 3261 §13.3.1.4, §17.1.2.2). */
const MISSING_AFTER_MS = 33_000;
const ENDS_WITHIN_MS = 5000;

/** Options of a call. */
export interface RunCallOptions {
  caller: Phone;
  callees: Callees;
  name: string;
  talkEveryMs: number;
  checksCSeq: boolean;
  givesUp: boolean;
  audio: boolean;
}

/** One call of a run. After it has ended, only its summary is kept. */
export class RunCall {
  readonly #options: RunCallOptions;
  readonly #summary: CallSummary;
  #call: TalkCall | undefined;
  #talk: Talk | undefined;
  #voices: Partial<Record<TalkEnd, Voice>> = {};
  #ending: Promise<void> | undefined;

  constructor(options: RunCallOptions) {
    this.#options = options;
    this.#summary = {
      call: options.name,
      through: '',
      placedAtMs: wallClockMs(),
      answeredAtMs: 0,
      state: 'calling',
      hangUpFaults: [],
    };
  }

  /** Places the call and waits until it is answered or has failed. */
  async place(entrance: Promise<SocketAddress>): Promise<void> {
    const { caller: phone, name } = this.#options;
    try {
      const to = await entrance;
      this.#summary.through = hostPort(to);
      const caller = phone.place(to, name);
      const status = await caller.established;
      if (status === 200) await this.#answered(caller);
      else this.#failed(status, caller.ledger.errors.join('; '));
    } catch (error) {
      this.#failed(0, String(error));
    }
  }

  /** Whether the call has been answered and is not over. */
  get isUp(): boolean {
    return this.#summary.state === 'up';
  }

  /** host:port that each end sends its next request to; empty unless the call is up. */
  contacts(): string[] {
    const call = this.#call;
    if (call === undefined || this.#state() !== 'up') return [];
    return TALK_ENDS.map((end) => call[end].farContact);
  }

  /** The current state of the call and what its ends have seen. */
  summary(): CallSummary {
    if (this.#talk === undefined) return this.#summary;
    return { ...this.#summary, state: this.#state(), ends: this.#ends() };
  }

  /** Hangs up from one end, after all pending requests have been answered or timed out. Waits for an end that has begun already. */
  hangUp(by: TalkEnd): Promise<void> {
    this.#ending ??= this.#end(by);
    return this.#ending;
  }

  async #end(by: TalkEnd): Promise<void> {
    const call = this.#call;
    const talk = this.#talk;
    if (call === undefined || talk === undefined) return;
    await talk.stop(MISSING_AFTER_MS);
    const summary = this.#summary;
    const ends = this.#ends();
    this.#talk = undefined;
    summary.ends = ends;
    summary.hangUpFaults = await this.#bye(call, by);
    summary.state = 'ended';
    this.#forget(call);
  }

  async #answered(caller: PhoneCall): Promise<void> {
    const { audio, callees, checksCSeq, givesUp, name, talkEveryMs } = this.#options;
    this.#summary.answeredAtMs = wallClockMs();
    await until(() => callees.named(name)?.state === 'answered', MISSING_AFTER_MS, 'the ACK');
    const callee = callees.named(name);
    if (callee === undefined) throw new Error('the callee does not know the call');
    this.#call = { caller, callee };
    for (const end of TALK_ENDS) {
      this.#call[end].checksCSeq = checksCSeq;
      if (audio) this.#voices[end] = await Voice.start(this.#call[end]);
    }
    this.#talk = new Talk([this.#call], { everyMs: talkEveryMs, givesUp });
    this.#summary.state = 'up';
  }

  #failed(status: number, reason: string): void {
    this.#summary.state = 'failed';
    this.#summary.failure = { status, atMs: wallClockMs(), reason };
  }

  #state(): CallSummary['state'] {
    return TALK_ENDS.every((end) => this.#call?.[end].state === 'answered') ? 'up' : 'ended';
  }

  #ends(): Record<TalkEnd, EndLedger> {
    const call = this.#call;
    const talk = this.#talk;
    if (call === undefined || talk === undefined) throw new Error(`${this.#options.name} is not up`);
    const seenBy = (end: TalkEnd): EndLedger => {
      const voice = this.#voices[end];
      return { ...endLedger(talk, call, end), ...(voice !== undefined && { audio: audioLedger(voice) }) };
    };
    return { caller: seenBy('caller'), callee: seenBy('callee') };
  }

  async #bye(call: TalkCall, by: TalkEnd): Promise<string[]> {
    const [wanted, other] = by === 'caller' ? TALK_ENDS : TALK_ENDS.toReversed();
    const up = [wanted, other].filter((end) => end !== undefined && call[end].state === 'answered');
    const [first, second] = up;
    if (first === undefined) return [];
    const { status } = await call[first].bye();
    const answered = status === 200 ? [] : [`BYE of the ${first}: ${status}`];
    if (second === undefined) return [...answered, `only the ${first} was still up`];
    const ended = (): boolean => call[second].state === 'ended';
    await until(ended, ENDS_WITHIN_MS, 'the BYE').catch(() => undefined);
    return ended() ? answered : [...answered, `BYE of the ${first} did not reach the far end`];
  }

  #forget(call: TalkCall): void {
    this.#options.caller.forget(call.caller);
    this.#options.callees.forget(call.callee);
    this.#call = undefined;
    for (const voice of Object.values(this.#voices)) voice.stop();
  }
}

function audioLedger({ destination, heard, lost, spoken }: Voice): AudioLedger {
  return { sent: spoken, heard, lost, to: destination };
}
