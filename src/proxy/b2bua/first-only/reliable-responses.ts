import { isAssumed } from '../../../dialog/first-only/assumed-offer.ts';
import { lists } from '../../../dialog/first-only/messages.ts';
import { H, MessageEdit, parseMessage, parseRAck, sdpOf, SipMessage, withBody } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { OwnPracks } from './own-pracks.ts';

/** How long a response is retransmitted, in multiples of T1. An agent would not wait much longer for the ACK of its 2xx. */
const REPEATS_FOR = 15;

/** The provisional responses that one caller gets reliably. */
interface Sequence {
  rseq: number;
  /** The response that has no PRACK yet. */
  open: { readonly hasSdp: boolean } | undefined;
  /** Handles the response that waits for that PRACK. */
  next: { readonly rank: number; readonly retry: () => void } | undefined;
  /** The tag of the early dialog whose offer or answer has been sent. */
  describedIn: string | undefined;
}

export interface ReliableResponsesParts {
  readonly legService: LegService;
  readonly ownPracks: OwnPracks;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
}

/** Sends an agent's provisional responses reliably to a caller that requires it (RFC 3262 §3). */
export class ReliableResponses {
  readonly #parts: ReliableResponsesParts;
  readonly #sequences = new WeakMap<Call, Sequence>();

  constructor(parts: ReliableResponsesParts) {
    this.#parts = parts;
  }

  /** Takes a provisional response of the callee, which gets a PRACK if the caller is an agent; false for a retransmission. */
  receive(call: Call, response: SipMessage): boolean {
    return !call.record.legs[0].firstOnly || this.#parts.ownPracks.acknowledge(call, response);
  }

  /** Whether a response has to wait for a PRACK. Of those that wait, only the most important one is given to `user` again. */
  postpones(call: Call, response: SipMessage, user: { progressed(response: SipMessage): void }): boolean {
    const sequence = this.#sequences.get(call);
    const isFinal = response.status >= 200;
    if (!sequence?.open || (isFinal && !sequence.open.hasSdp)) return false;
    const rank = isFinal ? 2 : Number(sdpOf(response) !== '');
    if (rank >= (sequence.next?.rank ?? 0))
      sequence.next = { rank, retry: user.progressed.bind(user, response) };
    return true;
  }

  /** Sends a provisional response, which `write` turns into that for the caller. Only that of an agent is made reliable. */
  send(call: Call, server: ServerHandle, given: SipMessage, write: (response: SipMessage) => string): void {
    const { legs } = call.record;
    if (legs[1].firstOnly && !legs[0].firstOnly && lists(server.request, H.Require, '100rel'))
      this.#sendReliably(call, server, given, write);
    else
      this.#parts.legService.respond({ call, from: 0, server }, { status: given.status, text: write(given) });
  }

  #sendReliably(
    call: Call,
    server: ServerHandle,
    given: SipMessage,
    write: (response: SipMessage) => string,
  ): void {
    const { legService, runtime, transactions } = this.#parts;
    const { legs } = call.record;
    const sequence = this.#sequences.get(call) ?? newSequence(runtime);
    this.#sequences.set(call, sequence);
    const isDescribed = sequence.describedIn === given.toTag;
    const hasSdp = !isDescribed && sdpOf(given) !== '';
    // A response without a tag has no dialog for its PRACK, and the first one to an INVITE without an offer must have one (RFC 3262 §5).
    if (given.toTag === '' || (!isDescribed && !hasSdp && isAssumed(legs[0].sdpOriginal))) return;
    const edit = new MessageEdit(isDescribed ? withBody(given, '') : given);
    const response = parseMessage(
      edit.set(H.Require, '100rel').set(H.RSeq, String(++sequence.rseq)).toString(),
    );
    if (!(response instanceof SipMessage)) return;
    if (hasSdp) sequence.describedIn = given.toTag;
    const [open, text] = [{ hasSdp }, write(response)];
    sequence.open = open;
    const repeat = (waitedFor: number): void => {
      if (sequence.open !== open) return;
      if (call.phase.name !== 'ringing' || waitedFor >= REPEATS_FOR) {
        release(sequence);
        return;
      }
      legService.respond({ call, from: 0, server }, { status: response.status, text });
      runtime.wheel.set((waitedFor + 1) * transactions.timers.t1, repeat, 2 * waitedFor + 1);
    };
    repeat(0);
  }

  /** An agent's 2xx without its description, if the caller has answered that in a PRACK and would take it for another offer. */
  success(call: Call, server: ServerHandle, response: SipMessage): SipMessage {
    const wasOffered =
      this.#sequences.get(call)?.describedIn === response.toTag && sdpOf(server.request) === '';
    return wasOffered && !isAssumed(call.record.legs[0].sdpOriginal) ? withBody(response, '') : response;
  }

  acknowledged(call: Call, prack: SipMessage): void {
    const sequence = this.#sequences.get(call);
    if (sequence && parseRAck(prack.get(H.RAck) ?? '')?.rseq === sequence.rseq) release(sequence);
  }
}

function newSequence({ random }: Runtime): Sequence {
  return { rseq: parseInt(random.hex(6), 16), open: undefined, next: undefined, describedIn: undefined };
}

function release(sequence: Sequence): void {
  const { next } = sequence;
  sequence.open = sequence.next = undefined;
  next?.retry();
}
