import { BoundedMap } from '../../../common/bounded-map.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import { clientKey, type SipMessage } from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import type { Wire } from '../../transport/wire.ts';
import type { LocalGateways } from '../reach/local-gateways.ts';
import type { PodMessenger } from '../pod-messenger.ts';
import { keyOf } from './reconnections.ts';

/** How long a response may take, in ms: a re-INVITE may wait for someone to accept video. */
const ANSWERED_WITHIN_MS = 240_000;
/** Maximum number of requests that wait for a response; the oldest are forgotten first. */
const MAX_OPEN = 50_000;
/** Interval at which the pod checks whether an endpoint has connected again, in ms. */
export const RECONNECT_CHECK_MS = 1_000;
/** How long a call waits for an endpoint to connect again, in ms. */
export const ABSENT_MS = 300_000;
/** Maximum number of ended connections that other pods wait for. */
const MAX_ENDED = 20_000;

export interface SharedConnectionsParts {
  readonly connections: SipConnections;
  readonly localGateways: LocalGateways;
  readonly monotonicMs: () => number;
  readonly messenger: PodMessenger;
  readonly wheel: TimingWheel;
  readonly wire: Wire;
}

/** The connections of this pod over which other pods send requests: only the endpoint can open another one (design §4). */
export class SharedConnections {
  readonly #parts: SharedConnectionsParts;
  /** The pods that wait for responses, by the keys of their client transactions. */
  readonly #open: BoundedMap<string, string>;
  /** Ended connections that another pod needed. */
  readonly #ended = new Map<string, { pod: string; flow: Flow; untilMs: number }>();
  readonly #checks: RepeatedTask;

  constructor(parts: SharedConnectionsParts) {
    const { monotonicMs, wheel } = parts;
    this.#parts = parts;
    this.#open = new BoundedMap({ count: MAX_OPEN, age: { ms: ANSWERED_WITHIN_MS, nowMs: monotonicMs } });
    this.#checks = new RepeatedTask(wheel, RECONNECT_CHECK_MS, () => {
      for (const [key, ended] of this.#ended) if (this.#isOver(ended)) this.#ended.delete(key);
      return this.#ended.size > 0;
    });
  }

  /** Sends a request for another pod, and reports to that pod if this fails. */
  send(pod: string, flow: Flow, request: SipMessage, { text = request.text, mayConnect = false } = {}): void {
    const { connections, messenger, wire } = this.#parts;
    const key = clientKey(request);
    const failed = (): void => {
      if (key !== undefined) messenger.send(pod, { kind: 'unsent', key });
    };
    if (flow.transport !== 'UDP' && !mayConnect && !this.#isOpen(flow)) {
      this.#await(pod, flow);
      failed();
      return;
    }
    if (key !== undefined && request.method !== 'ACK') this.#open.set(key, pod);
    // A message counts as sent, in traces too, only once its connection stands.
    if (flow.transport === 'UDP' || connections.hasConnection(flow)) wire.send(flow, text, failed);
    else
      connections.open(flow, (isOpen) => {
        if (isOpen) wire.send(flow, text, failed);
        else failed();
      });
  }

  /** Passes a response on to the pod whose request it answers; false if there is none. */
  passBack(response: SipMessage, flow: Flow): boolean {
    if (this.#open.size === 0) return false;
    const pod = this.#open.get(clientKey(response) ?? '');
    return (
      pod !== undefined && this.#parts.messenger.send(pod, { kind: 'handle', flow, text: response.text })
    );
  }

  #isOpen(flow: Flow): boolean {
    return this.#parts.connections.hasConnection(flow) && !this.#parts.localGateways.isCut(flow);
  }

  /** Tells the pod as soon as the endpoint has opened this connection again, from the same address and port. */
  #await(pod: string, flow: Flow): void {
    if (this.#ended.size >= MAX_ENDED) return;
    this.#ended.set(`${pod} ${keyOf(flow)}`, { pod, flow, untilMs: this.#parts.monotonicMs() + ABSENT_MS });
    this.#checks.wake();
  }

  #isOver({ flow, pod, untilMs }: { pod: string; flow: Flow; untilMs: number }): boolean {
    const isBack = this.#isOpen(flow);
    if (isBack) this.#parts.messenger.send(pod, { kind: 'connected', flow });
    return isBack || this.#parts.monotonicMs() >= untilMs;
  }
}
