import type { Hop } from '../../dialog/hop.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { TargetProbe } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { ClientHandle } from '../transactions/handles.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { TargetServer } from '../transport/dns/target-hosts.ts';
import type { Listeners } from '../transport/listeners.ts';
import { writeProbe } from './probe-request.ts';
import type { ServerPath } from './server.ts';

/** First probes are spread over this time, in ms, so that not all pods send them at once. */
const FIRST_PROBE_WITHIN_MS = 1_000;
/** The address asks not to be used (RFC 3261 §21.5.4), or a proxy in front of it got no answer (§21.4.9). */
const UNAVAILABLE: ReadonlySet<number> = new Set([408, 503]);

/** `unconfirmed`: there was no answer, but the pod itself may have been stalled or partitioned. */
export type ProbeResult = 'answered' | 'silent' | 'unconfirmed';

/** Is told what the probes find. */
export interface ProbeUser {
  settled(result: ProbeResult): void;
  /** The address has become available or unavailable. */
  changed(isUp: boolean, why: string): void;
}

/** An address to probe, and the listener that does. */
export interface ProbedAddress extends ServerPath {
  readonly target: string;
  readonly probe: TargetProbe;
}

export interface AddressProberParts {
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly transactions: Transactions;
}

/** Probes one address with OPTIONS (RFC 3261 §11), one request at a time. */
export class AddressProber {
  readonly #runtime: Runtime;
  readonly #parts: AddressProberParts;
  readonly #user: ProbeUser;
  #probed: ProbedAddress;
  #isUp = true;
  #whyDown = '';
  /** Results in a row that contradict `isUp`. */
  #contradictions = 0;
  #timer: TimerEntry | undefined;
  #request: ClientHandle | undefined;
  /** The number of the open probe. */
  #open: number | undefined;
  #count = 0;
  #sentMs = -Infinity;

  constructor(runtime: Runtime, parts: AddressProberParts, probed: ProbedAddress, user: ProbeUser) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#probed = probed;
    this.#user = user;
    this.#wait(FIRST_PROBE_WITHIN_MS * runtime.random.next(), this.#probe);
  }

  get server(): TargetServer {
    return this.#probed.address;
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  /** How the last probe failed; '' while the address counts as available. */
  get whyDown(): string {
    return this.#isUp ? '' : this.#whyDown;
  }

  /** Replaces the settings of the probes. */
  adjust(probed: ProbedAddress): void {
    const isPaced = probed.probe.intervalSeconds === this.#probed.probe.intervalSeconds;
    this.#probed = probed;
    if (!isPaced && this.#open === undefined) this.#waitForNext();
  }

  /** Sends the next probe now, unless one is open. */
  probeSoon(): void {
    if (this.#open === undefined) this.#wait(0, this.#probe);
  }

  stop(): void {
    this.#runtime.wheel.clear(this.#timer);
    this.#open = undefined;
    if (this.#request) this.#parts.transactions.giveUp(this.#request);
  }

  readonly #probe = (): void => {
    const { address, probe, via } = this.#probed;
    this.#sentMs = this.#runtime.monotonicMs();
    const hop = this.#parts.listeners.newHop(via, address.transport);
    if (!hop) return;
    this.#open = ++this.#count;
    const request = (this.#request = this.#send(this.#open, hop));
    this.#wait(probe.timeoutSeconds * 1000, () => {
      // The response may wait in a socket of this pod.
      this.#runtime.lag.afterInput(() => {
        this.#parts.transactions.giveUp(request);
      });
    });
  };

  #send(probe: number, hop: Hop): ClientHandle {
    const { address, calls, target, via } = this.#probed;
    const text = writeProbe(address, calls, hop, this.#runtime.random);
    const { stalledMs } = this.#runtime.lag;
    const { mesh } = this.#parts;
    const { isolations } = mesh;
    return this.#parts.transactions.openClient(
      { text, method: 'OPTIONS', branch: hop.branch, flow: { listener: via, ...address, target } },
      {
        response: ({ status }) => {
          if (status < 200) return;
          this.#settle(probe, 'answered', !UNAVAILABLE.has(status), `answered ${String(status)}`);
        },
        failed: (cause) => {
          // A datagram that cannot be sent says nothing about its receiver.
          const isUnsent = cause === 'transport' && address.transport === 'UDP';
          const hasStalled =
            this.#runtime.lag.stalledMs - stalledMs > this.#probed.probe.timeoutSeconds * 500;
          const wasPartitioned = mesh.isolations !== isolations || !mesh.hearsMajority();
          const result = isUnsent || hasStalled || wasPartitioned ? 'unconfirmed' : 'silent';
          this.#settle(probe, result, false, cause === 'timeout' ? 'no answer' : 'cannot be reached');
        },
      },
    );
  }

  #settle(probe: number, result: ProbeResult, isUp: boolean, why: string): void {
    if (probe !== this.#open) return;
    this.#open = undefined;
    this.#waitForNext();
    this.#user.settled(result);
    if (!isUp) this.#whyDown = why;
    const { failureThreshold, successThreshold } = this.#probed.probe;
    this.#contradictions = isUp === this.#isUp ? 0 : this.#contradictions + 1;
    if (this.#contradictions < (this.#isUp ? failureThreshold : successThreshold)) return;
    this.#isUp = isUp;
    this.#contradictions = 0;
    this.#user.changed(isUp, why);
  }

  #waitForNext(): void {
    const dueMs = this.#sentMs + this.#probed.probe.intervalSeconds * 1000;
    this.#wait(Math.max(0, dueMs - this.#runtime.monotonicMs()), this.#probe);
  }

  #wait(delayMs: number, then: () => void): void {
    const { wheel } = this.#runtime;
    wheel.clear(this.#timer);
    this.#timer = wheel.set(delayMs, then);
  }
}
