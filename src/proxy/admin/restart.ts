import { waitText } from '../../policy/leaving/may-leave.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { OrderReceipt } from '../../schema/reports/orders.ts';
import type { Runtime } from '../base/runtime.ts';
import { hasOperator } from '../failover/handover/has-operator.ts';
import type { OrderRefusal } from '../failover/orders/order-desk.ts';
import type { OwnDeparture } from '../failover/orders/own-departure.ts';
import type { MoveBrake } from '../failover/brake/move-brake.ts';

/**
 * How long a restart waits for the pod to be allowed to leave, in ms. Another pod that has just come back announces
 * within this time that it is ready.
 */
const PATIENCE_MS = 3_000;
const POLL_MS = 250;

const MANAGED: OrderRefusal = { status: 409, problem: 'an operator controls this pod; leave out --url' };

export interface RestartParts {
  readonly brake: MoveBrake;
  readonly config: ProxyConfig;
  readonly departure: OwnDeparture;
  readonly runtime: Runtime;
}

/** Reads the config file and the files that it names; resolves to their problems. */
type CheckConfig = () => Promise<readonly string[]>;

/** Lets `rehome restart` end the process of a pod without an operator, so that it starts again. */
export class Restart {
  /** Resolves when a restart was accepted. */
  readonly requested: Promise<void>;
  isRequested = false;
  readonly #parts: RestartParts;
  readonly #checkConfig: CheckConfig;
  #begin: () => void = () => undefined;

  constructor(parts: RestartParts, checkConfig: CheckConfig) {
    this.#parts = parts;
    this.#checkConfig = checkConfig;
    this.requested = new Promise((resolve) => {
      this.#begin = resolve;
    });
  }

  /**
   * Handles a request to restart from the address `client`. If it `isForced`, the pod restarts even if it may not
   * leave.
   */
  async request(client: string, isForced = false): Promise<OrderReceipt | OrderRefusal> {
    if (hasOperator(this.#parts.config)) return MANAGED;
    const obstacle = (await this.#whyStaying(isForced)) ?? (await this.#problemOfConfig());
    if (obstacle !== undefined) return { status: 409, problem: obstacle };
    const wait = isForced ? undefined : await this.#parts.brake.rehearse();
    if (wait) return { status: 409, problem: wait.why, brakeState: wait.state };
    // Another pod may have stopped during the check of large tables, or during the canaries.
    const problem = await this.#whyStaying(isForced);
    if (problem !== undefined) return { status: 409, problem };
    this.#parts.runtime.log.info('order taken', { kind: 'restart', client });
    this.#parts.brake.forced.byRestart = isForced;
    this.isRequested = true;
    this.#begin();
    return { changed: true };
  }

  /** Answers whether a new process could start with the present files, and changes nothing. */
  async check(): Promise<OrderReceipt | OrderRefusal> {
    if (hasOperator(this.#parts.config)) return MANAGED;
    const problem = await this.#problemOfConfig();
    return problem === undefined ? { changed: false } : { status: 409, problem };
  }

  async #whyStaying(isForced: boolean): Promise<string | undefined> {
    const { config, departure, runtime } = this.#parts;
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const verdict = departure.ask('restart', isForced);
      if (verdict === 'yes') return undefined;
      if (waitedMs >= PATIENCE_MS) return waitText(config.pod, verdict);
      await new Promise<void>((resolve) => runtime.wheel.set(POLL_MS, resolve));
    }
  }

  async #problemOfConfig(): Promise<string | undefined> {
    const [first] = await this.#checkConfig();
    return first && `it could not start with the present files: ${first}`;
  }
}
