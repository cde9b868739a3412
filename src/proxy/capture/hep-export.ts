import { isDeepStrictEqual } from 'node:util';
import { MEMORY_SHARES } from '../../runtime/memory-shares.ts';
import type { HepSettings } from '../../schema/config/capture-settings.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { cseqMethodIn } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { CapturedEvent } from './captured-event.ts';
import type { CapturedEvents } from './captured-events.ts';
import { cdrContent, decisionContent, messageContent } from './hep-content.ts';
import { HepSender } from './hep/hep-sender.ts';

/** Probes would outnumber the calls of most clusters. */
const EXCLUDED_BY_DEFAULT = ['OPTIONS'];

/** Dependencies of `HepExport`. */
export interface HepExportParts {
  readonly config: Pick<ProxyConfig, 'mesh' | 'pod' | 'podUid'>;
  readonly events: Pick<CapturedEvents, 'listen'>;
}

/** The export to one collector. */
interface Running {
  readonly settings: HepSettings;
  readonly sender: HepSender;
  readonly stopListening: () => void;
}

/** Sends the messages, decisions and CDRs of a pod to the HEP collector, while the settings name one. */
export class HepExport {
  readonly #runtime: Runtime;
  readonly #parts: HepExportParts;
  #running: Running | undefined;

  constructor(runtime: Runtime, parts: HepExportParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Turns the export on, changes it, or turns it off. */
  replace(settings: HepSettings | undefined): void {
    if (isDeepStrictEqual(settings, this.#running?.settings)) return;
    void this.stop();
    if (settings) this.#start(settings);
    else this.#runtime.log.info('HEP turned off');
  }

  /** Resolves when the last packets have left, or have had their time. */
  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.stopListening();
    await running?.sender.close();
  }

  /** Takes a CDR as its line of JSON. */
  sendCdr(line: string): void {
    const { clock, wallMs } = this.#runtime;
    this.#running?.sender.send(cdrContent(line, wallMs() + clock.offsetMs(), this.#parts.config.mesh.bind));
  }

  #start(settings: HepSettings): void {
    const { config, events } = this.#parts;
    const { address, excludeMethods = EXCLUDED_BY_DEFAULT } = settings;
    const name = config.podUid === undefined ? config.pod : podNameOf(config.pod);
    const sender = new HepSender(this.#runtime, settings, { name, maxBytes: MEMORY_SHARES.hep });
    const excluded = new Set(excludeMethods.map((method) => method.toUpperCase()));
    const stopListening = events.listen(this.#send.bind(this, sender, excluded));
    this.#running = { settings, sender, stopListening };
    this.#runtime.log.info('HEP turned on', { collector: address });
  }

  #send(sender: HepSender, excluded: ReadonlySet<string>, event: CapturedEvent): void {
    if (event.kind === 'decision') {
      sender.send(decisionContent(event, this.#parts.config.mesh.bind));
      return;
    }
    const method = cseqMethodIn(event.text);
    if (!excluded.has(method)) sender.send(messageContent(event, method));
  }
}
