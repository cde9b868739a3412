import type { LegIndex } from '../../dialog/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import { ruleOf, type Intent, type OperationKind } from './operation-rules.ts';

/** An operation with its state. */
export interface Operation {
  readonly kind: OperationKind;
  /** The leg that is getting another endpoint. */
  readonly leg?: LegIndex;
  /** The status for a request of an endpoint that would disturb it; undefined if the request may pass. */
  refusal?(from: LegIndex, request: SipMessage): number | undefined;
  /** Called when it has lost its slot: ends what it has begun. */
  interrupt?(): void;
}

/** The offers that the pod has to send to the endpoints of a call, until each has accepted one. */
export interface OwnOffers extends Operation {
  /** Whether the endpoint of a leg has yet to accept one. */
  isDue(leg: LegIndex): boolean;
  /** Whether a request to an endpoint is open, or to that of `only`. */
  isAsking(only?: LegIndex): boolean;
  /** A request of this leg's endpoint has reached the pod. */
  reached(from: LegIndex, request: SipMessage): void;
  /** The endpoint of this leg has accepted a relayed INVITE, which has this pod's Contact. */
  answered(leg: LegIndex): void;
}

/** How long an operation that has failed is not tried again, in ms of the monotonic clock. */
export interface Pause {
  readonly untilMs: number;
  readonly lengthMs: number;
}

/**
 * What the pod is doing to one call. An endpoint may refuse an offer for as long as the call lasts, so offers do not keep other operations
 * out: such an operation begins between two requests, and adds its own offers to them.
 */
export class OperationSlot {
  #change: Operation | undefined;
  #offers: OwnOffers | undefined;
  #pauses: Map<string, Pause> | undefined;

  get current(): Operation | undefined {
    return this.#change ?? this.#offers;
  }

  get offers(): OwnOffers | undefined {
    return this.#offers;
  }

  /** Gives the slot to an operation that need not wait. */
  begin(intent: Intent, operation: Operation): void {
    this.makeWay(intent);
    if (this.#change) throw new Error(`${operation.kind} begins during ${this.#change.kind}`);
    this.#change = operation;
  }

  beginOffers(offers: OwnOffers): void {
    if (this.#offers) throw new Error(`${offers.kind} begins during ${this.#offers.kind}`);
    this.#offers = offers;
  }

  /** An operation is over; false if it has been interrupted before. */
  end(operation: Operation): boolean {
    if (operation === this.#change) this.#change = undefined;
    else if (operation === this.#offers) this.#offers = undefined;
    else return false;
    return true;
  }

  /** Interrupts what the rule of `intent` names. */
  makeWay(intent: Intent): void {
    const { interrupts = [] } = ruleOf(intent);
    for (const operation of [this.#change, this.#offers])
      if (operation && interrupts.includes(operation.kind) && this.end(operation)) operation.interrupt?.();
  }

  /** Interrupts everything. */
  clear(): void {
    for (const operation of [this.#change, this.#offers])
      if (operation && this.end(operation)) operation.interrupt?.();
  }

  refusal(from: LegIndex, request: SipMessage): number | undefined {
    return this.#change?.refusal?.(from, request) ?? this.#offers?.refusal?.(from, request);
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
