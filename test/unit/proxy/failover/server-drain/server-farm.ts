import type { PodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import type { ResolveAll } from '../../../../../src/proxy/transport/dns/watched-name.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import type { MarkedEndpoint } from '../../../../../src/schema/reports/observed-servers.ts';
import { buildResponse, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';

export const ONE = '10.0.0.21';
export const TWO = '10.0.0.22';

const STEP_MS = 20;
const SDP =
  'v=0\r\no=- 1 1 IN IP4 10.0.0.2\r\ns=-\r\nc=IN IP4 10.0.0.2\r\nt=0 0\r\nm=audio 4000 RTP/AVP 0\r\n';
const LISTENERS = [
  { name: 'public', bind: '203.0.113.1', transports: ['UDP', 'TCP'], sources: ['any'] },
  { name: 'trunk', bind: '10.0.0.1', transports: ['UDP', 'TCP'] },
];
const ROUTES = [
  { from: 'public', to: 'agents', via: 'trunk' },
  { from: 'trunk', to: 'carrier', via: 'public' },
];
const CARRIER = { name: 'carrier', addresses: ['198.51.100.7'] };

/** The status with which a server answers a request; undefined for none. */
export type Behaviour = (request: SipMessage) => number | undefined;

export const DEAD: Behaviour = () => undefined;

function routing(agents: object): Record<string, unknown> {
  const targets = [{ name: 'agents', addresses: [ONE, TWO], ...agents }, CARRIER];
  return { listeners: LISTENERS, routes: ROUTES, targets };
}

/** A pod with the target `agents`, whose servers answer everything with 200 unless `behaviours` says otherwise. */
export class ServerFarm extends TestPod {
  readonly behaviours: Map<string, Behaviour> = new Map();
  /** What other pods keep saying. */
  readonly said: Map<string, PodMessage> = new Map();
  /** Whether callers get the 2xx, and acknowledge it. */
  isAnswerHeard = true;
  #answered = 0;
  #calls = 0;

  constructor(agents: object = {}, resolve?: ResolveAll) {
    super(proxyConfig(routing(agents)), undefined, resolve);
    this.pod.targets.start(this.config);
  }

  /** The target changes. With `endpoints`, it is a Service, and these are the states of its endpoints that are not ready for calls. */
  change(agents: object, endpoints?: Record<string, MarkedEndpoint['state']>): void {
    const { targets } = proxyConfig(routing(agents));
    const marked = Object.entries(endpoints ?? {}).map(([address, state]): MarkedEndpoint => ({
      address,
      port: 5060,
      transport: 'UDP',
      state,
    }));
    const servers = endpoints && { services: [{ target: 'agents', endpoints: marked }], cordoned: [] };
    this.pod.live.replace({ ...this.pod.config, servers, targets });
    this.run(STEP_MS);
  }

  run(forMs: number): void {
    for (let passedMs = 0; passedMs < forMs; passedMs += STEP_MS) {
      if (passedMs % 1_000 === 0) for (const [pod, said] of this.said) this.pod.inbox.deliver(pod, said);
      this.#answer();
      this.clock.advance(STEP_MS);
    }
  }

  /** Begins a call, lets it be answered, and returns its Call-ID. */
  call(from: Flow = CALLER, contact = `${from.address}:${String(from.port)}`): string {
    const callId = `call-${String(++this.#calls)}`;
    const text = requestText('INVITE', 'sip:100@203.0.113.1', { branch: callId })
      .replace('Call-ID: x', `Call-ID: ${callId}`)
      .replace('sip:a@192.0.2.1', `sip:a@${contact}`)
      .replace('UDP 192.0.2.1', `UDP ${from.address}`)
      .replace('Content-Length: 0', `Content-Type: application/sdp\r\nContent-Length: ${String(SDP.length)}`);
    this.receive(text + SDP, from);
    this.grantClaims();
    this.run(2 * STEP_MS);
    return callId;
  }

  /** The state and the calls of each server of `agents`, by its address. */
  get shown(): Record<string, string> {
    const reports = this.pod.targets.reports.filter(({ target }) => target === 'agents');
    return Object.fromEntries(
      reports.map(({ address, calls, state }) => [address.replace(':5060', ''), `${state} ${String(calls)}`]),
    );
  }

  /** The BYEs that the caller has got. */
  get byes(): SipMessage[] {
    return this.sentTo(CALLER.address, 'BYE');
  }

  #answer(): void {
    while (this.#answered < this.sent.length) {
      const { flow, text } = this.sent[this.#answered++] ?? { flow: CALLER, text: '' };
      const request = message(text);
      if (this.isAnswerHeard && request.method === 'INVITE' && request.status === 200)
        this.receive(ackOf(request), flow);
      if (!request.isRequest || request.method === 'ACK') continue;
      const status = (this.behaviours.get(flow.address) ?? (() => 200))(request);
      if (status !== undefined) this.receive(responseTo(request, status, flow), flow);
    }
  }
}

function ackOf({ callId, contact, toTag }: SipMessage): string {
  return requestText('ACK', contact.uri, { toTag }).replace('Call-ID: x', `Call-ID: ${callId}`);
}

function responseTo(request: SipMessage, status: number, { address, port }: Flow): string {
  const text = buildResponse(request, status, {
    headers: [['Contact', `<sip:${address}:${String(port)}>`]],
    ...(request.toTag === '' && { toTag: 'far' }),
  });
  if (request.method !== 'INVITE' || status !== 200) return text;
  const length = `Content-Type: application/sdp\r\nContent-Length: ${String(SDP.length)}`;
  return text.replace('Content-Length: 0', length) + SDP;
}

/** What another pod says about a server of `agents`. */
export function noteAbout(address: string, note: object, shards: string[] = []): PodMessage {
  const server = { target: 'agents', address, port: 5060, via: 'trunk', transport: 'UDP' } as const;
  const empty = { serverName: '', calls: 0, isUnanswered: false, hasAnswered: true };
  return { kind: 'servers', notes: [{ ...server, ...empty, ...note }], shards };
}
