import type { HookClient } from '../../../../../src/proxy/b2bua/hooks/hook-client.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { ResolveAll } from '../../../../../src/proxy/transport/dns/watched-name.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import {
  buildRequest,
  buildResponse,
  H,
  withTag,
  type HeaderLine,
  type SipMessage,
} from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { FakeRelay } from '../../media/fake-relay.ts';
import { CALLER, message, TestPod } from '../../test-pod.ts';

export const [ONE, TWO, THREE] = ['10.0.0.21', '10.0.0.22', '10.0.0.23'];
export const STATE = 'X-Rehome-State';
/** Longer than the probes need to find a server lost. */
export const LOST_MS = 4_500;

const STEP_MS = 10;
const PROBE = { intervalSeconds: 1, timeoutSeconds: 1 };
const AGENTS = { name: 'agents', addresses: [ONE, TWO, THREE], probe: PROBE };
const REPLACE = { whenServerLost: 'Replace', whenServerDrains: 'Replace' };
const RELAYS = { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: {} };

/** What a message has besides its place in a dialog. */
export interface Content {
  headers?: readonly HeaderLine[];
  sdp?: string;
  /** That of a body which is no session description. */
  type?: string;
  /** What differs from the usual source of a server. */
  source?: Partial<Flow>;
  /** Further parameters of Via. */
  via?: string;
}

type Settings = Record<string, unknown> & { hook?: HookClient };

/** How an endpoint answers a request; undefined for not at all. */
export type Behaviour = (request: SipMessage) => (Content & { status: number }) | undefined;

export const DEAD: Behaviour = () => undefined;
/** Accepts everything, and gives no key. */
export const PLAIN: Behaviour = () => ({ status: 200 });

export function isNewCall({ method, toTag }: SipMessage): boolean {
  return method === 'INVITE' && toTag === '';
}

/** Answers new calls like this, and everything else with 200. */
export function takingCalls(answer: ReturnType<Behaviour>): Behaviour {
  return (request) => (isNewCall(request) ? answer : { status: 200 });
}

export function sdpAt(host: string, ...lines: string[]): string {
  const start = [
    'v=0',
    `o=- 1 1 IN IP4 ${host}`,
    's=-',
    `c=IN IP4 ${host}`,
    't=0 0',
    'm=audio 4000 RTP/AVP 0',
  ];
  return [...start, ...lines, ''].join('\r\n');
}

function routing(agents: object, hasRelay: boolean): Record<string, unknown> {
  return {
    limits: { callsPerSource: 1_000, callsPerSecondPerSource: 1_000 },
    bans: { requestsPerSecond: 10_000 },
    routes: [{ from: 'public', to: 'agents', via: 'trunk', ...(hasRelay && { media: 'relays' }) }],
    targets: [{ ...AGENTS, ...REPLACE, ...agents }, ...(hasRelay ? [RELAYS] : [])],
  };
}

/** A pod whose three servers are replaced. Unless `behaviours` says otherwise, each gives its address as the key of every call. */
export class ReplacingPod extends TestPod {
  readonly behaviours: Map<string, Behaviour> = new Map([[CALLER.address, PLAIN]]);
  readonly relay: FakeRelay = new FakeRelay();
  readonly #agents: object;
  readonly #hasRelay: boolean;
  #handled = 0;
  #serial = 0;

  /** `agents` has further settings of the target, and `settings` replace parts of the config. */
  constructor(
    agents: object = {},
    hasRelay = false,
    resolve?: ResolveAll,
    { hook, ...settings }: Settings = {},
  ) {
    super(proxyConfig({ ...routing(agents, hasRelay), ...settings }), undefined, resolve, {
      hookClient: hook,
    });
    this.#agents = agents;
    this.#hasRelay = hasRelay;
    this.pod.relays.start(this.config.targets);
    this.pod.targets.start(this.config);
    this.pod.timers.start();
    this.run(1_100);
  }

  get call(): Call {
    const [call] = this.pod.calls.values();
    if (!call) throw new Error('there is no call');
    return call;
  }

  /** The Reason of each BYE that the caller has got. */
  get reasons(): (string | undefined)[] {
    return this.sentTo(CALLER.address, 'BYE').map((bye) => bye.get(H.Reason));
  }

  run(forMs: number): void {
    for (let passedMs = 0; passedMs < forMs; passedMs += STEP_MS) {
      this.#answerAll();
      this.clock.advance(STEP_MS);
    }
    this.#answerAll();
  }

  /** Takes servers out of the target. */
  drain(...drained: string[]): void {
    const addresses = AGENTS.addresses.filter((address) => !drained.includes(address));
    const { targets } = proxyConfig(routing({ ...this.#agents, addresses }, this.#hasRelay));
    this.pod.live.replace({ ...this.pod.config, targets });
  }

  kill(address: string): void {
    this.behaviours.set(address, DEAD);
    this.run(LOST_MS);
  }

  /** Begins a call, and returns the 2xx that the caller has got and acknowledged. */
  talk(content: Content = {}): SipMessage {
    const callId = `call-${String(++this.#serial)}`;
    const start = {
      callId,
      from: '<sip:a@b>;tag=1',
      to: '<sip:100@example.com>',
      uri: 'sip:100@203.0.113.1',
    };
    const before = this.sent.length;
    this.#send(CALLER, 'INVITE', start, { sdp: sdpAt(CALLER.address), ...content, cseq: 1 });
    this.#answerAll();
    const answer = message(
      this.sent.slice(before).findLast(({ flow }) => flow.address === CALLER.address)?.text ?? '',
    );
    this.callerSends('ACK', answer, {}, 1);
    return answer;
  }

  callerSends(
    method: string,
    { callId, contact, from, to }: SipMessage,
    content: Content = {},
    cseq?: number,
  ): void {
    this.#send(CALLER, method, { callId, from, to, uri: contact?.uri ?? '' }, { ...content, cseq });
  }

  /** A request in the last dialog of a server. Returns the status of its final response. */
  serverSends(address: string, method: string, content: Content = {}, cseq?: number): number | undefined {
    const invite = this.callsAt(address).at(-1);
    if (!invite) throw new Error(`${address} has no call`);
    const start = {
      callId: invite.callId,
      from: withTag(invite.to, 'far'),
      to: invite.from,
      uri: invite.contact?.uri ?? '',
    };
    const sent = this.#send({ ...CALLER, listener: 'trunk', address, ...content.source }, method, start, {
      ...content,
      cseq,
    });
    this.#answerAll();
    return this.sentTo(content.source?.address ?? address, 'SIP/2.0').findLast(
      (each) => each.cseq === sent && each.status >= 200,
    )?.status;
  }

  /** The INVITEs that have begun dialogs at a server. */
  callsAt(address: string): SipMessage[] {
    return this.sentTo(address, 'INVITE').filter(isNewCall);
  }

  #send(
    flow: Flow,
    method: string,
    { callId, from, to, uri }: Record<'callId' | 'from' | 'to' | 'uri', string>,
    {
      cseq = 10 + this.#serial,
      headers = [],
      sdp = '',
      type = 'application/sdp',
      via = '',
    }: Content & { cseq: number | undefined },
  ): number {
    const all: HeaderLine[] = [
      [H.Via, `SIP/2.0/UDP ${flow.address};branch=z9hG4bKtest${String(++this.#serial)}${via}`],
      [H.From, from],
      [H.To, to],
      [H.CallId, callId],
      [H.CSeq, `${String(cseq)} ${method}`],
      [H.Contact, `<sip:${flow.address}>`],
      ...headers,
    ];
    this.receive(buildRequest({ method, uri, headers: all, body: { type, text: sdp } }), flow);
    return cseq;
  }

  #answerAll(): void {
    while (this.#handled < this.sent.length || this.relayed.length > 0) {
      this.relay.serve(this.relayed);
      const sent = this.sent[this.#handled];
      if (!sent) return;
      this.#handled++;
      if (!/^(SIP\/2\.0|ACK) /.test(sent.text)) this.#answer(message(sent.text), sent.flow);
    }
  }

  #answer(request: SipMessage, flow: Flow): void {
    const { address } = flow;
    const behaviour =
      this.behaviours.get(address) ?? takingCalls({ status: 200, headers: [[STATE, address]] });
    const answer = behaviour(request);
    if (!answer) return;
    const isAccepted = request.method === 'INVITE' && answer.status === 200;
    const { headers = [], sdp = isAccepted ? sdpAt(address) : '', status } = answer;
    const body = { type: 'application/sdp', text: sdp };
    this.receive(
      buildResponse(request, status, {
        headers: [[H.Contact, `<sip:${address}>`], ...headers],
        toTag: 'far',
        body,
      }),
      flow,
    );
  }
}
