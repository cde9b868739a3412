import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import type { RegistrationHandoverState } from '../../../schema/reports/pod-report.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { MOVE_MS } from '../../cluster/registered-trunks/registered-gateways.ts';
import type { Flow } from '../../transport/flow.ts';
import { BindingRequests, type BindingRequestsParts } from './binding-requests.ts';
import type { RegisteringTarget } from './register-request.ts';

/** If no other pod has registered after this time, the registrar is asked whether it works at all, in ms. */
const ASK_AFTER_MS = MOVE_MS / 2;

/** The registration of this pod that another pod is to take. */
export interface HandedRegistration {
  readonly target: RegisteringTarget;
  /** The flow over which this pod has registered. */
  readonly flow: Flow;
  readonly changed: () => void;
  /** Gets the bindings while the handover fails. The next pod may have removed this pod's Contact, and still be refused. */
  readonly listed: (success: SipMessage) => void;
}

/**
 * Finds out whether a pod has to keep its registration because no other pod gets one. That is so only if the registrar still serves this pod.
 * The question is a REGISTER without a Contact, which cannot take the binding back from a pod whose REGISTER is merely slow.
 */
export class RegistrationHandover {
  /** Undefined once the registrar has failed this pod too, so that there is nothing to keep. */
  state: RegistrationHandoverState | undefined = 'Pending';
  readonly #runtime: Runtime;
  readonly #handed: HandedRegistration;
  readonly #requests: BindingRequests;
  #timer: TimerEntry;
  #isServed = false;
  #isStopped = false;

  constructor(runtime: Runtime, parts: BindingRequestsParts, handed: HandedRegistration) {
    this.#runtime = runtime;
    this.#handed = handed;
    this.#requests = new BindingRequests(runtime, parts, { ...handed, isWanted: () => !this.#isStopped });
    this.#timer = runtime.wheel.set(ASK_AFTER_MS, this.#ask.bind(this));
  }

  stop(): void {
    this.#isStopped = true;
    this.#runtime.wheel.clear(this.#timer);
  }

  /** Asks for the bindings, and gives the registrar `MOVE_MS` for its answer. */
  #ask(): void {
    this.#timer = this.#runtime.wheel.set(MOVE_MS, this.#judge.bind(this));
    this.#requests.list((response) => {
      if (!response || response.status >= 300) return;
      this.#isServed = true;
      if (this.state === 'Failed') this.#handed.listed(response);
    });
  }

  #judge(): void {
    const isFirst = this.state === 'Pending';
    this.state = this.#isServed ? 'Failed' : undefined;
    if (this.#isServed) this.#timer = this.#runtime.wheel.set(ASK_AFTER_MS, this.#ask.bind(this));
    if (isFirst) this.#handed.changed();
  }
}
