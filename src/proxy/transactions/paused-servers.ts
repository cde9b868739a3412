import { formatHostPort } from '../../common/host-port.ts';
import type { PeerAddress } from '../../dialog/record/record.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import { H, parseDeltaSeconds, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';

/** The longest pause, whatever a server asks for. */
const MAX_PAUSE_SECONDS = 300;
/** An endpoint at the host of a target chooses its port, so the number of pauses is bounded. */
const MAX_PAUSED = 1_000;

/** The servers of targets that have asked to be left alone for a while, by a 503 with Retry-After (RFC 3261 §21.5.4). */
export class PausedServers {
  readonly #runtime: Runtime;
  readonly #targetHosts: Pick<TargetHosts, 'has'>;
  /** The timer that ends each pause, by host:port. */
  readonly #ends = new Map<string, TimerEntry>();

  constructor(runtime: Runtime, targetHosts: Pick<TargetHosts, 'has'>) {
    this.#runtime = runtime;
    this.#targetHosts = targetHosts;
  }

  has({ address, port }: PeerAddress): boolean {
    return this.#ends.size > 0 && this.#ends.has(formatHostPort(address, port));
  }

  /** Takes the 503 of a server. Its last Retry-After counts. */
  note(server: PeerAddress, response: SipMessage): void {
    const seconds = Math.min(parseDeltaSeconds(response.get(H.RetryAfter) ?? '') ?? 0, MAX_PAUSE_SECONDS);
    if (seconds === 0 || !this.#targetHosts.has(server.address)) return;
    const { log, metrics, wheel } = this.#runtime;
    const address = formatHostPort(server.address, server.port);
    const running = this.#ends.get(address);
    if (!running) {
      if (this.#ends.size >= MAX_PAUSED) return;
      metrics.targetPaused.set({ address }, 1);
      log.warn('target address asks for a pause; trying it last', {
        code: 'TARGET_PAUSED',
        address,
        seconds,
      });
    }
    wheel.clear(running);
    this.#ends.set(address, wheel.set(seconds * 1000, this.#end.bind(this, address)));
  }

  #end(address: string): void {
    this.#ends.delete(address);
    this.#runtime.metrics.targetPaused.remove({ address });
  }
}
