import type { Container, ContainerProbe } from '../../../src/kube/objects.ts';
import type { Clock } from '../../../src/runtime/clock.ts';
import { ProbeVerdict } from './probe-verdict.ts';

/** Dependencies and callbacks of the probes of a container. */
export interface ContainerProbesOptions {
  readonly clock: Clock;
  readonly container: Container;
  readonly ask: (probe: ContainerProbe) => Promise<boolean>;
  /** Called when the readiness changes. */
  readonly onReady: (ready: boolean) => void;
  /** Called when the container must be restarted. */
  readonly onFailed: (probe: 'Liveness' | 'Startup') => void;
}

/**
 * The probes of one run of a container: startup first, then readiness and liveness. A container without a readiness probe is ready
 * once it has started.
 */
export class ContainerProbes {
  readonly #options: ContainerProbesOptions;
  #stopped = false;

  constructor(options: ContainerProbesOptions) {
    this.#options = options;
  }

  start(): void {
    const { container, onFailed } = this.#options;
    const { startupProbe } = container;
    if (startupProbe === undefined) {
      this.#started();
      return;
    }
    const verdict = new ProbeVerdict(startupProbe, true);
    this.#ask(startupProbe, verdict.periodMs, (success) => {
      if (success) this.#started();
      else if (verdict.note(false)) onFailed('Startup');
      else return true;
      return false;
    });
  }

  stop(): void {
    this.#stopped = true;
  }

  #started(): void {
    const { container, onReady, onFailed } = this.#options;
    const { readinessProbe, livenessProbe } = container;
    if (readinessProbe === undefined) onReady(true);
    else this.#follow(readinessProbe, new ProbeVerdict(readinessProbe, false), onReady);
    if (livenessProbe === undefined) return;
    this.#follow(livenessProbe, new ProbeVerdict(livenessProbe, true), () => {
      this.stop();
      onFailed('Liveness');
    });
  }

  /** Runs a probe and reports every change of its state. */
  #follow(probe: ContainerProbe, verdict: ProbeVerdict, onChange: (good: boolean) => void): void {
    this.#ask(probe, verdict.periodMs, (success) => {
      if (verdict.note(success)) onChange(verdict.good);
      return true;
    });
  }

  /** Probes after the initial delay, and again after each answer while `take` returns true. */
  #ask(probe: ContainerProbe, periodMs: number, take: (success: boolean) => boolean): void {
    const { clock, ask } = this.#options;
    const askAfter = (delayMs: number): void => {
      clock.after(delayMs, () => {
        if (this.#stopped) return;
        void ask(probe).then((success) => {
          if (!this.#stopped && take(success)) askAfter(periodMs);
        });
      });
    };
    askAfter((probe.initialDelaySeconds ?? 0) * 1000);
  }
}
