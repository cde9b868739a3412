import { randomBytes } from 'node:crypto';
import {
  buildResponse,
  cancelKey,
  clientKey,
  clientKeyOf,
  H,
  parseMessage,
  parseUri,
  serverKey,
  SipMessage,
  uriOf,
  withoutParam,
  type ResponseParts,
} from '../../src/sip/index.ts';
import { CallLedger, type LedgerEntry } from './call-ledger.ts';
import { PHONE_ALLOW } from './phone-answer.ts';
import { contactHostPort, hostPort, type SocketAddress } from './phone-address.ts';
import { PhoneCall, type CallIdentity } from './phone-call.ts';
import type { AnswerRule, ClientUser, PhoneLine } from './phone-line.ts';
import { PhoneClientTransaction, type PhoneTiming } from './phone-client-transaction.ts';
import { dialogOfRequest } from './phone-dialog.ts';
import type { InviteOptions } from './phone-invite.ts';
import { PhoneServerTransaction } from './phone-server-transaction.ts';
import { openTcp, openUdp, type OpenSocket, type PhoneSocket, type PhoneTransport } from './phone-socket.ts';
import { TimerSet } from '../timer-set.ts';
import { wallClockMs } from '../wall-clock.ts';

/** Options of the phones on one socket. */
export interface PhoneOptions {
  address: string;
  /** A free port by default. */
  port?: number;
  /** UDP by default. */
  transport?: PhoneTransport;
  /** Opens the socket; by default a socket of this machine. */
  openSocket?: OpenSocket;
  /** The values of RFC 3261 by default. */
  timing?: PhoneTiming;
  /** Decides how requests are answered; see `usualAnswer` for the default. */
  rule?: AnswerRule;
  /** Answers requests outside calls, such as REGISTER. */
  outsideRule?: OutsideRule;
  /** Record-Route values of a simulated proxy between these phones and the network. */
  recordRoutes?: readonly string[];
  /** Whether ledgers store whole messages rather than their bodies; false by default. */
  keepMessages?: boolean;
}

/** Options of an outgoing call. */
export interface PlaceOptions extends InviteOptions {
  /** Request-URI; by default the called name at the pod's address. */
  uri?: string;
  /** From, without a tag; by default made of the called name. */
  from?: string;
}

/** Decides whether a message gets lost; called again for each retransmission. */
export type LossRule = (message: SipMessage, way: LedgerEntry['way']) => boolean;

/** Answers a request outside calls; undefined for the default answer. */
export type OutsideRule = (request: SipMessage) => { status: number; parts: ResponseParts } | undefined;

const RFC_TIMING: PhoneTiming = { t1Ms: 500, t2Ms: 4000 };
const MAX_STRAYS_KEPT = 100;

/** Any number of simulated phones on one socket. Each call is a phone of its own, identified by Call-ID and tag. */
export class Phone implements PhoneLine {
  readonly local: SocketAddress;
  readonly transport: PhoneTransport;
  readonly timing: PhoneTiming;
  readonly timers: TimerSet = new TimerSet();
  readonly recordRoutes: readonly string[];
  rule: AnswerRule | undefined;
  /** Answers requests outside calls, such as SUBSCRIBE. */
  outsideRule: OutsideRule | undefined;
  /** Simulates packet loss. */
  loss: LossRule | undefined;
  /** Start lines of messages that match no call or transaction, and transport errors; at most 100. */
  readonly strays: string[] = [];
  readonly #socket: PhoneSocket;
  readonly #keepMessages: boolean;
  readonly #calls = new Map<string, PhoneCall>();
  readonly #named = new Map<string, PhoneCall>();
  readonly #clients = new Map<string, { transaction: PhoneClientTransaction; call: PhoneCall | undefined }>();
  readonly #servers = new Map<string, { transaction: PhoneServerTransaction; call: PhoneCall | undefined }>();
  #closed: Promise<void> | undefined;

  private constructor(socket: PhoneSocket, options: PhoneOptions) {
    this.#socket = socket;
    this.local = socket.local;
    this.transport = socket.transport;
    this.timing = options.timing ?? RFC_TIMING;
    this.rule = options.rule;
    this.outsideRule = options.outsideRule;
    this.recordRoutes = options.recordRoutes ?? [];
    this.#keepMessages = options.keepMessages ?? false;
  }

  /** Opens the socket. */
  static async open(options: PhoneOptions): Promise<Phone> {
    const open = options.openSocket ?? (options.transport === 'TCP' ? openTcp : openUdp);
    const at = { address: options.address, port: options.port ?? 0 };
    const socket = await open(at, {
      receive: (text, from) => {
        phone.receive(text, from);
      },
      failed: (reason) => {
        phone.stray(reason);
      },
    });
    const phone = new Phone(socket, options);
    return phone;
  }

  /** All calls including ended ones, oldest first. */
  get calls(): PhoneCall[] {
    return [...this.#calls.values()];
  }

  /** The latest call with this name. */
  named(name: string): PhoneCall | undefined {
    return this.#named.get(name);
  }

  /** Forgets an ended call; late messages for it count as strays. */
  forget(call: PhoneCall): void {
    const key = callKey(call.identity.callId, call.identity.localTag);
    if (this.#calls.get(key) !== call) return;
    this.#calls.delete(key);
    if (this.#named.get(call.name) === call) this.#named.delete(call.name);
  }

  /** Calls `name` through the pod at the address `pod`. */
  place(pod: SocketAddress, name: string, options: PlaceOptions = {}): PhoneCall {
    const uri = options.uri ?? `sip:${name}@${hostPort(pod)}`;
    const identity: CallIdentity = {
      name,
      side: 'caller',
      callId: `${this.word()}@${this.local.address}`,
      localTag: this.word(),
      local: options.from ?? `<sip:caller-of-${name}@${hostPort(this.local)}>`,
      remote: `<sip:${name}@${hostPort(pod)}>`,
    };
    const call = this.#add(identity, { remoteTag: '', remoteTarget: uri, routeSet: [] });
    call.place(options);
    return call;
  }

  /** Sends a request in every answered call once every `everyMs`, evenly spread; the returned function stops it. */
  keepSending(method: string, everyMs: number): () => void {
    let stopped = false;
    const round = (): void => {
      if (stopped) return;
      const talking = this.calls.filter((call) => call.state === 'answered');
      talking.forEach((call, index) => {
        this.timers.after((index / talking.length) * everyMs, () => {
          if (!stopped && call.state === 'answered') void call.request(method);
        });
      });
      this.timers.after(everyMs, round);
    };
    round();
    return () => {
      stopped = true;
    };
  }

  /** Closes the socket and stops all timers. */
  async close(): Promise<void> {
    this.timers.clear();
    await (this.#closed ??= this.#socket.close());
  }

  word(): string {
    return randomBytes(8).toString('hex');
  }

  /** Sends a request, `call` being undefined outside calls. */
  start(
    call: PhoneCall | undefined,
    text: string,
    to: SocketAddress,
    user: ClientUser,
  ): PhoneClientTransaction {
    const request = parseMessage(text);
    if (!(request instanceof SipMessage)) throw new Error(`the phone wrote an invalid message: ${text}`);
    const key = clientKeyOf(request.branch ?? '', request.method);
    const transaction = new PhoneClientTransaction({
      request,
      to,
      timing: this.timing,
      timers: this.timers,
      repeats: this.transport === 'UDP',
      ...user,
      send: (message, repeat) => {
        this.#send(call, message, { to, repeat });
      },
      finished: () => {
        this.#clients.delete(key);
      },
    });
    this.#clients.set(key, { transaction, call });
    return transaction;
  }

  send(call: PhoneCall, text: string, to: SocketAddress): void {
    this.#send(call, text, { to, repeat: false });
  }

  #send(call: PhoneCall | undefined, text: string, route: { to: SocketAddress; repeat: boolean }): void {
    const message = parseMessage(text);
    if (!(message instanceof SipMessage)) throw new Error(`the phone wrote an invalid message: ${text}`);
    call?.ledger.note(this.#entry(message, 'sent', route.repeat));
    if (this.loss?.(message, 'sent') === true) return;
    this.#socket.send(text, route.to);
  }

  /** Handles a message that arrived on the socket. */
  receive(text: string, from: SocketAddress): void {
    const message = parseMessage(text, from);
    if (!(message instanceof SipMessage)) this.stray(text);
    else if (this.loss?.(message, 'received') === true) return;
    else if (message.isRequest) this.#request(message, from);
    else this.#response(message);
  }

  #response(message: SipMessage): void {
    const known = this.#clients.get(clientKey(message) ?? '');
    if (known === undefined) {
      this.stray(message.text);
      return;
    }
    known.call?.ledger.note(this.#entry(message, 'received', known.transaction.completed));
    known.transaction.receive(message);
  }

  #request(message: SipMessage, from: SocketAddress): void {
    const known = this.#servers.get(serverKey(message) ?? '');
    const call = known?.call ?? this.#calls.get(callKey(message.callId, message.toTag));
    const copy = known?.transaction.request.method === message.method;
    call?.ledger.note(this.#entry(message, 'received', copy));
    if (message.method === 'ACK') {
      known?.transaction.acknowledge();
      call?.callee.acknowledge(message);
    } else if (copy) {
      known.transaction.again();
    } else {
      this.#newRequest(message, from, call);
    }
  }

  #newRequest(message: SipMessage, from: SocketAddress, known: PhoneCall | undefined): void {
    const call =
      known ?? (message.method === 'INVITE' && !message.toTag ? this.#incoming(message) : undefined);
    const transaction = this.#serve(message, from, call);
    if (message.method === 'CANCEL') this.#cancel(transaction);
    else if (call !== undefined) call.receive(transaction);
    else this.#answerOutsideCalls(transaction);
  }

  #incoming(invite: SipMessage): PhoneCall {
    const identity: CallIdentity = {
      name: parseUri(uriOf(invite.to))?.user ?? '',
      side: 'callee',
      callId: invite.callId,
      localTag: this.word(),
      local: invite.to,
      remote: withoutParam(invite.from, 'tag'),
    };
    const call = this.#add(identity, dialogOfRequest(invite));
    call.ledger.note(this.#entry(invite, 'received', false));
    return call;
  }

  #add(identity: CallIdentity, dialog: PhoneCall['dialog']): PhoneCall {
    const call = new PhoneCall(this, identity, dialog, new CallLedger());
    this.#calls.set(callKey(identity.callId, identity.localTag), call);
    this.#named.set(identity.name, call);
    return call;
  }

  #serve(request: SipMessage, from: SocketAddress, call: PhoneCall | undefined): PhoneServerTransaction {
    const key = serverKey(request) ?? '';
    const to = responseAddress(request, from);
    const transaction = new PhoneServerTransaction({
      request,
      from: to,
      timing: this.timing,
      timers: this.timers,
      repeats: this.transport === 'UDP',
      send: (text, repeat) => {
        this.#send(call, text, { to, repeat });
      },
      finished: () => {
        this.#servers.delete(key);
      },
    });
    this.#servers.set(key, { transaction, call });
    return transaction;
  }

  #cancel(cancel: PhoneServerTransaction): void {
    const invite = this.#servers.get(cancelKey(cancel.request) ?? '');
    const tag = invite?.call?.identity.localTag ?? this.word();
    cancel.respond(invite ? 200 : 481, buildResponse(cancel.request, invite ? 200 : 481, { toTag: tag }));
    if (invite !== undefined) invite.call?.callee.cancelled(invite.transaction);
  }

  /** Answers a request outside any call: by default 200 to OPTIONS, 481 to everything else. */
  #answerOutsideCalls(transaction: PhoneServerTransaction): void {
    const { request } = transaction;
    const answer = this.outsideRule?.(request);
    if (answer) {
      transaction.respond(answer.status, buildResponse(request, answer.status, answer.parts));
      return;
    }
    const isOptions = request.method === 'OPTIONS' && request.toTag === '';
    // A pod asks in an invented dialog on purpose, to see whether it gets 481.
    if (request.method !== 'OPTIONS') this.stray(request.text);
    const status = isOptions ? 200 : 481;
    const headers = [[H.Allow, PHONE_ALLOW] as const];
    transaction.respond(status, buildResponse(request, status, { toTag: this.word(), headers }));
  }

  #entry(message: SipMessage, way: LedgerEntry['way'], repeat: boolean): LedgerEntry {
    return {
      atMs: wallClockMs(),
      way,
      method: message.isRequest ? message.method : message.cseqMethod,
      status: message.isRequest ? 0 : message.status,
      cseq: message.cseq,
      contact: contactHostPort(message.get(H.Contact)),
      repeat,
      text: this.#keepMessages ? message.text : message.body,
    };
  }

  /** Records a message that matches no call or transaction. */
  stray(text: string): void {
    if (this.strays.length < MAX_STRAYS_KEPT) this.strays.push(text.split('\r\n', 1)[0] ?? '');
  }
}

function callKey(callId: string, localTag: string): string {
  return `${callId} ${localTag}`;
}

/** Where the response to a request goes (RFC 3261 §18.2.2, RFC 3581 §4). */
function responseAddress({ via }: SipMessage, from: SocketAddress): SocketAddress {
  return { address: from.address, port: via?.rport === undefined ? (via?.port ?? 5060) : from.port };
}
