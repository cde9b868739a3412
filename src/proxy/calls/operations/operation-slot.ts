import type { LegIndex } from '../../../dialog/record/record.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { ruleOf, type Intent, type OperationKind } from './operation-rules.ts';

/** Something that the pod itself does to a call, with its state. `Operations` runs it. */
export interface Operation {
  readonly kind: OperationKind;
  /** The leg that is getting another endpoint. */
  readonly leg?: LegIndex;
  /** Does what is due. It is called only while the operation has the slot, the call is up, and the pod has the lease. */
  step?(): void;
  /** Takes the place of `step` while the BYE of an endpoint is under way. */
  stepWhileEnding?(): void;
  /**
   * The status with which to refuse an endpoint's request that would disturb the operation; undefined if it may pass.
   */
  refusal?(from: LegIndex, request: SipMessage): number | undefined;
  /** Called when the operation has lost its slot, so that it can end what it has begun. */
  interrupt?(): void;
}

/** The offers that the pod has to send to the endpoints of a call, until each has accepted one. */
export interface OwnOffers extends Operation {
  /** Whether the endpoint of a leg has yet to accept an offer. */
  isDue(leg: LegIndex): boolean;
  /** Whether a request is open to either endpoint, or, if `only` is given, to the endpoint of that leg. */
  isAsking(only?: LegIndex): boolean;
  /** A request of this leg's endpoint has reached the pod. */
  reached(from: LegIndex, request: SipMessage): void;
  /** The endpoint of this leg has accepted a relayed INVITE, which has this pod's Contact. */
  answered(leg: LegIndex): void;
  /** The endpoint of this leg has a new flow. */
  moved(leg: LegIndex): void;
}

/** The run of an operation, as its slot knows it. */
export interface Occupant<Running extends Operation = Operation> {
  readonly operation: Running;
  /** Something has happened in the call. */
  notify(): void;
  /** Called when the run has left the slot. */
  stop(): void;
}

/** How long an operation that has failed is not tried again, in ms of the monotonic clock. */
export interface Pause {
  readonly untilMs: number;
  readonly lengthMs: number;
}

/**
 * What the pod is doing to one call: at most one change, and one set of offers. An endpoint may refuse an offer for as
 * long as the call lasts, so offers do not block a change. The change begins between two requests, and adds its own
 * offers to those that are due.
 */
export class OperationSlot {
  /**
   * The run of the operation that changes the call. Any code that does something it may be waiting for must notify it.
   */
  change: Occupant | undefined;
  #offers: Occupant<OwnOffers> | undefined;
  #pauses: Map<string, Pause> | undefined;

  get current(): Operation | undefined {
    return (this.change ?? this.#offers)?.operation;
  }

  get offers(): OwnOffers | undefined {
    return this.#offers?.operation;
  }

  has(run: Occupant): boolean {
    return run === this.change || run === this.#offers;
  }

  /** Gives the slot to an operation that need not wait. */
  begin(intent: Intent, run: Occupant): void {
    this.makeWay(intent);
    if (this.change) throw new Error(`${run.operation.kind} begins during ${this.change.operation.kind}`);
    this.change = run;
  }

  beginOffers(run: Occupant<OwnOffers>): void {
    if (this.#offers) throw new Error(`${run.operation.kind} begins during ${this.#offers.operation.kind}`);
    this.#offers = run;
  }

  /** Removes the run of a finished operation from the slot. Returns false if it has been interrupted before. */
  end(run: Occupant): boolean {
    if (run === this.change) this.change = undefined;
    else if (run === this.#offers) this.#offers = undefined;
    else return false;
    run.stop();
    return true;
  }

  /** Interrupts what the rule of `intent` names. */
  makeWay(intent: Intent): void {
    const { interrupts = [] } = ruleOf(intent);
    for (const run of [this.change, this.#offers])
      if (run && interrupts.includes(run.operation.kind) && this.end(run)) run.operation.interrupt?.();
  }

  /** Interrupts everything. */
  clear(): void {
    for (const run of [this.change, this.#offers]) if (run && this.end(run)) run.operation.interrupt?.();
  }

  refusal(from: LegIndex, request: SipMessage): number | undefined {
    return (
      this.change?.operation.refusal?.(from, request) ?? this.#offers?.operation.refusal?.(from, request)
    );
  }

  /** Notes that the attempts with this name have to wait. */
  pause(name: string, nowMs: number, lengthMs: number): void {
    (this.#pauses ??= new Map()).set(name, { untilMs: nowMs + lengthMs, lengthMs });
  }

  lastPause(name: string): Pause | undefined {
    return this.#pauses?.get(name);
  }

  isPaused(name: string, nowMs: number): boolean {
    return nowMs < (this.lastPause(name)?.untilMs ?? -Infinity);
  }
}
