import { BoundedMap } from '../../common/bounded-map.ts';
import { clientKey, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Flow, Send } from '../transport/flow.ts';
import { fallbackOf } from './fallback.ts';

const MAX_BYTES = 2 * 1024 * 1024;

/** The last ACKs for connections of other pods. They have no transaction that would try another way if a connection has ended. */
export class EmittedAcks {
  readonly #send: Send;
  readonly #acks = new BoundedMap<string, { flow: Flow; text: string }>({
    bytes: { max: MAX_BYTES, of: ({ text }) => text.length },
  });

  constructor(send: Send) {
    this.#send = send;
  }

  add(flow: Flow, text: string): void {
    const ack = parseMessage(text);
    if (ack instanceof SipMessage) this.#acks.set(clientKey(ack) ?? '', { flow, text });
  }

  /** That pod could not send a request. */
  unsent(key: string): void {
    const ack = this.#acks.get(key);
    const again = ack && fallbackOf(ack.flow, ack.text);
    this.#acks.delete(key);
    if (again) this.#send(again.flow, again.text);
  }
}
