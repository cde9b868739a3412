import type { Call } from '../../../src/proxy/calls/call.ts';
import type { Flow } from '../../../src/proxy/transport/flow.ts';
import {
  buildRequest,
  buildResponse,
  H,
  withTag,
  type HeaderLine,
  type SipMessage,
} from '../../../src/sip/index.ts';
import { CALLER, TestPod } from './test-pod.ts';

/** Where the callee is: the only address of the target. */
export const CALLEE: Flow = { listener: 'trunk', transport: 'UDP', address: '10.0.0.9', port: 5060 };

/** What a message has besides its place in a dialog. */
interface Content {
  headers?: readonly HeaderLine[];
  /** Its session description, '' for none. */
  sdp?: string;
  /** Tag of the callee that sends it, if several ring. */
  tag?: string;
}

/** The headers of a reliable provisional response (RFC 3262). */
export function reliable(rseq: number): HeaderLine[] {
  return [
    ['Require', '100rel'],
    [H.RSeq, String(rseq)],
  ];
}

/** A caller and a callee with a call through the pod under test. What they send fits into the dialog that each of them sees. */
export class TwoPhones extends TestPod {
  #branch = 0;

  /** The last message to the caller that starts like this. */
  atCaller(start: string): SipMessage {
    return this.#lastTo(CALLER, start);
  }

  /** The last message to the callee that starts like this. */
  atCallee(start: string): SipMessage {
    return this.#lastTo(CALLEE, start);
  }

  /** The caller begins a call; returns the INVITE that the callee gets. */
  invite(content: Content = {}, cseq = 1): SipMessage {
    this.#send(CALLER, ['INVITE', 'sip:callee@203.0.113.1', cseq], ['<sip:callee@example.com>', ''], content);
    return this.atCallee('INVITE');
  }

  /** A call that the callee has answered, and the caller acknowledged; returns the INVITE, and the answer that the caller got. */
  talk(): { invite: SipMessage; answer: SipMessage; call: Call } {
    const invite = this.invite({ sdp: 'offer' });
    // At 0 a call has not been answered.
    this.clock.advance(1);
    this.calleeAnswers(invite, 200, { sdp: 'answer' });
    const answer = this.atCaller('SIP/2.0 200');
    this.callerSends('ACK', 1, answer);
    const [call] = this.pod.calls.values();
    if (!call) throw new Error('there is no call');
    return { invite, answer, call };
  }

  /** A request of the caller in the dialog that a response to its INVITE has created. */
  callerSends(method: string, cseq: number, { contact, to }: SipMessage, content: Content = {}): void {
    this.#send(CALLER, [method, contact?.uri ?? '', cseq], [to, ''], content);
  }

  /** A request of the callee in the dialog of an INVITE. */
  calleeSends(method: string, cseq: number, { contact, from, to }: SipMessage, content: Content = {}): void {
    const { tag = 'callee' } = content;
    this.#send(CALLEE, [method, contact?.uri ?? '', cseq], [from, withTag(to, tag)], content);
  }

  calleeAnswers(request: SipMessage, status: number, content: Content = {}): void {
    this.#answer(CALLEE, request, status, content);
  }

  callerAnswers(request: SipMessage, status: number, content: Content = {}): void {
    this.#answer(CALLER, request, status, content);
  }

  #send(
    flow: Flow,
    [method, uri, cseq]: [method: string, uri: string, cseq: number],
    [to, from]: [to: string, from: string],
    { headers = [], sdp = '' }: Content,
  ): void {
    const text = buildRequest({
      method,
      uri,
      headers: [
        [H.Via, `SIP/2.0/UDP ${flow.address};branch=z9hG4bKphone${String(++this.#branch)}`],
        [H.MaxForwards, '70'],
        [H.From, from || '<sip:caller@example.com>;tag=caller'],
        [H.To, to],
        [H.CallId, 'call'],
        [H.CSeq, `${String(cseq)} ${method}`],
        [H.Contact, `<sip:${flow.address}>`],
        ...headers,
      ],
      body: { type: 'application/sdp', text: sdp },
    });
    this.receive(text, flow);
  }

  #answer(flow: Flow, request: SipMessage, status: number, content: Content): void {
    const { headers = [], sdp = '', tag: toTag = 'callee' } = content;
    const text = buildResponse(request, status, {
      headers: [[H.Contact, `<sip:${toTag}@${flow.address}>`], ...headers],
      ...(request.toTag === '' && { toTag }),
      body: { type: 'application/sdp', text: sdp },
    });
    this.receive(text, flow);
  }

  #lastTo({ address }: Flow, start: string): SipMessage {
    const found = this.sentTo(address, start).at(-1);
    if (!found) throw new Error(`no ${start} to ${address}`);
    return found;
  }
}
