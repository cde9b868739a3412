import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import type { RegistrationHandoverState } from '../../../schema/reports/pod-report.ts';
import type { Runtime } from '../../base/runtime.ts';
import { MOVE_MS } from '../../cluster/registered-trunks/registered-gateways.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { Credentials } from '../targets/credentials.ts';
import { LogIn } from '../targets/log-in.ts';
import { writeRegister, type RegisteringTarget } from './register-request.ts';

/** If no other pod has registered after this time, the registrar is asked whether it works at all, in ms. */
const ASK_AFTER_MS = MOVE_MS / 2;
/** How long the next pod has for its REGISTER, and the registrar for its answer, in ms. */
const PATIENCE_MS = ASK_AFTER_MS + MOVE_MS;

export interface RegistrationHandoverParts {
  readonly credentials: Credentials;
  readonly listeners: Listeners;
  readonly transactions: Transactions;
}

/** The registration of this pod that another pod is to take. */
export interface HandedRegistration {
  readonly target: RegisteringTarget;
  /** The flow over which this pod has registered. */
  readonly flow: Flow;
  readonly changed: () => void;
}

/**
 * Finds out whether a pod has to keep its registration because no other pod gets one. That is so only if the registrar still serves this pod.
 * The question is a REGISTER without a Contact, which cannot take the binding back from a pod whose REGISTER is merely slow.
 */
export class RegistrationHandover {
  /** Undefined once the registrar has failed this pod too, so that there is nothing to keep. */
  state: RegistrationHandoverState | undefined = 'Pending';
  readonly #runtime: Runtime;
  readonly #parts: RegistrationHandoverParts;
  readonly #handed: HandedRegistration;
  readonly #ids: { callId: string; fromTag: string };
  readonly #timers: readonly TimerEntry[];
  #cseq = 0;
  #isServed = false;

  constructor(runtime: Runtime, parts: RegistrationHandoverParts, handed: HandedRegistration) {
    const { random, wheel } = runtime;
    this.#runtime = runtime;
    this.#parts = parts;
    this.#handed = handed;
    this.#ids = { callId: random.hex(32), fromTag: random.hex(16) };
    this.#timers = [
      wheel.set(ASK_AFTER_MS, this.#ask.bind(this, new LogIn(parts.credentials))),
      wheel.set(PATIENCE_MS, () => {
        this.state = this.#isServed ? 'Failed' : undefined;
        handed.changed();
      }),
    ];
  }

  stop(): void {
    for (const timer of this.#timers) this.#runtime.wheel.clear(timer);
  }

  #ask(logIn: LogIn): void {
    const { listeners, transactions } = this.#parts;
    const { flow, target } = this.#handed;
    const hop = listeners.newHop(flow.listener, flow.transport);
    if (!hop) return;
    hop.credentials = logIn.credentials;
    const text = writeRegister(target, hop, { ...this.#ids, cseq: ++this.#cseq });
    transactions.openClient(
      { text, method: 'REGISTER', branch: hop.branch, flow, isProbe: true },
      {
        response: (response) => {
          if (response.status < 300) this.#isServed = response.status >= 200;
          else if (logIn.next(response, { text, flow }) === 'repeat') this.#ask(logIn);
        },
        failed: () => undefined,
      },
    );
  }
}
