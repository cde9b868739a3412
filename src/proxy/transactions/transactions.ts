// The transaction layer (RFC 3261 §17). The state machines themselves have no I/O; this file feeds them messages and
// timers, and performs their effects. It also moves a request between paths, and handles failures of pods that send for
// this one.

import { TransientMap } from '../../common/transient-map.ts';
import { viaOver } from '../../dialog/addresses/hop.ts';
import {
  cancelKey,
  clientKey,
  clientKeyOf,
  createInviteClient,
  createInviteServer,
  createNonInviteClient,
  createNonInviteServer,
  parseMessage,
  serverKey,
  SipMessage,
  step,
  type ClientTransaction,
  type Effect,
  type Input,
  type TimerConfig,
  type TransactionOptions,
} from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import { isOtherWay, sentByFlow, type Flow, type Send } from '../transport/flow.ts';
import type { Path } from '../transport/path.ts';
import type { ConfirmedSources } from './confirmed-sources.ts';
import { FinishedTransactions, type Finished } from './finished.ts';
import { dismissals } from './guessed-answers.ts';
import type { ClientHandle, ClientRequest, ClientUser, ServerEntry, ServerHandle } from './handles.ts';
import type { LargeRequests } from './large-requests.ts';
import { LegQueues, type LegQueuesParts } from './leg-queues.ts';
import { PathWalk, SILENCE_LIMIT_MS, type WalkedRequest } from './path-walk.ts';
import type { RepeatedAnswers } from './repeated-answers.ts';
import { acceptsInvite, report } from './responses.ts';
import { isRepeated, isWithoutResponse, newRunning, type Running } from './running.ts';
import { SilentRequests } from './silent-requests.ts';
import { bytesOf, FINISHED_BYTES, LATE_USER_BYTES, type TransactionAccount } from './transaction-bytes.ts';
import { TransactionTimers } from './transaction-timers.ts';

/** The server asks to be left alone for a while (RFC 3261 §21.5.4). */
const UNAVAILABLE = 503;

export interface TransactionParts extends LegQueuesParts {
  /** The flow of a dead pod, as this pod may use it. */
  readonly withoutPod: (flow: Flow) => Flow;
  readonly confirmed: ConfirmedSources;
  readonly largeRequests: LargeRequests;
  /** Called with the destination of each request that got no answer, or this 503. A request with a list of paths tells that list instead. */
  readonly noteFailure: (flow: Flow, unavailable?: SipMessage) => void;
  readonly repeatedAnswers: RepeatedAnswers;
  readonly send: Send;
  readonly timers: TimerConfig;
}

/** The three sets of options, which all transactions share to save memory. */
type SharedOptions = Readonly<Record<'fromStrangers' | 'overDatagrams' | 'overStreams', TransactionOptions>>;

/**
 * A finished server transaction. An `accepted` INVITE absorbs retransmissions; any other request gets its response
 * again.
 */
type FinishedServer = Finished & ServerEntry['tx'] & Pick<ServerEntry, 'flow'>;
/** A finished client transaction. Only that of an INVITE keeps its user, which gets each further 2xx. */
type FinishedClient = Finished & Pick<Running, 'user' | 'walk'>;

/** All transactions of the pod: matches messages to them and performs their effects. */
export class Transactions {
  readonly legs: LegQueues;
  readonly silent: SilentRequests;
  readonly #servers = new TransientMap<Running>();
  readonly #clients = new TransientMap<Running>();
  readonly #finishedServers: FinishedTransactions<FinishedServer>;
  readonly #finishedClients: FinishedTransactions<FinishedClient>;
  /** The client transactions whose requests another pod sends, and when each began. */
  readonly #overOtherPods = new Map<Running, number>();
  readonly #runtime: Runtime;
  readonly #timers: TransactionTimers;
  #options: SharedOptions;
  readonly #parts: TransactionParts;
  #bytes = 0;

  constructor(runtime: Runtime, parts: TransactionParts) {
    this.#runtime = runtime;
    this.legs = new LegQueues(runtime.wheel, parts);
    this.silent = new SilentRequests(runtime.wheel, this.#clients);
    this.#finishedServers = new FinishedTransactions(runtime);
    this.#finishedClients = new FinishedTransactions(runtime);
    this.#timers = new TransactionTimers(runtime, (running, timer) => {
      this.#apply(running, { type: 'timer', timer });
    });
    this.#options = sharedOptions(parts.timers);
    this.#parts = parts;
  }

  get timers(): TimerConfig {
    return this.#options.overDatagrams.timers;
  }

  /** Transactions that are open keep their timers. */
  set timers(timers: TimerConfig) {
    this.#options = sharedOptions(timers);
  }

  get count(): number {
    return this.#servers.size + this.#clients.size + this.#finishedServers.size + this.#finishedClients.size;
  }

  /** Estimated memory of all transactions. */
  get bytes(): number {
    return this.#bytes + this.#finishedServers.bytes + this.#finishedClients.bytes;
  }

  /** The transaction that a retransmission or a hop-by-hop ACK belongs to. */
  find(request: SipMessage): ServerEntry | undefined {
    const server = this.#findServer(serverKey(request));
    // The ACK of a 2xx goes from end to end.
    return request.method === 'ACK' && server?.tx.state === 'accepted' ? undefined : server;
  }

  hasServer(key: string): boolean {
    return this.#findServer(key) !== undefined;
  }

  hasClient(branch: string, method: string): boolean {
    const key = clientKeyOf(branch, method);
    return (this.#clients.get(key) ?? this.#finishedClients.get(key)) !== undefined;
  }

  /** Gives a request to the transaction that {@link find} named. If it has come another way, responses take that, too. */
  receiveAgain(server: ServerEntry, request: SipMessage, flow: Flow = server.flow): void {
    const running = this.#runningOf(server);
    const back = isOtherWay(flow, server.flow) ? flow : server.flow;
    if (running && back !== server.flow) running.newFlow = back;
    if (request.method === 'ACK') this.#parts.confirmed.noteAck(server.flow, request, server.tx.response);
    if (running) this.#apply(running, { type: 'request', message: request });
    else if (server.tx.response !== '') this.#parts.send(back, server.tx.response);
  }

  /** The INVITE that a CANCEL refers to (RFC 3261 §9.2). */
  findCancelled(cancel: SipMessage): ServerEntry | undefined {
    return this.#findServer(cancelKey(cancel));
  }

  /** Opens a server transaction; undefined for a request without a usable Via. */
  openServer(request: SipMessage, flow: Flow, account?: TransactionAccount): ServerHandle | undefined {
    const key = serverKey(request);
    if (key === undefined) return undefined;
    const mayBeForged =
      request.method === 'INVITE' && account === undefined && !this.#parts.confirmed.has(flow);
    const options = mayBeForged ? this.#options.fromStrangers : this.#optionsFor(flow);
    // A forwarded request gets the UDP timers: its pod may forward it again, whatever the transport of the sender.
    const ofNonInvite = flow.via === undefined ? options : this.#options.overDatagrams;
    const tx =
      request.method === 'INVITE' ? createInviteServer(options) : createNonInviteServer(request, ofNonInvite);
    const handle: ServerHandle = { tx, key, request, flow, cancel: undefined };
    const running = newRunning(this.#servers, handle, account);
    this.#servers.set(key, running);
    this.#apply(running, { type: 'start' });
    return handle;
  }

  /** Sends a response; does nothing if a final one was sent before. */
  respond(server: ServerHandle, status: number, text: string): void {
    const running = this.#runningOf(server);
    if (!running) return;
    this.#apply(running, { type: 'respond', status, text });
    // The request is freed, as retransmissions need only the response. An accepted INVITE stays: more 2xx are made from it.
    if (status < 200 || running.isOver || server.tx.state === 'accepted') return;
    running.handle = { tx: server.tx, key: server.key, flow: server.flow };
    this.#measure(running);
  }

  /** Retransmits a 2xx to an INVITE; false if its transaction is not found. */
  respondAgain(text: string): boolean {
    const response = parseMessage(text);
    const running = response instanceof SipMessage ? this.#servers.get(serverKey(response) ?? '') : undefined;
    if (running) this.#apply(running, { type: 'respond', status: 200, text });
    return running !== undefined;
  }

  /** Sends the last response and all later ones along another flow, too. A pod that has forwarded the request still waits for them. */
  respondAlong(key: string, flow: Flow, last: string): void {
    const running = this.#servers.get(key);
    if (running) running.newFlow = flow;
    this.#parts.send(flow, last);
  }

  /** Frees the request and the CANCEL handler of an INVITE that has got its 2xx and needs no other response. */
  release(server: ServerHandle): void {
    const running = this.#runningOf(server);
    if (running) this.#finish(running, running.endsAtMs);
  }

  /** Replaces the user of an INVITE that has its 2xx, so that whatever the former one refers to can be freed. */
  handOn(branch: string, user: ClientUser): void {
    const running = this.#clients.get(clientKeyOf(branch, 'INVITE'));
    if (!running?.user) return;
    running.user = user;
    if (running.handle.tx.state === 'accepted') this.#finish(running, running.endsAtMs);
  }

  /** Closes the transaction of a request that will get no response. */
  abandon(server: ServerHandle): void {
    const running = this.#runningOf(server);
    if (running) this.#forget(running);
  }

  isRepeated({ key }: Pick<ClientHandle, 'key'>): boolean {
    const running = this.#clients.get(key);
    return running !== undefined && isRepeated(running);
  }

  /** Stops retransmitting an INVITE, but still takes its responses. */
  stopRepeats({ key }: Pick<ClientHandle, 'key'>): void {
    const running = this.#clients.get(key);
    if (running) this.#timers.stop(running, 'A');
  }

  /** Stops waiting for the response to a request: its user sees a timeout. */
  giveUp(client: Pick<ClientHandle, 'key'>): void {
    const running = this.#clients.get(client.key);
    if (running?.handle !== client) return;
    this.#forget(running);
    this.silent.report(running);
    running.user?.failed('timeout');
    if (running.leg) this.legs.review(running.leg, running);
  }

  /** The pod with the connection for a request could not send it; see `SharedConnections`. */
  unsent(key: string, pod: string): void {
    const running = this.#clients.get(key);
    if (running && running.transmitter?.unsent() !== true) this.#notSentBy(pod, running);
  }

  /** A pod has died, and its connections with it. Requests that were sent after `untilMs` have gone through its next process. */
  podDied(pod: string, untilMs = Infinity): void {
    for (const { handle } of this.#servers.values()) {
      const { flow, tx } = handle as ServerEntry;
      // The dead pod may not have sent the refusal of an INVITE, and over a connection no timer retransmits it.
      if (flow.via === pod && tx.state === 'completed')
        this.#parts.send(this.#parts.withoutPod(flow), tx.response);
    }
    for (const [running, sentMs] of [...this.#overOtherPods])
      if (sentMs <= untilMs) this.#lostWith(pod, running);
  }

  #lostWith(pod: string, running: Running): void {
    const handle = running.handle as ClientHandle;
    const isThrough = (handle.heardAt ?? handle.flow.via) === pod;
    // A request with further paths goes on.
    if (isThrough && !(running.walk && isWithoutResponse(running.handle))) handle.hasLostGateway = true;
    if (isWithoutResponse(running.handle)) this.#notSentBy(pod, running);
    else if (isThrough && handle.tx.state === 'proceeding') this.giveUp(handle);
  }

  /** Gives a response to its client transaction; false if there is none. A 2xx to an INVITE may be malformed. */
  receiveResponse(response: SipMessage, from?: Flow): boolean {
    const key = clientKey(response) ?? '';
    const running = this.#clients.get(key);
    if (!running) return this.#receiveLate(this.#finishedClients.get(key), response, from);
    this.silent.responded(running, response, from);
    if (!running.walk && running.handle.tx.state === 'accepted' && acceptsInvite(response))
      this.#parts.repeatedAnswers.note(response, from);
    if (running.walk) running.walk.receive(response, from, this.#parts.pod);
    else this.#accept(running, response);
    if (from && response.status < 200 && response.method === 'INVITE') this.#noteReceiver(running, from);
    return true;
  }

  /** A retransmission may have taken another gateway than the flow names, and the responses then come through that pod. */
  #noteReceiver(running: Running, { via }: Flow): void {
    const handle = running.handle as ClientHandle;
    if (running.isOver || (via === handle.flow.via && handle.heardAt === undefined)) return;
    handle.heardAt = via ?? this.#parts.pod;
    this.#overOtherPods.set(running, this.#runtime.monotonicMs());
  }

  #receiveLate(finished: FinishedClient | undefined, response: SipMessage, from: Flow | undefined): boolean {
    if (finished?.walk) {
      finished.walk.receive(response, from, this.#parts.pod);
    } else if (finished && acceptsInvite(response)) {
      this.#parts.repeatedAnswers.note(response, from);
      report(response, finished.user);
    }
    return finished !== undefined;
  }

  #accept(running: Running, response: SipMessage): void {
    this.#parts.confirmed.noteAnswer(running.handle.flow);
    running.transmitter?.receive(response);
    if (response.status >= 200) running.transmitter = undefined;
    this.#apply(running, { type: 'response', status: response.status, message: response });
  }

  /** Sends a request and reports what becomes of it. */
  openClient(request: ClientRequest, user: ClientUser): ClientHandle {
    const handle: ClientHandle = {
      tx: this.#newClient(request),
      key: clientKeyOf(request.branch, request.method),
      flow: request.flow,
    };
    const running = newRunning(this.#clients, handle, request.account);
    running.user = user;
    running.mayRetransmit = request.mayRetransmit;
    this.#clients.set(handle.key, running);
    this.silent.watch(running, request);
    const { flow, leg } = request;
    if (flow.list) running.walk = new PathWalk(this.#runtime, flow, flow.list, this.#walked(running, handle));
    if (leg && (flow.list ?? flow.via)) this.legs.add(leg, running);
    this.#startClient(running, handle);
    if (request.hasNext === true) this.#limitSilence(running, handle);
    return handle;
  }

  #walked(running: Running, handle: ClientHandle): WalkedRequest {
    const { isStalled, send } = this.#parts;
    const isInvite = handle.tx.kind === 'invite-client';
    const { request } = handle.tx;
    return {
      isInvite,
      silenceCounts: ({ via = '' }) => !isStalled(via) && running.mayRetransmit?.() !== false,
      restart: (flow) => {
        const text = viaOver(handle.tx.request, flow.transport);
        this.#timers.stopAll(running);
        handle.flow = flow;
        handle.tx = this.#newClient({ flow, method: isInvite ? 'INVITE' : '', text });
        this.#startClient(running, handle);
      },
      sendCopy: (path) => {
        if (path.via !== undefined) this.#overOtherPods.set(running, this.#runtime.monotonicMs());
        send(path, viaOver(handle.tx.request, path.transport), () => running.walk?.failed(path));
      },
      accept: (response, path) => {
        this.#endWalk(running, path);
        if (!running.isOver) this.#accept(running, response);
        else if (acceptsInvite(response)) report(response, running.user);
      },
      dismiss: (path, response) => {
        // The empty `failed` callback keeps `send` from trying other paths for these requests.
        if (isInvite)
          for (const text of dismissals(request, path.transport, response)) send(path, text, () => undefined);
      },
      fail: this.#apply.bind(this, running, { type: 'transportError' }),
    };
  }

  /** Moves the transaction to the path that has responded, so that a CANCEL and the ACK of a rejection take that path. */
  #endWalk(running: Running, path: Path | undefined): void {
    const { handle, walk } = running;
    if (!walk?.awaitsMore) running.walk = undefined;
    if (!path || !isWithoutResponse(handle)) return;
    running.transmitter = undefined;
    handle.flow = path;
    handle.tx.request = viaOver(handle.tx.request, path.transport);
  }

  #startClient(running: Running, handle: ClientHandle): void {
    if (handle.flow.via !== undefined) this.#overOtherPods.set(running, this.#runtime.monotonicMs());
    running.transmitter = this.#parts.largeRequests.transmitterOf(running, handle);
    this.#apply(running, { type: 'start' });
  }

  /** Tries the next server if this one has not answered at all (RFC 3263 §4.3). */
  #limitSilence(running: Running, handle: ClientHandle): void {
    new SilenceTimer(this.#runtime, SILENCE_LIMIT_MS, () => {
      if (running.isOver || !isWithoutResponse(handle)) return;
      if (running.mayRetransmit?.() === false) this.#limitSilence(running, handle);
      else this.#notSent(running, handle.flow);
    });
  }

  #newClient({ flow, method, text }: Pick<ClientRequest, 'flow' | 'method' | 'text'>): ClientTransaction {
    const create = method === 'INVITE' ? createInviteClient : createNonInviteClient;
    return create(text, this.#optionsFor(flow));
  }

  #optionsFor({ transport }: Flow): TransactionOptions {
    return transport === 'UDP' ? this.#options.overDatagrams : this.#options.overStreams;
  }

  #findServer(key = ''): ServerEntry | undefined {
    const running = this.#servers.get(key);
    if (running) return running.handle as ServerEntry;
    const finished = this.#finishedServers.get(key);
    return finished && { key, flow: finished.flow, tx: finished };
  }

  #runningOf(server: ServerEntry): Running | undefined {
    const running = this.#servers.get(server.key);
    return running?.handle === server ? running : undefined;
  }

  #apply(running: Running, input: Input): void {
    const effects = step(running.handle.tx, input, this.#runtime.monotonicMs());
    for (const effect of effects) this.#perform(running, effect);
    this.#measure(running);
    if (running.leg) this.legs.review(running.leg, running);
  }

  #measure(running: Running): void {
    const { handle } = running;
    const received = 'request' in handle ? handle.request.text.length : 0;
    const bytes = running.isOver ? 0 : received + bytesOf(handle.tx);
    this.#bytes += bytes - running.bytes;
    if (running.account) running.account.bytes += bytes - running.bytes;
    running.bytes = bytes;
  }

  #perform(running: Running, effect: Effect): void {
    switch (effect.type) {
      case 'send':
        this.#transmit(running, effect.text);
        return;
      case 'deliver':
        this.#deliver(running, effect.message);
        return;
      case 'timeout':
        if (!running.walk) this.#parts.noteFailure(running.handle.flow);
        running.user?.failed('timeout');
        return;
      case 'transportFailed':
        running.user?.failed('transport');
        return;
      case 'setTimer':
        if (effect.timer === 'J' || effect.timer === 'K')
          this.#finish(running, this.#runtime.monotonicMs() + effect.delayMs);
        else this.#timers.start(running, effect.timer, effect.delayMs);
        return;
      case 'clearTimer':
        this.#timers.stop(running, effect.timer);
        return;
      case 'finished':
        this.#forget(running);
    }
  }

  /** Gives a response to the user. A completed transaction then drops its user, so that the user's memory can be freed. */
  #deliver(running: Running, response: SipMessage): void {
    const { handle, user } = running;
    if (handle.tx.state === 'completed') running.user = undefined;
    if (response.status === UNAVAILABLE) this.#parts.noteFailure(handle.flow, response);
    report(response, user);
  }

  #transmit(running: Running, text: string): void {
    // A response that could not be sent changes nothing (RFC 6026 §8.8), so its failure is not reported.
    if (running.user === undefined) {
      this.#parts.send(running.handle.flow, text);
      if (running.newFlow) this.#parts.send(running.newFlow, text);
      if (running.handle.tx.kind === 'invite-server') this.#repeatToSentBy(running, text);
      return;
    }
    const { handle, transmitter, walk } = running;
    const path = walk?.inUse[0] ?? handle.flow;
    const failed = (): void => {
      // The failure of a path counts no more once another one has brought a response.
      if (!walk || isWithoutResponse(handle)) this.#notSent(running, path);
    };
    if (transmitter) transmitter.transmit(failed);
    else this.#parts.send(handle.flow, text, failed);
    walk?.repeat();
  }

  /**
   * Sends a retransmitted final response to the port of the Via, too. After a provisional response, the caller no longer
   * retransmits, so nothing tells the pod that `rport` is stale.
   */
  #repeatToSentBy(running: Running, response: string): void {
    const { flow, tx } = running.handle;
    const sentBy = running.isAnswered ? sentByFlow(response, flow) : undefined;
    running.isAnswered = tx.state !== 'proceeding';
    if (sentBy) this.#parts.send(sentBy, response);
  }

  #notSentBy(pod: string, running: Running): void {
    const { handle, walk } = running;
    const path = walk ? walk.inUse.find(({ via }) => via === pod) : handle.flow;
    if (path && (path.via ?? pod) === pod) this.#notSent(running, path);
  }

  #notSent(running: Running, path: Path): void {
    const { transport, via } = path;
    // Earlier requests of the leg through the same pod fail first, to keep the order. Datagrams go around a stalled pod at
    // their next retransmission, and that of a later request may come first.
    const earlier = transport === 'UDP' && via !== undefined ? this.legs.before(running).at(-1) : undefined;
    if (earlier && via !== undefined && earlier.handle.flow.via === via) this.#notSentBy(via, earlier);
    this.silent.report(running);
    if (!running.walk) this.#parts.noteFailure(path);
    if (running.walk && isWithoutResponse(running.handle)) running.walk.failed(path);
    else this.#apply(running, { type: 'transportError' });
  }

  /** Keeps only what retransmissions need, until the last timer would fire. */
  #finish(running: Running, untilMs: number): void {
    const {
      account,
      handle: { flow, key, tx },
    } = running;
    this.#forget(running);
    if ('response' in tx) {
      const { response, state } = tx;
      const bytes = FINISHED_BYTES + key.length + response.length;
      this.#finishedServers.add(key, { account, bytes, flow, response, state }, untilMs);
    } else {
      const user = tx.state === 'accepted' ? running.user : undefined;
      const bytes = FINISHED_BYTES + (user ? LATE_USER_BYTES : 0);
      this.#finishedClients.add(key, { account, bytes, user, walk: user && running.walk }, untilMs);
    }
  }

  #forget(running: Running): void {
    const { handle, table } = running;
    running.isOver = true;
    running.walk?.end();
    this.#timers.stopAll(running);
    if (table.get(handle.key) === running) table.delete(handle.key);
    if (this.#overOtherPods.size > 0) this.#overOtherPods.delete(running);
    this.#measure(running);
  }
}

function sharedOptions(timers: TimerConfig): SharedOptions {
  return {
    fromStrangers: { reliable: false, timers, mayBeForged: true },
    overDatagrams: { reliable: false, timers },
    overStreams: { reliable: true, timers },
  };
}
