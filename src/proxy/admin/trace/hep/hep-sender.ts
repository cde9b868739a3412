import { setTimeout as sleep } from 'node:timers/promises';
import { maskForExport } from '../../../base/credential-headers.ts';
import type { FindAddresses } from '../../../../runtime/address-lookup.ts';
import type { HepSettings } from '../../../../schema/config/capture-settings.ts';
import type { Runtime } from '../../../base/runtime.ts';
import { CollectorLink } from './collector-link.ts';
import type { SocketEvents } from './collector-socket.ts';
import { HepEncoder, type HepContent } from './hep-encoder.ts';

/** Memory of a waiting packet besides its payload. */
const ENTRY_BYTES = 300;
/** The most bytes that are sent in one turn of the event loop, before SIP messages are handled again. */
const BATCH_BYTES = 256 * 1024;
/** How long a pod that stops waits for the collector to take the last packets. */
const LAST_WAIT_MS = 500;
const POLL_MS = 10;

/** Sends packets to one collector, with their secrets masked. They wait in a bounded queue, so no call waits for them. */
export class HepSender {
  readonly #runtime: Runtime;
  readonly #encoder: HepEncoder;
  readonly #link: CollectorLink;
  readonly #maxBytes: number;
  readonly #queue: HepContent[] = [];
  #bytes = 0;
  #isScheduled = false;

  constructor(
    runtime: Runtime,
    settings: HepSettings,
    { find, name, maxBytes }: { find: FindAddresses; name: string; maxBytes: number },
  ) {
    this.#runtime = runtime;
    this.#encoder = new HepEncoder(name, settings.password);
    this.#maxBytes = maxBytes;
    const events: Omit<SocketEvents, 'failed'> = {
      ready: () => {
        this.#schedule();
      },
      written: (packets, error) => {
        for (let count = 0; count < packets; count++)
          runtime.metrics.countHepPacket(error ? 'failed' : 'sent');
      },
    };
    this.#link = new CollectorLink(runtime, settings, events, find);
  }

  send(content: HepContent): void {
    if (this.#bytes + bytesOf(content) > this.#maxBytes) {
      this.#runtime.metrics.countHepPacket('dropped');
      return;
    }
    this.#bytes += bytesOf(content);
    this.#queue.push(content);
    this.#schedule();
  }

  /** Waits briefly for the queued packets to be sent, and closes the socket. */
  async close(): Promise<void> {
    for (let waitedMs = 0; waitedMs < LAST_WAIT_MS && !this.#isIdle; waitedMs += POLL_MS)
      await sleep(POLL_MS);
    this.#link.close();
    this.#runtime.metrics.hepPackets.inc({ outcome: 'dropped' }, this.#queue.splice(0).length);
  }

  get #isIdle(): boolean {
    return this.#queue.length === 0 && this.#link.ready !== undefined;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#queue.length === 0 || !this.#link.ready) return;
    this.#isScheduled = true;
    setImmediate(this.#sendBatch);
  }

  /** Sends one batch from the queue. The socket reports when it is ready for the next. */
  readonly #sendBatch = (): void => {
    this.#isScheduled = false;
    const socket = this.#link.ready;
    if (!socket) return;
    const packets: Buffer[] = [];
    const restBytes = this.#bytes - BATCH_BYTES;
    for (const content of this.#queue) {
      if (this.#bytes <= restBytes) break;
      this.#bytes -= bytesOf(content);
      packets.push(this.#encoder.encode({ ...content, payload: maskForExport(content.payload) }));
    }
    this.#queue.splice(0, packets.length);
    socket.send(packets);
  };
}

function bytesOf({ payload }: HepContent): number {
  return ENTRY_BYTES + payload.length;
}
