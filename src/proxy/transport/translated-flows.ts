import { BoundedMap } from '../../common/bounded-map.ts';
import { SIP_PORT } from '../../common/transport.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import type { Flow } from './flow.ts';

/** After this long without a datagram, a NAT, a load balancer or a Service may have given a flow to another host, in ms. */
const IDLE_MS = 30_000;
/** Anybody can send datagrams. A flow that is displaced only counts as idle. */
const MAX_FLOWS = 20_000;

/** What is known of the host at the far end of a flow. */
export interface FlowUse {
  /** The flow has led to the same host since this time of the wall clock. */
  readonly sinceMs: number;
  /** host:port in the Via of its requests; undefined if it has only responded. */
  readonly sender?: string | undefined;
}

/** Follows the flows over UDP whose address may stand for several hosts: those with another host in Via, and those of probed targets. */
export class TranslatedFlows {
  readonly #targetHosts: TargetHosts;
  readonly #nowMs: () => number;
  readonly #uses: BoundedMap<string, FlowUse>;
  /** Spares all work as long as no address is translated. */
  #hasAny = false;

  constructor(targetHosts: TargetHosts, nowMs: () => number) {
    this.#targetHosts = targetHosts;
    this.#nowMs = nowMs;
    this.#uses = new BoundedMap({ count: MAX_FLOWS, age: { ms: IDLE_MS, nowMs } });
  }

  /** A socket of this pod has read a message. */
  note(message: SipMessage, flow: Flow): void {
    if (flow.transport !== 'UDP') return;
    const via = message.isRequest ? message.via : undefined;
    const begins = via
      ? via.host !== flow.address
      : message.method === 'OPTIONS' && this.#targetHosts.has(flow.address);
    if (begins || this.#hasAny) this.#use(flow, via, begins);
  }

  #use(flow: Flow, via: SipMessage['via'], begins: boolean): void {
    const key = keyOf(flow);
    const known = this.#uses.get(key);
    if (!begins && !known) return;
    // Like `flat`, join() makes a string that does not keep the message in memory.
    const sender = via ? [via.host, via.port ?? SIP_PORT].join(':') : known?.sender;
    const isOther = known?.sender !== undefined && known.sender !== sender;
    this.#hasAny = true;
    this.#uses.set(key, { sinceMs: isOther ? this.#nowMs() : (known ?? this.#idle()).sinceMs, sender });
  }

  useOf(flow: Flow): FlowUse {
    return this.#uses.get(keyOf(flow)) ?? this.#idle();
  }

  #idle(): FlowUse {
    return { sinceMs: this.#nowMs() - IDLE_MS };
  }
}

function keyOf({ address, listener, port }: Flow): string {
  return [listener, address, port].join(' ');
}
