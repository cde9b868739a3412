import { buildRequest, buildResponse, H, parseMessage, SipMessage, uriOf } from '../../src/sip/index.ts';
import {
  addressOfUri,
  contactHostPort,
  hostPort,
  type SocketAddress,
} from '../../workbench/phones/phone-address.ts';
import { openUdp, type PhoneSocket } from '../../workbench/phones/phone-socket.ts';
import { wallClockMs } from '../../workbench/wall-clock.ts';
import type { Holder, HolderReport } from './holders.ts';
import { paced } from './paced.ts';

/** The Contact of the other end, and its From or To with the tag. */
interface FarEnd {
  contact: string;
  far: string;
}

interface End extends FarEnd {
  /** When it last answered a re-INVITE, in ms of the wall clock; 0 if never. */
  movedAtMs: number;
}

const REPEAT_MS = 500;
const GIVE_UP_MS = 16_000;
const CALLER = '<sip:caller@example.com>;tag=caller';
const BODY = {
  type: 'application/sdp',
  text: 'v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 6000 RTP/AVP 0\r\n',
};

/** Calls whose ends answer every request with 200 and do nothing else: they share the processors with the pods that are measured. */
export class SilentCalls implements Holder {
  readonly #caller: Line;
  readonly #callee: Line;
  #serial = 0;

  private constructor(caller: Line, callee: Line) {
    this.#caller = caller;
    this.#callee = callee;
  }

  static async open(caller: SocketAddress, callee: SocketAddress): Promise<SilentCalls> {
    return new SilentCalls(await Line.open(caller), await Line.open(callee));
  }

  async hold(count: number, perSecond: number, pod: SocketAddress): Promise<number> {
    const uri = heldUri(pod);
    const numbers = Array.from({ length: count }, () => ++this.#serial);
    const results = await paced(numbers, perSecond, (number) =>
      this.#caller.call(`held-${String(number)}`, uri),
    );
    const failures = results.filter((result) => result !== '');
    for (const [failure, { length }] of Map.groupBy(failures, String))
      process.stderr.write(`  ${String(length)} calls got ${failure}\n`);
    return count - failures.length;
  }

  async hangUp(perSecond: number): Promise<number> {
    const answered = await paced([...this.#caller.ends.keys()], perSecond, (callId) =>
      this.#caller.hangUp(callId),
    );
    return answered.filter(Boolean).length;
  }

  report(sinceMs: number, living: ReadonlySet<string>): HolderReport {
    const ends = [...this.#caller.ends.values(), ...this.#callee.ends.values()];
    const times = ends.map(({ movedAtMs }) => movedAtMs).filter((atMs) => atMs >= sinceMs);
    const isWrong = ({ contact }: End): boolean => !living.has(contactHostPort(contact));
    return {
      calls: this.#caller.ends.size,
      moved: times.length,
      repeats: this.#caller.reinvites + this.#callee.reinvites - times.length,
      // The Contacts are not worth their parsing before the last end has moved: until then this is asked again and again.
      wrong: times.length < ends.length ? ends.length - times.length : ends.filter(isWrong).length,
      firstAtMs: times.reduce((first, atMs) => Math.min(first, atMs), times[0] ?? 0),
      lastAtMs: times.reduce((last, atMs) => Math.max(last, atMs), 0),
    };
  }
}

/** A socket with one end of each call. */
class Line {
  /** By Call-ID. */
  readonly ends: Map<string, End> = new Map<string, End>();
  /** Number of re-INVITEs, with their retransmissions. */
  reinvites = 0;
  readonly #socket: PhoneSocket;
  readonly #contact: string;
  /** Takes the final response to the open request of a call, by Call-ID. */
  readonly #open = new Map<string, (response: SipMessage) => void>();

  private constructor(socket: PhoneSocket) {
    this.#socket = socket;
    this.#contact = `<sip:${hostPort(socket.local)}>`;
  }

  static async open(at: SocketAddress): Promise<Line> {
    const socket = await openUdp(at, {
      receive: (text, from) => {
        line.#receive(text, from);
      },
      // Whatever could not be sent is repeated.
      failed: () => undefined,
    });
    const line = new Line(socket);
    return line;
  }

  /** Calls a URI; returns what the caller got instead of an answer, or ''. */
  async call(callId: string, uri: string): Promise<string> {
    const contact = `<${uri}>`;
    const response = await this.#ask(callId, 'INVITE', { contact, far: contact });
    if (response === undefined) return 'no response';
    return response.status === 200 ? '' : `${String(response.status)} ${response.reason}`;
  }

  /** Returns whether the BYE was answered. */
  async hangUp(callId: string): Promise<boolean> {
    const end = this.ends.get(callId);
    const response = end && (await this.#ask(callId, 'BYE', end));
    this.ends.delete(callId);
    return response?.status === 200;
  }

  /** Repeats a request until it has a final response; undefined if there is none. */
  async #ask(callId: string, method: string, end: FarEnd): Promise<SipMessage | undefined> {
    const { promise, resolve } = Promise.withResolvers<SipMessage | undefined>();
    const send = (): void => {
      this.#send(callId, method, end);
    };
    const repeats = setInterval(send, REPEAT_MS);
    const limit = setTimeout(() => {
      resolve(undefined);
    }, GIVE_UP_MS);
    this.#open.set(callId, resolve);
    send();
    const response = await promise;
    this.#open.delete(callId);
    clearInterval(repeats);
    clearTimeout(limit);
    return response;
  }

  #send(callId: string, method: string, { contact, far }: FarEnd): void {
    const uri = uriOf(contact);
    const to = addressOfUri(uri);
    if (!to) throw new Error(`${callId} has no usable Contact: ${contact}`);
    const text = buildRequest({
      method,
      uri,
      headers: [
        [H.Via, `SIP/2.0/UDP ${hostPort(this.#socket.local)};branch=z9hG4bK${callId}${method}`],
        [H.MaxForwards, '70'],
        [H.From, CALLER],
        [H.To, far],
        [H.CallId, callId],
        [H.CSeq, `${method === 'BYE' ? '2' : '1'} ${method}`],
        [H.Contact, this.#contact],
      ],
      ...(method === 'INVITE' && { body: BODY }),
    });
    this.#socket.send(text, to);
  }

  #receive(text: string, from: SocketAddress): void {
    if (text.startsWith('ACK ')) return;
    const message = parseMessage(text, from);
    if (!(message instanceof SipMessage)) throw new Error(`a pod has sent: ${text}`);
    if (message.isRequest) this.#answer(message, from);
    else if (message.status >= 200) this.#complete(message);
  }

  #answer(request: SipMessage, from: SocketAddress): void {
    const isInvite = request.method === 'INVITE';
    const headers = [[H.Contact, this.#contact] as const];
    const parts = { toTag: 'callee', headers, ...(isInvite && { body: BODY }) };
    this.#socket.send(buildResponse(request, 200, parts), from);
    if (!isInvite) return;
    const contact = request.get(H.Contact) ?? '';
    const movedAtMs = request.toTag === '' ? 0 : wallClockMs();
    if (movedAtMs > 0) this.reinvites++;
    this.ends.set(request.callId, { contact, far: request.from, movedAtMs });
  }

  #complete(response: SipMessage): void {
    const { callId, status } = response;
    if (response.cseqMethod === 'INVITE' && status === 200) {
      const end = { contact: response.get(H.Contact) ?? '', far: response.to, movedAtMs: 0 };
      if (!this.ends.has(callId)) this.ends.set(callId, end);
      this.#send(callId, 'ACK', end);
    }
    this.#open.get(callId)?.(response);
  }
}

/** What held calls dial. A busy pod passes no emergency call on, so they stay at the pod that is measured. */
export function heldUri(pod: SocketAddress): string {
  return `sip:112@${hostPort(pod)}`;
}
