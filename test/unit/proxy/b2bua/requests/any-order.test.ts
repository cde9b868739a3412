import { expect, test } from '@jest/globals';
import type { SipMessage } from '../../../../../src/sip/index.ts';
import { OPEN_ROUTES, proxyConfig } from '../../fakes.ts';
import { CALLER } from '../../test-pod.ts';
import { CALLEE, TwoPhones } from '../../two-phones.ts';
import fc from '../../../../fast-check.ts';

/**
 * What an endpoint does next: it sends a request, answers the last one that it got, acknowledges its last INVITEs once more, or
 * changes the session, with all that takes.
 */
const action = fc.constantFrom('INVITE', 'INFO', 'UPDATE', 'answer', 'ACK', 'change');
/** So few that the pod refuses none, as it does if more than ten are open. */
const steps = fc.array(fc.tuple(fc.constantFrom(0, 1), action), { minLength: 5, maxLength: 9 });

/** A call whose endpoints send whatever they like. The body of each message names the request that it belongs to. */
class Conversation {
  readonly phones = new TwoPhones(
    // The pod numbers the requests to such a target by itself.
    proxyConfig({
      routes: OPEN_ROUTES,
      targets: [{ name: 'pbx', addresses: [CALLEE.address], credentials: { directory: '/' } }],
    }),
  );
  readonly #start = this.phones.talk();
  readonly #cseqs: [caller: number, callee: number] = [1, 100];
  readonly #invites: [caller: number[], callee: number[]] = [[], []];

  do(by: 0 | 1, what: string): void {
    if (what === 'answer') this.#answer(by);
    else if (what === 'change') {
      this.do(by, 'INVITE');
      this.#answer(by === 0 ? 1 : 0);
      this.do(by, 'ACK');
    } else if (what === 'ACK') for (const cseq of this.#invites[by].slice(-2)) this.#send(by, 'ACK', cseq);
    else {
      const cseq = ++this.#cseqs[by];
      if (what === 'INVITE') this.#invites[by].push(cseq);
      this.#send(by, what, cseq);
    }
  }

  #send(by: 0 | 1, method: string, cseq: number): void {
    const sdp = String(cseq);
    if (by === 0) this.phones.callerSends(method, cseq, this.#start.answer, { sdp });
    else this.phones.calleeSends(method, cseq, this.#start.invite, { sdp });
  }

  #answer(by: 0 | 1): void {
    const request = this.received(by).findLast(({ isRequest, method }) => isRequest && method !== 'ACK');
    if (!request) return;
    if (by === 0) this.phones.callerAnswers(request, 200, { sdp: request.body });
    else this.phones.calleeAnswers(request, 200, { sdp: request.body });
  }

  /** What an endpoint has got since the call was answered. */
  received(by: 0 | 1): SipMessage[] {
    const { address } = by === 0 ? CALLER : CALLEE;
    return this.phones.sentTo(address, '').filter(({ body }) => /^\d+$/.test(body));
  }
}

test('whatever two endpoints send, each gets requests with rising numbers, and an ACK with that of its INVITE', () => {
  fc.assert(
    fc.property(steps, (all) => {
      const conversation = new Conversation();
      for (const [by, what] of all) conversation.do(by === 0 ? 0 : 1, what);
      for (const by of [0, 1] as const) {
        const messages = conversation.received(by);
        const responses = messages.filter(({ isRequest }) => !isRequest);
        const acks = messages.filter(({ isRequest, method }) => isRequest && method === 'ACK');
        const requests = messages.filter(({ isRequest, method }) => isRequest && method !== 'ACK');
        const numbers = requests.map(({ cseq }) => cseq);
        expect(numbers).toEqual([...new Set(numbers)].sort((one, other) => one - other));
        expect(responses.map(({ cseq }) => String(cseq))).toEqual(responses.map(({ body }) => body));
        expect(acks.map(({ cseq }) => cseq)).toEqual(
          acks.map((ack) => requests.find(({ body }) => body === ack.body)?.cseq),
        );
      }
    }),
    { numRuns: 300 },
  );
});
