import type { LedgerEntry } from './call-ledger.ts';
import type { PhoneCall } from './phone-call.ts';
import { TimerSet } from '../timer-set.ts';
import { until } from '../until.ts';
import { wallClockMs } from '../wall-clock.ts';

/** Both ends of a call. */
export interface TalkCall {
  caller: PhoneCall;
  callee: PhoneCall;
}

/** One end of a call. */
export type TalkEnd = 'caller' | 'callee';

export const TALK_ENDS: readonly TalkEnd[] = ['caller', 'callee'];

/** A request that one end sent in the call. */
export interface TalkRequest {
  /** Its ledger entry. */
  sent: LedgerEntry;
  /** Final status; 408 when there was none within 64*T1, 0 while there is none yet. */
  status: number;
  /** Wall-clock time of the final status in ms; 0 while there is none yet. */
  doneAtMs: number;
  /** host:port that it was sent to: the far end's Contact at that time. */
  to: string;
}

/** Options of a talk. */
export interface TalkOptions {
  /** Method of the requests; INFO by default. */
  method?: string;
  /** Time between two requests of one end in ms; 1000 by default. */
  everyMs?: number;
  /** Whether an end hangs up after a 481, a 408 or a timeout, as RFC 3261 §12.2.1.2 says. */
  givesUp?: boolean;
}

const EVERY_MS = 1000;
const ENDS_DIALOG: ReadonlySet<number> = new Set([408, 481]);

/** Keeps sending requests from both ends of every call, evenly spread, to show whether signalling works at any time. */
export class Talk {
  readonly calls: readonly TalkCall[];
  readonly method: string;
  /** Wall-clock time of the first request in ms. */
  readonly startedAtMs: number = wallClockMs();
  readonly #requests = new Map<PhoneCall, TalkRequest[]>();
  readonly #timers = new TimerSet();
  readonly #everyMs: number;
  readonly #givesUp: boolean;
  #stopped = false;

  constructor(calls: readonly TalkCall[], options: TalkOptions = {}) {
    this.calls = calls;
    this.method = options.method ?? 'INFO';
    this.#everyMs = options.everyMs ?? EVERY_MS;
    this.#givesUp = options.givesUp ?? false;
    // The two ends of a call send alternately.
    const ends = TALK_ENDS.flatMap((end) => calls.map((call) => call[end]));
    ends.forEach((end, index) => {
      this.#requests.set(end, []);
      this.#timers.after((index / ends.length) * this.#everyMs, () => {
        this.#sendNext(end);
      });
    });
  }

  /** Requests that an end has sent, in order. */
  requests(end: PhoneCall): readonly TalkRequest[] {
    return this.#requests.get(end) ?? [];
  }

  /** Stops sending and waits at most `timeoutMs` for pending responses; resolves to false if some are missing. */
  async stop(timeoutMs: number): Promise<boolean> {
    this.#stopped = true;
    this.#timers.clear();
    const open = (): boolean => [...this.#requests.values()].flat().some((request) => request.status === 0);
    return until(() => !open(), timeoutMs, 'the last responses').then(
      () => true,
      () => false,
    );
  }

  /** Sends the next request of an end while its call is up. */
  #sendNext(end: PhoneCall): void {
    if (this.#stopped || end.state !== 'answered') return;
    const to = end.farContact;
    const outcome = end.request(this.method);
    const sent = end.ledger.entries.at(-1);
    if (sent?.way === 'sent' && sent.method === this.method) this.#note(end, { sent, to }, outcome);
    this.#timers.after(this.#everyMs, () => {
      this.#sendNext(end);
    });
  }

  #note(
    end: PhoneCall,
    { sent, to }: Pick<TalkRequest, 'sent' | 'to'>,
    outcome: Promise<{ status: number }>,
  ): void {
    const request: TalkRequest = { sent, to, status: 0, doneAtMs: 0 };
    this.#requests.get(end)?.push(request);
    void outcome.then(({ status }) => {
      request.status = status;
      request.doneAtMs = wallClockMs();
      if (this.#givesUp && ENDS_DIALOG.has(status) && end.state === 'answered') void end.bye();
    });
  }
}
