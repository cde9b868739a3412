import type { Leg } from '../../dialog/record/record.ts';
import type { Runtime } from './runtime.ts';

/** How often something that keeps happening is logged, in ms. */
export const LOG_INTERVAL_MS = 10_000;

/** Rejections for one reason since its last log line, and the time of that line. */
interface Rejections {
  count: number;
  loggedMs: number;
}

/** Why a source is banned. */
export type BanCause = 'flood' | 'password' | 'scanner';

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

  /** Reports that a limit is reached. `reason` is the label in `rehome_drops_total`. */
  add(reason: string, source: string): void {
    this.drop(reason);
    this.#warn(reason, 'limit reached', { code: 'LIMIT_REACHED', reason, source });
  }

  /** A target has no room for a call, which goes to `next`, if there is one. */
  targetFull(target: string, next: string | undefined): void {
    this.#runtime.metrics.targetFull.inc({ target });
    const then = next === undefined ? 'rejecting calls' : `using ${next}`;
    this.#warn(`full ${target}`, `target full; ${then}`, { code: 'TARGET_FULL', target });
  }

  /** A target could not take a call, which goes to `next`. */
  targetFailed(target: string, next: string): void {
    this.#runtime.metrics.targetFailed.inc({ target });
    this.#warn(`failed ${target}`, `target failed; using ${next}`, { code: 'TARGET_FAILED', target });
  }

  /** A media relay has not carried out a command. */
  relayFailed(relay: string, command: string, result: string): void {
    this.#warn(`relay ${relay}`, 'media relay failed', {
      code: 'MEDIA_RELAY_FAILED',
      relay,
      command,
      result,
    });
  }

  /** A working media relay has fallen silent when it got the session description of this endpoint. */
  suspectDescription(relay: string, { callId, peer }: Pick<Leg, 'callId' | 'peer'>): void {
    this.drop('suspect_sdp');
    const event = 'media relay fell silent on a session description; no other relay gets it';
    const fields = { relay, callId, source: peer.address };
    this.#warn(`suspect_sdp ${relay}`, event, { code: 'MEDIA_SDP_SUSPECT', ...fields });
  }

  /** Counts what is dropped without a log line of its own. */
  drop(reason: string): void {
    this.#runtime.metrics.drops.inc({ reason });
  }

  ban(cause: BanCause, { address: source, listener }: Source): void {
    this.#runtime.metrics.bans.inc({ cause });
    this.#warn(cause, 'source banned', { code: 'SOURCE_BANNED', cause, source, listener });
  }

  /** The source of a request may not begin calls at this listener. */
  forbid({ address: source, listener }: Source): void {
    this.drop('forbidden_source');
    const event = 'request from a source that is not in listeners[].sources';
    this.#warn('forbidden_source', event, { code: 'FORBIDDEN_SOURCE', source, listener });
  }

  /** An endpoint has named a next hop to which it may not direct the pod. */
  refuseNextHop(source: string, nextHop: string): void {
    this.drop('private_next_hop');
    const event = 'endpoint names a private next hop; not sending there';
    this.#warn('private_next_hop', event, { code: 'NEXT_HOP_REFUSED', source, nextHop });
  }

  /** An accepted connection was closed before it could carry messages. */
  refuse(reason: string, source: string, error?: Error): void {
    this.drop(reason);
    const fields = { reason, source, error: error?.message };
    this.#warn(reason, 'incoming connection refused', { code: 'HANDSHAKE_REFUSED', ...fields });
  }

  /** An open connection was closed because of what its far end has sent, or left unread. */
  broken(reason: string, source: string): void {
    this.drop(reason);
    this.#warn(reason, 'connection given up', { code: 'CONNECTION_BROKEN', reason, source });
  }

  /** The pod could not open a TLS connection. */
  unconnected(address: string, error: Error): void {
    this.drop('tls_connect');
    const event = 'TLS connection failed';
    this.#warn('tls_connect', event, { code: 'TLS_CONNECT', address, error: error.message });
  }

  #warn(reason: string, event: string, fields: object): void {
    this.logRarely(reason, (count) => this.#runtime.log.warn(event, { ...fields, count }));
  }

  /** Calls `log` at most once in ten seconds for each reason, with the number of events since its last call. */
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
