import {
  buildRequest,
  buildResponse,
  H,
  parseMessage,
  parseUri,
  SipMessage,
  uriPort,
  withTag,
} from '../../../src/sip/index.ts';
import type { Network } from '../network.ts';

/** Address and port. */
export interface SipAddress {
  address: string;
  port: number;
}

/** Carries a message of a phone to the pod at an address, if a process runs there. */
export type ToPod = (text: string, from: SipAddress, to: SipAddress) => void;

/** One end of a call. */
export interface PhoneEnd {
  callId: string;
  /** From and To of its requests. */
  local: string;
  remote: string;
  /** The pod's Contact. */
  target: string;
  state: 'calling' | 'up' | 'ended';
  /** Whether a request of this end has no final response yet. */
  isWaiting: boolean;
  localCSeq: number;
  remoteCSeq: number;
  /** The 2xx that waits for its ACK, by the CSeq of its INVITE. */
  unacknowledged: number | undefined;
}

const T1_MS = 500;
const T2_MS = 4_000;
const GIVE_UP_MS = 32_000;
/** Distinguishes requests of the other end from those that a pod sends itself. */
const USER_AGENT = 'phone';
const BODY = {
  type: 'application/sdp',
  text: 'v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\nm=audio 4000 RTP/AVP 0\r\n',
};

/** Phones over UDP at one address, one for each call. They repeat, reject and give up what RFC 3261 has them. */
export class SimPhones {
  readonly at: SipAddress;
  /** Rejected and lost requests, BYEs that nobody has sent, and 2xx without an ACK. */
  readonly faults: string[] = [];
  readonly ends: Map<string, PhoneEnd> = new Map();
  readonly #network: Network;
  readonly #toPod: ToPod;
  /** Responses by the branch and method of their request. */
  readonly #answers = new Map<string, string>();
  /** Takes the final status of each open request, by its branch. */
  readonly #open = new Map<string, (response: SipMessage) => void>();
  #serial = 0;

  constructor(network: Network, at: SipAddress, toPod: ToPod) {
    this.#network = network;
    this.at = at;
    this.#toPod = toPod;
  }

  /** Calls through a pod. */
  call(callId: string, pod: SipAddress): PhoneEnd {
    const target = `sip:${callId}@${pod.address}:${String(pod.port)}`;
    const local = `<sip:caller@${this.at.address}>;tag=caller`;
    const end = this.#add({ callId, local, remote: `<${target}>`, target });
    this.send(end, 'INVITE');
    return end;
  }

  /** Sends a request in a call, and repeats it until it is answered. `answered` gets the final status, 408 for none. */
  send(end: PhoneEnd, method: string, answered: (status: number) => void = () => undefined): void {
    const cseq = ++end.localCSeq;
    const branch = `z9hG4bK${this.at.address}-${String(++this.#serial)}`;
    const text = this.#requestText(end, method, cseq, branch);
    const finish = (status: number): void => {
      this.#open.delete(branch);
      end.isWaiting = false;
      // A BYE may arrive when the call is over: its sender has rejected a request of the new owner, which told the other end.
      const isOver = method === 'BYE' && status === 481;
      if (status >= 300 && status !== 491 && !isOver)
        this.#fault(end, `${String(status)} to ${method} ${String(cseq)}`);
      answered(status);
    };
    end.isWaiting = true;
    this.#open.set(branch, (response) => {
      if (method === 'INVITE' && response.status < 300) this.#accept(end, response);
      finish(response.status);
    });
    const to = addressIn(end.target);
    this.#toPod(text, this.at, to);
    this.#repeat(() => this.#open.has(branch), {
      text,
      to,
      given: () => {
        finish(408);
      },
    });
  }

  /** Hangs up. */
  bye(end: PhoneEnd): void {
    end.state = 'ended';
    this.send(end, 'BYE');
  }

  receive(text: string, from: SipAddress): void {
    const message = parseMessage(text, from);
    if (!(message instanceof SipMessage)) throw new Error(`a pod has sent: ${text}`);
    if (!message.isRequest) {
      if (message.status >= 200) this.#open.get(message.branch ?? '')?.(message);
    } else if (message.method === 'ACK') {
      const end = this.ends.get(message.callId);
      if (end?.unacknowledged === message.cseq) end.unacknowledged = undefined;
    } else {
      this.#answer(message, from);
    }
  }

  #answer(request: SipMessage, from: SipAddress): void {
    const key = `${request.branch ?? ''} ${request.method}`;
    const again = this.#answers.get(key);
    const status = again === undefined ? this.#judge(request) : 0;
    const headers = [[H.Contact, `<sip:${this.at.address}:${String(this.at.port)}>`] as const];
    const body = request.method === 'INVITE' && status === 200 ? { body: BODY } : {};
    const text = again ?? buildResponse(request, status, { toTag: 'callee', headers, ...body });
    this.#answers.set(key, text);
    this.#toPod(text, this.at, from);
    if (request.method !== 'INVITE' || status !== 200) return;
    const end = this.ends.get(request.callId);
    if (!end) return;
    end.unacknowledged = request.cseq;
    const given = (): void => {
      this.#fault(end, `no ACK to INVITE ${String(request.cseq)}`);
    };
    this.#repeat(() => end.unacknowledged === request.cseq, { text, to: from, given });
  }

  /** The status of the response to a request, which changes the call. */
  #judge(request: SipMessage): number {
    const { callId, contact, cseq, method, toTag } = request;
    const target = contact?.uri ?? '';
    if (toTag === '')
      this.#add({ callId, local: withTag(request.to, 'callee'), remote: request.from, target });
    const end = this.ends.get(callId);
    if (!end) return 481;
    if (cseq <= end.remoteCSeq) {
      // A pod without the lease finds out like this that another one has taken the call over (protocol §4). Its own requests need a lease.
      if (request.get(H.UserAgent) !== USER_AGENT)
        this.#fault(end, `${method} ${String(cseq)} after ${String(end.remoteCSeq)}`);
      return 500;
    }
    end.remoteCSeq = cseq;
    if (method === 'BYE') end.state = 'ended';
    else if (end.state === 'ended') return 481;
    if (method === 'INVITE') {
      end.target = target;
      end.state = 'up';
    }
    return 200;
  }

  #accept(end: PhoneEnd, response: SipMessage): void {
    end.target = response.contact?.uri ?? '';
    end.remote = response.to;
    if (end.state === 'calling') end.state = 'up';
    const ack = this.#requestText(end, 'ACK', response.cseq, `z9hG4bKack${String(++this.#serial)}`);
    this.#toPod(ack, this.at, addressIn(end.target));
  }

  #add(start: Pick<PhoneEnd, 'callId' | 'local' | 'remote' | 'target'>): PhoneEnd {
    const end: PhoneEnd = {
      ...start,
      state: 'calling',
      isWaiting: false,
      localCSeq: 0,
      remoteCSeq: 0,
      unacknowledged: undefined,
    };
    this.ends.set(start.callId, end);
    return end;
  }

  /** Repeats a message while it is needed, at the intervals of RFC 3261 §17.1.2.2. `given` is called when it gives up. */
  #repeat(
    isNeeded: () => boolean,
    { text, to, given }: { text: string; to: SipAddress; given: () => void },
  ): void {
    const startMs = this.#network.nowMs;
    const next = (waitMs: number): void => {
      this.#network.after(waitMs, () => {
        if (!isNeeded()) return;
        if (this.#network.nowMs - startMs >= GIVE_UP_MS) {
          given();
          return;
        }
        this.#toPod(text, this.at, to);
        next(Math.min(2 * waitMs, T2_MS));
      });
    };
    next(T1_MS);
  }

  #requestText(end: PhoneEnd, method: string, cseq: number, branch: string): string {
    const { address, port } = this.at;
    return buildRequest({
      method,
      uri: end.target,
      headers: [
        [H.Via, `SIP/2.0/UDP ${address}:${String(port)};branch=${branch}`],
        [H.MaxForwards, '70'],
        [H.From, end.local],
        [H.To, end.remote],
        [H.CallId, end.callId],
        [H.CSeq, `${String(cseq)} ${method}`],
        [H.UserAgent, USER_AGENT],
        [H.Contact, `<sip:${address}:${String(port)}>`],
      ],
      ...(method === 'INVITE' && { body: BODY }),
    });
  }

  #fault(end: PhoneEnd, what: string): void {
    this.faults.push(`${this.#network.nowMs.toFixed(0)} ms, ${end.callId}, ${this.at.address}: ${what}`);
  }
}

/** The address that a URI names. */
export function addressIn(uri: string): SipAddress {
  const parsed = parseUri(uri);
  return { address: parsed?.host ?? '', port: parsed ? uriPort(parsed) : 0 };
}
