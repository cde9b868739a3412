import type { Leg } from '../../dialog/record.ts';
import type { Runtime } from './runtime.ts';

/** How often something that keeps happening is logged, in ms. */
export const LOG_INTERVAL_MS = 10_000;

/** Rejections for one reason since its last log line, and the time of that line. */
interface Rejections {
  count: number;
  loggedMs: number;
}

/** Where a message came from. */
interface Source {
  readonly address: string;
  readonly listener: string;
}

/** Counts what is rejected because of a setting, and logs the source from time to time. */
export class LimitReports {
  readonly #runtime: Runtime;
  readonly #byReason = new Map<string, Rejections>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** A limit is reached. `reason`: as in `rehome_drops_total`. */
  add(reason: string, source: string): void {
    this.drop(reason);
    this.logRarely(reason, (count) => {
      this.#runtime.log.warn('limit reached', { code: 'LIMIT_REACHED', reason, source, count });
    });
  }

  /** A target has no room for a call, which goes to `next`, if there is one. */
  targetFull(target: string, next: string | undefined): void {
    this.#runtime.metrics.targetFull.inc({ target });
    this.logRarely(`full ${target}`, (count) => {
      const then = next === undefined ? 'rejecting calls' : `using ${next}`;
      this.#runtime.log.warn(`target full; ${then}`, { code: 'TARGET_FULL', target, count });
    });
  }

  /** A target could not take a call, which goes to `next`. */
  targetFailed(target: string, next: string): void {
    this.#runtime.metrics.targetFailed.inc({ target });
    this.logRarely(`failed ${target}`, (count) => {
      this.#runtime.log.warn(`target failed; using ${next}`, { code: 'TARGET_FAILED', target, count });
    });
  }

  /** A media relay has not carried out a command. */
  relayFailed(relay: string, command: string, result: string): void {
    this.logRarely(`relay ${relay}`, (count) => {
      const fields = { relay, command, result, count };
      this.#runtime.log.warn('media relay failed', { code: 'MEDIA_RELAY_FAILED', ...fields });
    });
  }

  /** A working media relay has fallen silent when it got the session description of this endpoint. */
  suspectDescription(relay: string, { callId, peer }: Pick<Leg, 'callId' | 'peer'>): void {
    this.drop('suspect_sdp');
    this.logRarely(`suspect_sdp ${relay}`, (count) => {
      const event = 'media relay fell silent on a session description; no other relay gets it';
      const fields = { relay, callId, source: peer.address, count };
      this.#runtime.log.warn(event, { code: 'MEDIA_SDP_SUSPECT', ...fields });
    });
  }

  /** Counts what is dropped without a log line of its own. */
  drop(reason: string): void {
    this.#runtime.metrics.drops.inc({ reason });
  }

  /** A source is banned. */
  ban(cause: 'flood' | 'scanner', { address: source, listener }: Source): void {
    this.#runtime.metrics.bans.inc({ cause });
    this.logRarely(cause, (count) => {
      this.#runtime.log.warn('source banned', { code: 'SOURCE_BANNED', cause, source, listener, count });
    });
  }

  /** The source of a request may not begin calls at this listener. */
  forbid({ address: source, listener }: Source): void {
    this.drop('forbidden_source');
    this.logRarely('forbidden_source', (count) => {
      const event = 'request from a source that is not in listeners[].sources';
      this.#runtime.log.warn(event, { code: 'FORBIDDEN_SOURCE', source, listener, count });
    });
  }

  /** An endpoint has named a next hop to which it may not direct the pod. */
  refuseNextHop(source: string, nextHop: string): void {
    this.drop('private_next_hop');
    this.logRarely('private_next_hop', (count) => {
      const event = 'endpoint names a private next hop; not sending there';
      this.#runtime.log.warn(event, { code: 'NEXT_HOP_REFUSED', source, nextHop, count });
    });
  }

  /** An accepted connection was closed before it could carry messages. */
  refuse(reason: string, source: string, error?: Error): void {
    this.drop(reason);
    this.logRarely(reason, (count) => {
      const fields = { reason, source, error: error?.message, count };
      this.#runtime.log.warn('incoming connection refused', { code: 'HANDSHAKE_REFUSED', ...fields });
    });
  }

  /** An open connection was closed because of what its far end has sent, or left unread. */
  broken(reason: string, source: string): void {
    this.drop(reason);
    this.logRarely(reason, (count) => {
      this.#runtime.log.warn('connection given up', { code: 'CONNECTION_BROKEN', reason, source, count });
    });
  }

  /** The pod could not open a TLS connection. */
  unconnected(address: string, error: Error): void {
    this.drop('tls_connect');
    this.logRarely('tls_connect', (count) => {
      const event = 'TLS connection failed';
      this.#runtime.log.warn(event, { code: 'TLS_CONNECT', address, error: error.message, count });
    });
  }

  /** Calls `log` at most once in ten seconds for each reason, with the number since then. */
  logRarely(reason: string, log: (count: number) => void): void {
    const nowMs = this.#runtime.monotonicMs();
    const turned = this.#byReason.get(reason) ?? { count: 0, loggedMs: -Infinity };
    turned.count++;
    this.#byReason.set(reason, turned);
    if (nowMs - turned.loggedMs < LOG_INTERVAL_MS) return;
    log(turned.count);
    Object.assign(turned, { count: 0, loggedMs: nowMs });
  }
}
