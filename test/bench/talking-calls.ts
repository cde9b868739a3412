import type { LedgerEntry } from '../../workbench/phones/call-ledger.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { Talk, type TalkCall } from '../../workbench/phones/talk.ts';
import { TalkLedger } from '../../workbench/phones/talk-ledger.ts';
import type { Holder, HolderReport } from './holders.ts';
import { paced } from './paced.ts';
import { heldUri } from './silent-calls.ts';

const LAST_ANSWERS_MS = 5000;

/** Calls between phones of the workbench, which send requests and account for each. */
export class TalkingCalls implements Holder {
  readonly #callers: Phone;
  readonly #callees: Phone;
  #talk: Talk | undefined;

  private constructor(callers: Phone, callees: Phone) {
    this.#callers = callers;
    this.#callees = callees;
  }

  static async open(caller: SocketAddress, callee: SocketAddress): Promise<TalkingCalls> {
    return new TalkingCalls(await Phone.open(caller), await Phone.open(callee));
  }

  async hold(count: number, perSecond: number, pod: SocketAddress): Promise<number> {
    const first = this.#callers.calls.length;
    const numbers = Array.from({ length: count }, (_, index) => first + index);
    const outcomes = await paced(
      numbers,
      perSecond,
      (number) => this.#callers.place(pod, `held-${String(number)}`, { uri: heldUri(pod) }).established,
    );
    return outcomes.filter((status) => status === 200).length;
  }

  async hangUp(perSecond: number): Promise<number> {
    const open = this.#callers.calls.filter((call) => call.state === 'answered');
    const outcomes = await paced(open, perSecond, (call) => call.bye());
    return outcomes.filter(({ status }) => status === 200).length;
  }

  /** Starts to send requests from both ends of each call; returns the number of calls. */
  talk(everyMs: number): number {
    this.#talk = new Talk(this.#heldCalls(), { everyMs });
    return this.#talk.calls.length;
  }

  /** Stops sending and returns the result. */
  async talked(): Promise<Pick<HolderReport, 'calls' | 'talk'>> {
    if (this.#talk === undefined) throw new Error('no talk has started');
    await this.#talk.stop(LAST_ANSWERS_MS);
    const ledger = new TalkLedger(this.#talk);
    const { sent, lost, alive } = ledger.sum(this.#talk.calls);
    return { calls: alive, talk: { sent, lost, faults: ledger.faults() } };
  }

  report(sinceMs: number, living: ReadonlySet<string>): HolderReport {
    const ends = [...this.#callers.calls, ...this.#callees.calls].filter((call) => call.state === 'answered');
    const first = ends.map((end) => firstReinvite(end, sinceMs)).filter((entry) => entry !== undefined);
    const last = ends.map((end) => lastAnswer(end, sinceMs)).filter((entry) => entry !== undefined);
    return {
      calls: ends.length / 2,
      moved: first.length,
      wrong: ends.filter((end) => !living.has(end.farContact)).length,
      firstAtMs: first.length === 0 ? 0 : Math.min(...first.map((entry) => entry.atMs)),
      lastAtMs: last.length === 0 ? 0 : Math.max(...last.map((entry) => entry.atMs)),
    };
  }

  /** Calls that are up, with both ends. */
  #heldCalls(): TalkCall[] {
    return this.#callers.calls.flatMap((caller) => {
      const callee = this.#callees.named(caller.name);
      return caller.state === 'answered' && callee !== undefined ? [{ caller, callee }] : [];
    });
  }
}

function firstReinvite(end: PhoneCall, sinceMs: number): LedgerEntry | undefined {
  return end.ledger.reinvites().find((entry) => entry.atMs >= sinceMs);
}

function lastAnswer(end: PhoneCall, sinceMs: number): LedgerEntry | undefined {
  return end.ledger.entries.findLast(
    (entry) =>
      entry.way === 'sent' && entry.method === 'INVITE' && entry.status === 200 && entry.atMs >= sinceMs,
  );
}
