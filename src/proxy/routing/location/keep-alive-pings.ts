import { fnv1a } from '../../../common/fnv.ts';
import { withBranch } from '../../../dialog/addresses/hop.ts';
import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import { MAGIC_COOKIE, type SipMessage } from '../../../sip/index.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ConfirmedSources } from '../../transactions/confirmed-sources.ts';
import { writeOptions } from '../../transactions/options-request.ts';
import type { Flow, Send } from '../../transport/flow.ts';
import { ANSWER_MS, type PhonePingsParts, type PingedPhone } from './phone-pings.ts';

/** How the branch of an OPTIONS begins whose response only has to pass the phone's NAT. Any pod drops that response. */
const OPENER = `${MAGIC_COOKIE}nat.`;
const BRANCH_DIGITS = 20;

/** `repeated`: the phone has answered only after a retransmission. */
export type PingResult = 'answered' | 'repeated' | 'silent';

/** A keep-alive that has no response yet. */
interface OpenPing {
  readonly branch: string;
  readonly flow: Flow;
  readonly text: string;
  readonly done: (result: PingResult) => void;
  timer: TimerEntry | undefined;
  /** The sum of the waits that have begun, in ms. */
  waitedMs: number;
  isRepeated: boolean;
}

export interface KeepAlivePingsParts extends PhonePingsParts {
  readonly confirmedSources: ConfirmedSources;
  readonly mesh: MeshView;
  readonly send: Send;
}

/**
 * Sends the OPTIONS that keep NATs open. They have no transaction: only the arrival of a response matters, and its branch shows whose it
 * is, so nothing is kept after it.
 */
export class KeepAlivePings {
  readonly #parts: KeepAlivePingsParts;
  /** How the branches of this pod's keep-alives begin. Behind a load balancer, it also gets responses that are for other pods. */
  readonly #prefix: string;
  readonly #open = new Map<string, OpenPing>();

  constructor(parts: KeepAlivePingsParts) {
    this.#parts = parts;
    this.#prefix = `${MAGIC_COOKIE}ka${fnv1a(parts.mesh.pod).toString(36)}.`;
  }

  /** Sends OPTIONS along the flow of a phone, and retransmits it (RFC 3261 §17.1.2.2). Calls `done` once. */
  send({ contact, flow }: PingedPhone, done: OpenPing['done']): void {
    const { listeners, runtime } = this.#parts;
    const hop = listeners.hop(flow.listener, flow.transport);
    if (!hop) {
      done('silent');
      return;
    }
    const branch = this.#prefix + runtime.random.hex(BRANCH_DIGITS);
    const text = writeOptions(contact, withBranch(hop, branch), runtime.random);
    const ping = { branch, flow, text, done, timer: undefined, waitedMs: 0, isRepeated: false };
    this.#open.set(branch, ping);
    this.#transmit(ping);
  }

  /** Has a phone send a response to the pod at `sentBy`. Its NAT then lets that pod in, too. */
  openNatFor(sentBy: string, { contact, flow }: PingedPhone): void {
    const { listeners, runtime, send } = this.#parts;
    const own = listeners.hop(flow.listener, flow.transport);
    if (!own) return;
    const hop = withBranch(own, OPENER + runtime.random.hex(BRANCH_DIGITS));
    hop.sentBy = sentBy;
    send(flow, writeOptions(contact, hop, runtime.random, { hasMaddr: true }));
  }

  /** Takes a response that has no transaction. False if it is for another pod, or for no keep-alive. */
  receive({ branch = '', status }: SipMessage): boolean {
    const ping = this.#open.get(branch);
    if (!ping) return branch.startsWith(OPENER) || branch.startsWith(this.#prefix);
    this.#parts.confirmedSources.noteAnswer(ping.flow);
    if (status >= 200) this.#finish(ping, ping.isRepeated ? 'repeated' : 'answered');
    return true;
  }

  #transmit(ping: OpenPing): void {
    const { runtime, send, transactions } = this.#parts;
    const waitMs = Math.min(ping.waitedMs + transactions.timers.t1, ANSWER_MS - ping.waitedMs);
    ping.waitedMs += waitMs;
    ping.timer = runtime.wheel.set(waitMs, this.#timeUp, ping);
    send(ping.flow, ping.text);
  }

  /** The response may still wait in the socket of a busy pod. */
  readonly #timeUp = (ping: OpenPing): void => {
    this.#parts.runtime.lag.afterInput(() => {
      if (!this.#open.has(ping.branch)) return;
      ping.isRepeated = true;
      if (ping.waitedMs < ANSWER_MS) this.#transmit(ping);
      else this.#finish(ping, 'silent');
    });
  };

  #finish(ping: OpenPing, result: PingResult): void {
    this.#parts.runtime.wheel.clear(ping.timer);
    this.#open.delete(ping.branch);
    ping.done(result);
  }
}
