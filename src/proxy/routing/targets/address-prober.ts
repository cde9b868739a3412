// Health checks of one server address with OPTIONS. Servers may ban a pod that keeps sending what they refuse, so the
// checks are shared and back off, and probes pause while the server may be refusing only this pod.

import { isIP } from 'node:net';
import { hostPortKey } from '../../../common/host-port.ts';
import {
  mayBeRefusal,
  REACHED,
  showsAdmission,
  SILENT,
  UNKNOWN,
  type Finding,
} from '../../../policy/reach/entry.ts';
import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import { formatTarget, type ProxyConfig, type TargetProbe } from '../../../schema/config/proxy-config.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Dependency } from '../../cluster/pod-message.ts';
import type { ReachRow, ReachTable } from '../../cluster/reach/reach-table.ts';
import type { RegisteredGateways } from '../../cluster/registered-trunks/registered-gateways.ts';
import type { ClientHandle } from '../../transactions/handles.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';
import { sendCheck, sendProbe, type CheckParts, type Outcome, type Probed } from './probe-request.ts';
import type { ServerPath } from './server.ts';

/** First probes are spread over this time, in ms, so that not all pods send them at once. */
const FIRST_PROBE_WITHIN_MS = 1_000;
/**
 * The statuses that fail a probe: the server asks not to be used (RFC 3261 §21.5.4), or its proxy got no answer
 * (§21.4.9).
 */
const UNAVAILABLE: ReadonlySet<number> = new Set([408, 503]);
/** The time between two checks of a server without probes, in ms. It doubles while the server ignores or refuses them. */
const CHECK_INTERVAL_MS = { least: 300_000, most: 3_600_000 };
/** Whoever wants a check gets the result of one that has begun within this time, in ms. */
const SHARED_MS = 1_000;

/** Why a probe has failed that was sent, and has got no response. */
export const NO_ANSWER = 'no answer';

/** `unconfirmed`: there was no answer, but the pod itself may have been stalled or partitioned. */
export type ProbeResult = 'answered' | 'silent' | 'unconfirmed';

/** Is told what the regular probes find. */
export interface ProbeUser {
  settled(result: ProbeResult): void;
  /** The address has become available or unavailable. */
  changed(isUp: boolean, why: string): void;
  /** Whether the server works, although it answers no probe. */
  ignoresProbes(): boolean;
  /** Whether the server may get calls, and so is worth checking. */
  isChecked(): boolean;
  /** Returns how long a first check has to wait for those of other servers, in ms. */
  takeTurn(): number;
}

/** An address to probe, and the listener that does. */
export interface ProbedAddress extends ServerPath {
  readonly target: string;
  /** Undefined if the address gets only checks. */
  readonly probe: TargetProbe | undefined;
}

export interface AddressProberParts extends CheckParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly reach: ReachTable;
  readonly registeredGateways: RegisteredGateways;
}

/**
 * Sends all OPTIONS (RFC 3261 §11) that one address of a server gets from this pod, and writes each result into the table of which pod reaches
 * it. *Probes* come at the interval of the target's settings, and also decide whether the server is up. *Checks* only fill the table.
 */
export class AddressProber {
  readonly row: ReachRow;
  /** Whether the address has ever answered an OPTIONS of this process. */
  hasAnswered = false;
  readonly #parts: AddressProberParts;
  readonly #user: ProbeUser;
  #probed: ProbedAddress;
  #isUp = true;
  #whyDown = '';
  /** Results in a row that contradict `#isUp`. */
  #contradictions = 0;
  #timer: TimerEntry | undefined;
  #request: ClientHandle | undefined;
  /** The number of the open probe. */
  #open: number | undefined;
  #count = 0;
  #sentMs = -Infinity;
  #answeredMs = -Infinity;
  #lastCheck: { atMs: number; outcome: Outcome } | undefined;
  #checkIntervalMs = 0;
  /** Until when `checkAgain` does nothing, and the pause that has led there. */
  #again = { fromMs: -Infinity, pauseMs: 0 };

  constructor(parts: AddressProberParts, probed: ProbedAddress, user: ProbeUser) {
    this.#parts = parts;
    this.#probed = probed;
    this.#user = user;
    this.row = parts.reach.add(this.#dependency);
    this.#begin();
  }

  get server(): TargetServer {
    return this.#probed.address;
  }

  /** Whether the address gets probes. */
  get isRegular(): boolean {
    return this.#probed.probe !== undefined;
  }

  /** How the last probe failed; '' while the address counts as available. Behind a broken path, the probes of the other pods count. */
  get whyDown(): string {
    const { reach } = this.#parts;
    const pods = this.row.verdict ? reach.betterPods(this.row) : [];
    if (pods.length === 0) return this.#isUp ? '' : this.#whyDown;
    const statuses = pods.map((pod) => reach.entryOf(pod, this.row.key)?.status ?? 0);
    return statuses.every((status) => UNAVAILABLE.has(status)) ? `answered ${String(statuses[0])}` : '';
  }

  /** Replaces the settings of the probes. */
  adjust(probed: ProbedAddress): void {
    const former = this.#probed.probe;
    const isOtherKind = this.isRegular !== (probed.probe !== undefined);
    if (isOtherKind) this.#end();
    this.#probed = probed;
    this.#parts.reach.add(this.#dependency);
    if (isOtherKind) this.#begin();
    else if (!probed.probe) this.resume();
    else if (probed.probe.intervalSeconds !== former?.intervalSeconds && this.#open === undefined)
      this.#waitForNext();
  }

  /** Sends the next probe now, unless one is open. */
  probeSoon(): void {
    if (this.isRegular && this.#open === undefined) this.#wait(0, this.#probe);
  }

  /** Begins the checks of an address without probes, if they are wanted and not running. */
  resume(): void {
    if (!this.isRegular && !this.#timer && this.#wantsChecks)
      this.#wait(this.#user.takeTurn(), this.#checkInTurn);
  }

  /** Checks the address now. */
  check(): Outcome {
    const { last } = this.row;
    const atMs = this.#parts.runtime.monotonicMs();
    if (this.#lastCheck && atMs - this.#lastCheck.atMs < SHARED_MS) return this.#lastCheck.outcome;
    // A recent refusal is reused instead of asking again, since each refusal brings the pod closer to a ban.
    if (mayBeRefusal(last.status) && atMs - this.#answeredMs < SHARED_MS) return () => last;
    return this.#check(atMs);
  }

  /** Clears earlier refusals and silence from the table, because the server has accepted the first REGISTER of this pod. */
  noteAdmission(): void {
    const { reach, runtime } = this.#parts;
    const { last, verdict } = this.row;
    this.#answeredMs = runtime.monotonicMs();
    if (!verdict && (last.state === 'unknown' || showsAdmission(last.status))) return;
    reach.note(this.row, REACHED);
    reach.judge(this.row, undefined);
    if (this.#wantsChecks) this.#check(this.#answeredMs);
  }

  #check(atMs: number): Outcome {
    const outcome = sendCheck(this.#parts, this.#way, this.#note.bind(this, atMs));
    this.#lastCheck = { atMs, outcome };
    return outcome;
  }

  /** Checks the address because a real request suggests that the last check is outdated. Such extra checks back off. */
  checkAgain(): void {
    const nowMs = this.#parts.runtime.monotonicMs();
    if (nowMs < this.#again.fromMs || !this.#wantsChecks || (this.isRegular && !this.row.verdict)) return;
    const pauseMs = doubled(this.#again.pauseMs);
    this.#again = { fromMs: nowMs + pauseMs, pauseMs };
    this.check();
  }

  stop(): void {
    this.#end();
    this.#parts.reach.remove(this.row);
  }

  get #way(): Probed {
    const { address, calls, target, via } = this.#probed;
    return { address, calls, flow: { listener: via, ...address, target } };
  }

  get #dependency(): Dependency {
    const { address, target } = this.#probed;
    return {
      kind: 'peer',
      name: `${hostPortKey(address.address, address.port)} of target ${target}`,
      flow: this.#way.flow,
    };
  }

  get #labels(): { target: string; address: string } {
    return { target: this.#probed.target, address: formatTarget(this.server) };
  }

  /**
   * Whether the address should get checks. They serve only to compare pods, so a pod that is alone in its site sends
   * none.
   */
  get #wantsChecks(): boolean {
    const { config, reach } = this.#parts;
    if (config.rehoming.checkTargets === false || reach.sitePods.length === 0) return false;
    return isIP(this.server.address) !== 0 && this.#user.isChecked();
  }

  /**
   * Probes pause while the path is broken, which `PathComparisons` watches, and while the server may be refusing only this pod. If the
   * others hear it no longer, it may be dead, and each pod has to find that out.
   */
  get #isPaused(): boolean {
    const { mesh, reach } = this.#parts;
    const { key, last, verdict } = this.row;
    const isBetterElsewhere = (): boolean => reach.betterPods(this.row).length > 0;
    if (!mayBeRefusal(last.status)) return verdict?.by === 'surveys' && isBetterElsewhere();
    if (!mesh.hearsMajority() || (verdict?.by !== 'calls' && isBetterElsewhere())) return true;
    const others = reach.sitePods.map((pod) => reach.entryOf(pod, key));
    return (
      verdict?.state === 'refused' && !others.some((entry) => entry?.state === 'silent' && !entry.isBroken)
    );
  }

  /**
   * Whether the server is up for the pod that has registered there. That pod's probes decide, as a carrier may refuse
   * all others.
   */
  get #isUpAtGateway(): boolean {
    const { mesh, reach, registeredGateways } = this.#parts;
    const { target } = this.#probed;
    const pod = registeredGateways.podFor(target);
    const entry = pod === undefined || pod === mesh.pod ? undefined : reach.entryOf(pod, this.row.key);
    return (
      registeredGateways.isMoving(target) || (entry?.state === 'reached' && !UNAVAILABLE.has(entry.status))
    );
  }

  #begin(): void {
    const { metrics, random } = this.#parts.runtime;
    if (!this.isRegular) {
      this.resume();
      return;
    }
    metrics.targetUp.set(this.#labels, 1);
    this.#wait(FIRST_PROBE_WITHIN_MS * random.next(), this.#probe);
  }

  #end(): void {
    const { runtime, transactions } = this.#parts;
    runtime.wheel.clear(this.#timer);
    this.#timer = undefined;
    this.#open = undefined;
    this.#isUp = true;
    this.#contradictions = 0;
    if (this.#request) transactions.giveUp(this.#request);
    if (this.isRegular) runtime.metrics.targetUp.remove(this.#labels);
  }

  readonly #checkInTurn = (): void => {
    this.#timer = undefined;
    if (!this.#wantsChecks) return;
    const { last, verdict } = this.row;
    const isWelcome = last.status > 0 && !mayBeRefusal(last.status);
    this.#checkIntervalMs = doubled(isWelcome ? 0 : this.#checkIntervalMs);
    this.#wait(this.#checkIntervalMs, this.#checkInTurn);
    if (verdict?.by !== 'surveys') this.check();
  };

  readonly #probe = (): void => {
    const { runtime, transactions } = this.#parts;
    const { probe } = this.#probed;
    this.#sentMs = runtime.monotonicMs();
    if (!probe || this.#isPaused) {
      this.#waitForNext();
      return;
    }
    this.#open = ++this.#count;
    const request = (this.#request = this.#send(this.#open, probe));
    if (!request) {
      this.#open = undefined;
      return;
    }
    this.#wait(probe.timeoutSeconds * 1000, () => {
      // The sockets are read before the probe is given up, since its response may wait there.
      runtime.lag.afterInput(() => {
        transactions.giveUp(request);
      });
    });
  };

  #send(probe: number, { timeoutSeconds }: TargetProbe): ClientHandle | undefined {
    const { mesh, runtime } = this.#parts;
    const { stalledMs } = runtime.lag;
    const { isolations } = mesh;
    return sendProbe(this.#parts, this.#way, {
      response: ({ status }) => {
        if (status >= 200)
          this.#settle(probe, 'answered', { state: 'reached', status }, `answered ${String(status)}`);
      },
      failed: (cause) => {
        // A datagram that cannot be sent says something about the path, and nothing about its receiver.
        const isUnsent = cause === 'transport' && this.server.transport === 'UDP';
        const hasStalled = runtime.lag.stalledMs - stalledMs > timeoutSeconds * 500;
        const isOwnFault = hasStalled || mesh.isolations !== isolations || !mesh.hearsMajority();
        const why = cause === 'timeout' ? NO_ANSWER : 'cannot be reached';
        this.#settle(
          probe,
          isUnsent || isOwnFault ? 'unconfirmed' : 'silent',
          isOwnFault ? UNKNOWN : SILENT,
          why,
        );
      },
    });
  }

  #settle(probe: number, result: ProbeResult, finding: Finding, why: string): void {
    if (probe !== this.#open || !this.#probed.probe) return;
    const settings = this.#probed.probe;
    const isServed = result === 'answered' && !UNAVAILABLE.has(finding.status);
    const isReached = isServed || this.#isUpAtGateway;
    this.#open = undefined;
    this.#waitForNext();
    this.#note(this.#sentMs, finding);
    this.#user.settled(isReached && result === 'silent' ? 'unconfirmed' : result);
    this.#judge(isReached || (why === NO_ANSWER && this.#user.ignoresProbes()), why, settings);
  }

  /** Changes the availability of the address after enough results in a row that contradict it. */
  #judge(isUp: boolean, why: string, { failureThreshold, successThreshold }: TargetProbe): void {
    if (!isUp) this.#whyDown = why;
    this.#contradictions = isUp === this.#isUp ? 0 : this.#contradictions + 1;
    if (this.#contradictions < (this.#isUp ? failureThreshold : successThreshold)) return;
    this.#isUp = isUp;
    this.#contradictions = 0;
    this.#parts.runtime.metrics.targetUp.set(this.#labels, isUp ? 1 : 0);
    this.#user.changed(isUp, why);
  }

  /** Writes the result of an OPTIONS into the table. Its silence does not count if a later OPTIONS has been answered. */
  #note(sentMs: number, finding: Finding): void {
    if (finding.state === 'reached') {
      this.hasAnswered = true;
      this.#answeredMs = this.#parts.runtime.monotonicMs();
    } else if (this.#answeredMs > sentMs) return;
    this.#parts.reach.note(this.row, finding);
  }

  #waitForNext(): void {
    const { probe } = this.#probed;
    if (!probe) return;
    const dueMs = this.#sentMs + probe.intervalSeconds * 1000;
    this.#wait(Math.max(0, dueMs - this.#parts.runtime.monotonicMs()), this.#probe);
  }

  #wait(delayMs: number, then: () => void): void {
    const { wheel } = this.#parts.runtime;
    wheel.clear(this.#timer);
    this.#timer = wheel.set(delayMs, then);
  }
}

function doubled(intervalMs: number): number {
  return Math.min(CHECK_INTERVAL_MS.most, Math.max(CHECK_INTERVAL_MS.least, 2 * intervalMs));
}
