import type { CdrReceiver } from '../../../src/proxy/cdr/cdr-delivery.ts';
import type { Network } from '../network.ts';
import type { CdrSummary } from './judge.ts';
import type { SimProxy } from './sim-proxy.ts';

const ANSWER_MS = 20;

/** A receiver that keeps the highest revision of each CDR, as the table in PostgreSQL does. */
export class SimReceiver {
  /** `mute`: it stores a batch, but its answer is lost. */
  state: 'up' | 'down' | 'mute' = 'up';
  readonly #rows = new Map<string, CdrSummary>();
  readonly #network: Network;

  constructor(network: Network) {
    this.#network = network;
  }

  get rows(): CdrSummary[] {
    return [...this.#rows.values()].sort((one, other) => one.end.localeCompare(other.end));
  }

  /** Becomes the receiver of a process. */
  serve({ loop, pod }: SimProxy): void {
    const send: CdrReceiver['send'] = (lines, done) => {
      const { state } = this;
      if (state !== 'down') loop.output(() => lines.forEach((line) => this.#store(JSON.parse(line))));
      const answer = (): void => done(state === 'up' ? undefined : { error: 'down' });
      if (state !== 'mute') this.#network.after(ANSWER_MS, () => loop.timer(answer));
    };
    pod.cdrQueue.delivery.use({ send, close: () => undefined });
  }

  #store(cdr: CdrSummary): void {
    if (cdr.revision > (this.#rows.get(cdr.cdr)?.revision ?? -1)) this.#rows.set(cdr.cdr, cdr);
  }
}
