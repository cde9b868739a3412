import { isDeepStrictEqual } from 'node:util';
import { formatHostPort } from '../../../common/host-port.ts';
import { MEMORY_SHARES } from '../../../runtime/memory-shares.ts';
import type { AddressAndPort } from '../../../schema/address.ts';
import type { HepSettings } from '../../../schema/capture-settings.ts';
import type { Cdr } from '../../../schema/cdr.ts';
import { podNameOf } from '../../../schema/member-id.ts';
import type { ProxyConfig } from '../../../schema/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { PAYLOAD } from './hep-encoder.ts';
import { HepSender } from './hep-sender.ts';

/** Sends what happens in a pod to the HEP collector, while the settings name one. */
export class HepExport {
  readonly #runtime: Runtime;
  readonly #name: string;
  /** Source and destination of what is no SIP message. */
  readonly #self: AddressAndPort;
  #settings: HepSettings | undefined;
  #sender: HepSender | undefined;

  constructor(runtime: Runtime, { mesh, pod, podUid }: ProxyConfig) {
    this.#runtime = runtime;
    this.#name = podUid === undefined ? pod : podNameOf(pod);
    this.#self = mesh.bind;
  }

  /** Turns the export on, changes it, or turns it off. */
  replace(settings: HepSettings | undefined): void {
    if (isDeepStrictEqual(settings, this.#settings)) return;
    void this.stop();
    this.#settings = settings;
    const { log } = this.#runtime;
    if (!settings) {
      log.info('HEP turned off');
      return;
    }
    this.#sender = new HepSender(this.#runtime, settings, { name: this.#name, maxBytes: MEMORY_SHARES.hep });
    log.info('HEP turned on', { collector: formatHostPort(settings.address.address, settings.address.port) });
  }

  /** Resolves when the last packets have left, or have had their time. */
  async stop(): Promise<void> {
    const sender = this.#sender;
    this.#sender = undefined;
    await sender?.close();
  }

  /** Takes a CDR as its line of JSON. */
  sendCdr(line: string): void {
    if (!this.#sender) return;
    const payload = Buffer.from(line).toString('latin1');
    const { clock, wallMs } = this.#runtime;
    this.#sender.send({
      kind: PAYLOAD.cdr,
      atMs: wallMs() + clock.offsetMs(),
      protocol: 'UDP',
      source: this.#self,
      destination: this.#self,
      correlationId: (JSON.parse(payload) as Cdr).callId,
      payload,
    });
  }
}
