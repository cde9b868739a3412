import { HOUR_MS } from '../../common/time-units.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import { SourceTable } from '../base/source-table.ts';
import type { Flow } from '../transport/flow.ts';
import type { NamedSources } from '../transport/named-sources.ts';
import { requestHash } from './request-hash.ts';

/** The sources of datagrams that are known to be real. Any other may be forged, to aim the pod's responses at a third party. */
export class ConfirmedSources {
  readonly #named: NamedSources;
  readonly #nowMs: () => number;
  /** When each source last showed that it gets what the pod sends. */
  readonly #answeredAtMs = new SourceTable<number>();

  constructor(named: NamedSources, nowMs: () => number) {
    this.#named = named;
    this.#nowMs = nowMs;
  }

  has(flow: Flow): boolean {
    if (flow.transport !== 'UDP' || this.#named.has(flow)) return true;
    return this.#nowMs() - (this.#answeredAtMs.find(flow.address) ?? -Infinity) < HOUR_MS;
  }

  /** A request of the pod along this flow has got a response. */
  noteAnswer(flow: Flow): void {
    if (!this.has(flow)) this.#answeredAtMs.set(flow.address, this.#nowMs());
  }

  /**
   * Confirms the source of an ACK that has the response's To tag. Not if the pod derived that tag from the request, as
   * a forger could.
   */
  noteAck(flow: Flow, ack: SipMessage, response: string): void {
    if (this.has(flow) || ack.toTag === '' || ack.toTag === requestHash(ack)) return;
    const sent = parseMessage(response);
    if (sent instanceof SipMessage && sent.toTag === ack.toTag) this.noteAnswer(flow);
  }
}
