import type { CallWorld } from './call-world.ts';
import { pick } from './endpoints/pick.ts';
import { INNER_SERVICE, SERVICE } from './sip-network.ts';

/** As in the readiness probe that the operator gives each pod. */
const PERIOD_MS = 1_000;
const FAILURE_THRESHOLD = 2;

/** Probes the pods as a kubelet does, and lets the Services lead only to ready ones. A Service without any passes nothing on. */
export class SimService {
  /** Is called when the Service has turned to another pod. */
  onChange: (pod: string) => void = () => undefined;
  readonly #run: CallWorld;
  readonly #random: () => number;
  readonly #failures = new Map<string, number>();

  constructor(run: CallWorld, random: () => number = () => 0) {
    this.#run = run;
    this.#random = random;
  }

  start(): void {
    this.#run.world.network.after(PERIOD_MS * this.#random(), () => this.#probeAll());
  }

  /** Whether a pod is among the endpoints. */
  has(pod: string): boolean {
    return (this.#failures.get(pod) ?? 0) < FAILURE_THRESHOLD;
  }

  #probeAll(): void {
    for (const pod of this.#run.pods) {
      const proxy = this.#run.proxy(pod);
      const isReady = !proxy.loop.hasEnded && !proxy.loop.isStopped && proxy.unreadyReason() === '';
      this.#failures.set(pod, isReady ? 0 : (this.#failures.get(pod) ?? 0) + 1);
    }
    this.#route();
    this.#run.world.network.after(PERIOD_MS, () => this.#probeAll());
  }

  #route(): void {
    const { pods, sip, world } = this.#run;
    const { sites } = world.network;
    const ready = pods.filter((pod) => this.has(pod));
    sip.emptyServices.clear();
    for (const [address, behind] of sip.siteServices) {
      const near = ready.filter((pod) => sites.get(pod) === sites.get(behind));
      if (near.length === 0) sip.emptyServices.add(address);
      else if (!this.has(behind)) sip.siteServices.set(address, near[0]);
    }
    if (ready.length === 0) sip.emptyServices.add(SERVICE).add(INNER_SERVICE);
    const reached = ready.filter((pod) => !sip.offline.has(sites.get(pod) ?? ''));
    if (this.has(sip.servicePod) || reached.length === 0) return;
    sip.servicePod = pick(reached, this.#random());
    this.onChange(sip.servicePod);
  }
}
