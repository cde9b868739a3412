import { isBusy } from '../../dialog/open-request.ts';
import type { LegIndex } from '../../dialog/record.ts';
import {
  createJob,
  legsAway,
  type NewOwner,
  type RehomeJob,
  type RehomePolicy,
} from '../../rehoming/index.ts';
import { EDIT } from '../base/edit-key.ts';
import type { Call } from '../calls/call.ts';
import type { CallsLayer } from '../calls/layer.ts';
import { CallOffers, offersOf, type CallOfferParts } from './call-offers.ts';
import { ReachedPeers } from './reached-peers.ts';
import type { RehomeObserver } from './rehome-observer.ts';

/** Begins the offers by which this pod re-homes a call, refreshes its session, or tells its endpoints of a change. */
export class Rehoming {
  readonly #parts: CallOfferParts;

  constructor(below: CallsLayer) {
    this.#parts = { ...below, queued: { legs: 0 }, reached: new ReachedPeers() };
  }

  /** Which requests are sent. Jobs that have begun keep theirs. */
  get policy(): RehomePolicy {
    const { rehoming, sip } = this.#parts.config;
    return { method: rehoming.method, body: rehoming.body, t1Ms: sip.t1Ms, t2Ms: sip.t2Ms };
  }

  /** The number of legs that wait for their turn. */
  get waiting(): number {
    return this.#parts.queued.legs;
  }

  /** Starts re-homing a call that has no offers under way; false if both endpoints send here already. */
  begin(call: Call, owner: Omit<NewOwner, 'hops'>, observer: RehomeObserver): boolean {
    const { record } = call;
    const job = this.#newJob(call, owner);
    if (!job || (legsAway(record, job.owner).length === 0 && !isBusy(record))) return false;
    const offers = new CallOffers(this.#parts, call, job, observer);
    // The former owner may have given the media relay an offer that is refused now.
    if (job.inherited.some(({ kind }) => kind === 'refusal')) this.#parts.media.restore(call);
    offers.notify({ type: 'begin' });
    return true;
  }

  /** Refreshes the session of a leg. False if that becomes part of offers that are under way, so that `observer` is told nothing. */
  refresh(call: Call, leg: LegIndex, observer: RehomeObserver): boolean {
    const offers = offersOf(call);
    offers?.notify({ type: 'refresh', leg });
    return !offers && this.begin(call, { ...this.#sameOwner(call), refresh: leg }, observer);
  }

  /** Sends these legs a re-INVITE, because what they are offered has changed. */
  reoffer(call: Call, legs: readonly LegIndex[], observer: RehomeObserver = {}): void {
    const job = call.slot.offers ? undefined : this.#newJob(call, this.#sameOwner(call));
    const offers = job ? new CallOffers(this.#parts, call, job, {}) : offersOf(call);
    offers?.reoffer(legs, observer);
  }

  #sameOwner({ record: { epoch } }: Call): Omit<NewOwner, 'hops'> {
    return { pod: this.#parts.mesh.pod, epoch, homeSince: 0, inSync: true, doubtful: false };
  }

  /** Undefined if this pod lacks a listener of the call. */
  #newJob({ [EDIT]: record }: Call, owner: Omit<NewOwner, 'hops'>): RehomeJob | undefined {
    const { listeners, runtime } = this.#parts;
    const [caller, callee] = record.legs.map(({ listener, transport }) => listeners.hop(listener, transport));
    return (
      caller &&
      callee &&
      createJob(record, { ...owner, hops: [caller, callee] }, this.policy, runtime.wallMs())
    );
  }
}
