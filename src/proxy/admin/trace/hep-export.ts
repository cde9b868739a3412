import { isDeepStrictEqual } from 'node:util';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import type { HostNames } from '../../../runtime/address-lookup.ts';
import { MEMORY_SHARES } from '../../../runtime/memory-shares.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import { collectorOf, type HepSettings } from '../../../schema/config/capture-settings.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Cdr } from '../../../schema/reports/cdr.ts';
import { cseqMethodIn } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CapturedEvent, CapturedMessage } from './captured-event.ts';
import type { CapturedEvents } from './captured-events.ts';
import { PAYLOAD, type HepContent } from './hep/hep-encoder.ts';
import { HepSender } from './hep/hep-sender.ts';

/** The methods that are not exported by default. OPTIONS probes would outnumber the calls of most clusters. */
const EXCLUDED_BY_DEFAULT = ['OPTIONS'];

/** The correlation id of what has no Call-ID. Collectors drop a log without one. */
const NO_CALL_ID = 'unknown';

export interface HepExportParts {
  readonly config: ProxyConfig;
  readonly events: CapturedEvents;
  readonly names: HostNames;
}

/** Sends the messages, decisions and CDRs of a pod to the HEP collector, while the settings name one. */
export class HepExport {
  readonly #runtime: Runtime;
  readonly #parts: HepExportParts;
  #running: { settings: HepSettings; sender: HepSender } | undefined;

  constructor(runtime: Runtime, parts: HepExportParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Turns the export on, changes it, or turns it off. */
  replace(settings: HepSettings | undefined): void {
    if (isDeepStrictEqual(settings, this.#running?.settings)) return;
    void this.stop();
    this.#parts.names.keep(settings ? [collectorOf(settings).address] : []);
    if (settings) this.#start(settings);
    else this.#runtime.log.info('HEP turned off');
  }

  /** Stops the export. Resolves when the last packets have been sent, or the wait for them has timed out. */
  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    this.#parts.events.listener = undefined;
    await running?.sender.close();
  }

  /**
   * Sends a CDR, given as its line of JSON. It goes as a log, because Homer reads the HEP type for CDRs as a report of
   * media quality.
   */
  sendCdr(line: string): void {
    if (!this.#running) return;
    const payload = Buffer.from(line).toString('latin1');
    const { callId } = JSON.parse(payload) as Cdr;
    const atMs = this.#runtime.wallMs() + this.#runtime.clock.offsetMs();
    this.#running.sender.send(logContent(payload, callId, atMs, this.#parts.config.mesh.bind));
  }

  #start(settings: HepSettings): void {
    const { config, events, names } = this.#parts;
    const { address, excludeMethods = EXCLUDED_BY_DEFAULT } = settings;
    const name = config.podUid === undefined ? config.pod : podNameOf(config.pod);
    const sender = new HepSender(this.#runtime, settings, {
      find: names.find,
      name,
      maxBytes: MEMORY_SHARES.hep,
    });
    const excluded = new Set(excludeMethods.map((method) => method.toUpperCase()));
    events.listener = this.#send.bind(this, sender, excluded);
    this.#running = { settings, sender };
    this.#runtime.log.info('HEP turned on', { collector: address });
  }

  #send(sender: HepSender, excluded: ReadonlySet<string>, event: CapturedEvent): void {
    if (event.kind === 'decision') {
      const { atMs, code, correlationId, text } = event;
      sender.send(logContent(`${code}: ${text}`, correlationId, atMs, this.#parts.config.mesh.bind));
      return;
    }
    const method = cseqMethodIn(event.text);
    if (!excluded.has(method)) sender.send(messageContent(event, method));
  }
}

/** A message as a packet between its real addresses. Collectors drop SIP without a Call-ID or CSeq, so that becomes a log. */
function messageContent(message: CapturedMessage, method: string): HepContent {
  const { atMs, correlationId, direction, local, remote, text, transport } = message;
  const isReceived = direction === 'received';
  return {
    kind: correlationId === '' || method === '' ? PAYLOAD.log : PAYLOAD.sip,
    atMs,
    protocol: transport === 'UDP' ? 'UDP' : 'TCP',
    source: isReceived ? remote : local,
    destination: isReceived ? local : remote,
    correlationId: correlationId || NO_CALL_ID,
    payload: text,
  };
}

/** A log from the pod to itself. */
function logContent(payload: string, callId: string, atMs: number, pod: PeerAddress): HepContent {
  const correlationId = callId || NO_CALL_ID;
  return { kind: PAYLOAD.log, atMs, protocol: 'UDP', source: pod, destination: pod, correlationId, payload };
}
