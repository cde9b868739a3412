import { otherLeg, type DialogRecord, type LegIndex } from '../../../src/dialog/record/record.ts';
import { TokenKeys } from '../../../src/proxy/base/keys.ts';
import type { Runtime } from '../../../src/proxy/base/runtime.ts';
import type { Call } from '../../../src/proxy/calls/call.ts';
import type { NgCommand, NgReply } from '../../../src/proxy/media/engines/ng-protocol.ts';
import { newPod, type Pod } from '../../../src/proxy/pod.ts';
import type { HookClient } from '../../../src/proxy/b2bua/hooks/hook-client.ts';
import type { MeshEvents } from '../../../src/proxy/failover/mesh-events.ts';
import { TargetHosts } from '../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../src/proxy/transport/dns/watched-names.ts';
import type { FindServers, ResolveAll } from '../../../src/proxy/transport/dns/watched-name.ts';
import type { Flow } from '../../../src/proxy/transport/flow.ts';
import type { Cdr } from '../../../src/schema/reports/cdr.ts';
import type { ProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { buildResponse, parseMessage, SipMessage } from '../../../src/sip/index.ts';
import { sampleRecord } from '../dialog/sample-record.ts';
import { FakeMesh, fakeRuntime, ManualClock, proxyConfig, SHARD } from './fakes.ts';

/** Where the caller is, and where its phone listens. */
export const CALLER: Flow = { listener: 'public', transport: 'UDP', address: '192.0.2.1', port: 5060 };
export const ALICE = '192.0.2.10';
export const BOB = '192.0.2.20';

const NO_SERVERS: FindServers = () => Promise.resolve(new Map());

/** A command for a media relay, and what its reply is given to. */
export interface RelayRequest<Command = NgCommand, Reply = NgReply> {
  relay: { address: string; port: number };
  command: Command;
  settled: (reply: Reply | undefined, wasWorking?: boolean) => void;
}

/** A pod that owns its only shard, on a clock of its own and without sockets. */
export class TestPod {
  readonly clock: ManualClock = new ManualClock();
  readonly #output: string[] = [];
  readonly runtime: Runtime = fakeRuntime(this.clock, this.#output);
  readonly mesh: FakeMesh = new FakeMesh();
  readonly tokens: TokenKeys = new TokenKeys([{ id: 'key', secret: 'key' }]);
  readonly config: ProxyConfig;
  readonly pod: Pod;
  /** What media relays were asked; a test settles each request. */
  readonly relayed: RelayRequest[] = [];
  /** Far ends of the open TCP connections, as host:port. */
  readonly connections: Set<string> = new Set();
  /** Hosts that refuse TCP connections, or host:port for one port. */
  readonly refusing: Set<string> = new Set();
  /** Hosts to which the pod has opened a connection ahead of a request. */
  readonly opened: string[] = [];
  /** How long that takes, by host. Others refuse at once. */
  readonly connectMs: Map<string, number> = new Map();
  /** What the sockets report as their count of messages. */
  messagesRead = 0;
  /** Datagrams that the pod handles when it closes its sockets. */
  readonly lastBatch: string[] = [];
  /** What the pod has sent. */
  readonly sent: { flow: Flow; text: string }[] = [];
  #receive;

  constructor(
    config: ProxyConfig = proxyConfig(),
    findServers: FindServers = NO_SERVERS,
    resolve: ResolveAll = () => Promise.resolve([]),
    { accountTables, hookClient }: { accountTables?: Pod['accountTables']; hookClient?: HookClient } = {},
  ) {
    this.config = config;
    const hostNames = new WatchedNames(this.runtime, resolve, findServers);
    this.pod = newPod({
      config,
      runtime: this.runtime,
      mesh: this.mesh.view,
      relayChannel: {
        ask: (relay, _protocol, command, settled) => {
          this.relayed.push({ relay, command, settled } as RelayRequest);
        },
        close: () => {
          for (const { settled } of this.relayed.splice(0)) settled(undefined);
          return Promise.resolve();
        },
      },
      tokens: this.tokens,
      hookClient,
      accountTables,
      hostNames,
      targetHosts: new TargetHosts(hostNames),
      touchReport: () => undefined,
      sockets: {
        start: (receive) => {
          this.#receive = receive;
          return Promise.resolve();
        },
        close: () => {
          for (const text of this.lastBatch.splice(0)) this.receive(text);
          return Promise.resolve();
        },
        connectionTo: ({ address, port }) =>
          this.connections.has(`${address}:${String(port)}`) ? this.connections : undefined,
        hasConnection: ({ address, port }) => this.connections.has(`${address}:${String(port)}`),
        finishReading: () => this.messagesRead,
        isConnected: ({ address, port }) => this.connections.has(`${address}:${String(port)}`),
        open: ({ address, port }, settled) => {
          const delayMs = this.connectMs.get(address);
          this.opened.push(address);
          if (delayMs === undefined) settled(false);
          if (delayMs === undefined || delayMs === Infinity) return;
          this.runtime.wheel.set(delayMs, () => {
            this.connections.add(`${address}:${String(port)}`);
            settled(true);
          });
        },
        tlsFailureOf: () => undefined,
        send: (flow, text, failed) => {
          const isClosed = [flow.address, `${flow.address}:${String(flow.port)}`].some((each) =>
            this.refusing.has(each),
          );
          const isRefused = flow.address === '' || (flow.transport !== 'UDP' && isClosed);
          if (isRefused && failed) this.runtime.wheel.set(0, failed);
          else this.sent.push({ flow, text });
        },
      },
    });
    this.mesh.own();
  }

  get events(): MeshEvents {
    return this.pod.meshEvents;
  }

  receive(text: string, flow: Flow = CALLER): void {
    this.pod.dispatcher.receive(text, flow);
  }

  /** A message arrives at a socket of the pod, which must have started. */
  arrive(text: string, flow: Flow = CALLER): void {
    this.#receive(text, flow);
  }

  /** The other pods say of each request that this one has claimed whether they have it. */
  grantClaims(isTaken = false): void {
    for (const { message, pod } of [...this.mesh.sent])
      if (message.kind === 'claim')
        this.pod.inbox.deliver(pod, { kind: 'claimed', key: message.key, isTaken });
  }

  /** The CDRs that the pod has written. */
  get cdrs(): Cdr[] {
    return this.#output.map((line) => JSON.parse(line) as Cdr);
  }

  /** Start lines of what the pod has sent. */
  get lines(): string[] {
    return this.sent.map(({ text }) => text.slice(0, text.indexOf('\r\n')));
  }

  /** Status of each final response that the pod has sent. */
  get finalStatuses(): string[] {
    return this.lines.filter((line) => /^SIP\/2\.0 [2-6]/.test(line)).map((line) => line.slice(8, 11));
  }

  /** Messages to an address that start like this, without retransmissions. */
  sentTo(address: string, start = ''): SipMessage[] {
    const texts = this.sent.filter(({ flow, text }) => flow.address === address && text.startsWith(start));
    return [...new Set(texts.map(({ text }) => text))].map(message);
  }

  /** The far end of a request answers it. */
  answer(request: SipMessage | undefined, status: number, toTag = 'far'): void {
    if (request === undefined) throw new Error('there is no request to answer');
    const headers = request.method === 'INVITE' ? contactOf(request) : [];
    const text = buildResponse(request, status, { headers, ...(request.toTag === '' && { toTag }) });
    this.receive(text, { ...CALLER, listener: 'trunk' });
  }

  /** An answered call between phones at {@link ALICE} and {@link BOB} over UDP, in this pod's shard. */
  addCall(changes: Partial<DialogRecord> = {}): Call {
    return this.pod.calls.add(this.newRecord(changes), { name: 'up' });
  }

  newRecord(changes: Partial<DialogRecord> = {}): DialogRecord {
    const record = { ...sampleRecord(), id: this.newToken(), shard: SHARD, ...changes };
    const [caller, callee] = record.legs;
    Object.assign(caller, { listener: 'public', transport: 'UDP', routeSet: [] });
    Object.assign(callee, { listener: 'trunk', transport: 'UDP', routeSet: [] });
    caller.remoteTarget = `sip:alice@${ALICE}:5070`;
    callee.remoteTarget = `sip:bob@${BOB}:5070`;
    callee.target ||= record.target;
    return record;
  }

  /** A token of the pod's shard, without its last letter. */
  newToken(shard: string = SHARD): string {
    return this.tokens.mint(shard, (digits) => this.runtime.random.hex(digits));
  }

  /** The value of a counter or gauge, by its labels as Prometheus writes them. */
  async metric(name: string): Promise<number> {
    const line = (await this.runtime.metrics.text()).split('\n').find((each) => each.startsWith(`${name} `));
    return Number(line?.slice(name.length + 1) ?? 0);
  }
}

/** A request outside any dialog, or with a To tag inside one. */
export function requestText(
  method: string,
  uri: string,
  options: { toTag?: string; branch?: string } = {},
): string {
  const { toTag = '', branch = method } = options;
  return (
    `${method} ${uri} SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK${branch}\r\nMax-Forwards: 70\r\n` +
    `From: <sip:a@b>;tag=1\r\nTo: <sip:c@d>${toTag && `;tag=${toTag}`}\r\nCall-ID: x\r\nCSeq: 1 ${method}\r\n` +
    'Contact: <sip:a@192.0.2.1>\r\nContent-Length: 0\r\n\r\n'
  );
}

/** A request of a call's caller. */
export function callersRequest(call: Pick<Call, 'record'>, method: string, cseq: number): string {
  return endpointsRequest(call, 0, method, cseq);
}

/** A request of one endpoint of a call. */
export function endpointsRequest(
  { record }: Pick<Call, 'record'>,
  from: LegIndex,
  method: string,
  cseq: number,
): string {
  const leg = record.legs[from];
  const token = record.id + (from === 0 ? 'b' : 'a') + record.legs[otherLeg(from)].secret;
  return (
    `${method} sip:bob@203.0.113.1:5060;rh=${token} SIP/2.0\r\n` +
    `Via: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK${method}${String(cseq)}\r\nMax-Forwards: 70\r\n` +
    `From: ${leg.remote};tag=${leg.remoteTag}\r\nTo: ${leg.local};tag=${leg.localTag}\r\nCall-ID: ${leg.callId}\r\n` +
    `CSeq: ${String(cseq)} ${method}\r\nContact: <sip:a@192.0.2.1>\r\nContent-Length: 0\r\n\r\n`
  );
}

export function message(text: string): SipMessage {
  const parsed = parseMessage(text);
  if (!(parsed instanceof SipMessage)) throw new Error('not a SIP message');
  return parsed;
}

function contactOf(request: SipMessage): [string, string][] {
  return [['Contact', `<${request.requestUri}>`]];
}
