import { isBusy } from '../../../dialog/record/open-request.ts';
import type { DialogRecord, LegIndex } from '../../../dialog/record/record.ts';
import {
  createJob,
  legsAway,
  type NewOwner,
  type RehomeJob,
  type RehomePolicy,
} from '../../../policy/rehoming/index.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { EDIT } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../call.ts';
import type { Ending } from '../ending/call-closer.ts';
import type { Answer } from '../liveness/cross-check.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { CallOffers } from './call-offers.ts';
import { offersOf } from './call-offers.ts';
import type { RehomeObserver } from './rehome-observer.ts';
import { RehomedCall, type RehomedCallParts } from './rehomed-call.ts';

export interface RehomingParts extends RehomedCallParts {
  readonly config: ProxyConfig;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly newOffers: (call: Call, job: RehomeJob, observer: RehomeObserver) => CallOffers;
  /** The number of legs of all calls that wait for their turn. */
  readonly queued: { readonly legs: number };
  readonly runtime: Runtime;
}

/** Begins the offers by which this pod re-homes a call, refreshes its session, or tells its endpoints of a change. */
export class Rehoming {
  readonly #parts: RehomingParts;
  readonly #methodOf = (target: string): RehomePolicy['method'] | undefined =>
    this.#parts.knownTargets.named(target)?.rehoming?.method;

  constructor(parts: RehomingParts) {
    this.#parts = parts;
  }

  /** The current settings for which requests a re-home sends. A job that has begun keeps the settings of its start. */
  get policy(): RehomePolicy {
    const { rehoming, sip } = this.#parts.config;
    return {
      method: rehoming.method,
      methodOf: this.#methodOf,
      body: rehoming.body,
      t1Ms: sip.t1Ms,
      t2Ms: sip.t2Ms,
    };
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
    if (owner.homeSince > 0 && !record.subscription)
      call.rehomed = new RehomedCall(this.#parts, call, isPlanned(record, owner));
    const offers = this.#parts.newOffers(call, job, observer);
    // The former owner may have given the media relay an offer that is refused now.
    if (job.inherited.some(({ kind }) => kind === 'refusal')) this.#parts.media.restore(call);
    offers.notify({ type: 'begin' });
    return true;
  }

  /**
   * Refreshes the session of a leg. Returns false if the refresh becomes part of offers that are under way; `observer`
   * is then told nothing.
   */
  refresh(call: Call, leg: LegIndex, observer: RehomeObserver): boolean {
    const offers = offersOf(call);
    offers?.notify({ type: 'refresh', leg });
    return !offers && this.begin(call, { ...this.#sameOwner(call), refresh: leg }, observer);
  }

  /** Asks by a refresh whether an endpoint knows its call. A 481 ends the call. */
  confirm(call: Call, leg: LegIndex, done: (answer: Answer) => void, ending?: Ending): void {
    let isOver = false;
    const settle = (answer: Answer): void => {
      if (!isOver) done(answer);
      isOver = true;
    };
    const observer: RehomeObserver = {
      ending,
      leg: (_call, effect) => {
        const isSilent = effect.type === 'kept' && effect.rehomeResult.state === 'unreached';
        if (effect.leg === leg) settle(isSilent ? 'silent' : 'known');
      },
      ended: settle.bind(undefined, 'gone'),
      settled: settle.bind(undefined, 'cannotTell'),
    };
    if (!this.refresh(call, leg, observer)) settle('cannotTell');
  }

  /** Re-homes a leg whose connection has died with another pod. If offers are under way, it becomes part of them. */
  reconnect(call: Call, leg: LegIndex): void {
    if (call.slot.offers) this.refresh(call, leg, {});
    else this.begin(call, { ...this.#sameOwner(call), refresh: leg, hasFailed: true }, {});
  }

  /** Sends these legs a re-INVITE, because what they are offered has changed. */
  reoffer(call: Call, legs: readonly LegIndex[], observer: RehomeObserver = {}): void {
    const job = call.slot.offers ? undefined : this.#newJob(call, this.#sameOwner(call));
    const offers = job ? this.#parts.newOffers(call, job, {}) : offersOf(call);
    offers?.reoffer(legs, observer);
  }

  #sameOwner({ record: { epoch } }: Call): Omit<NewOwner, 'hops'> {
    return { pod: this.#parts.mesh.pod, epoch, homeSince: 0, inSync: true, isStale: false };
  }

  /** Creates the re-homing job of a call; undefined if this pod lacks one of the call's listeners. */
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

/**
 * Whether a call has come by a planned move. `hasFailed` alone does not tell, since a single call may move into a shard
 * that once came from a dead pod. Such a call has no unconfirmed leg, because no BYE of it has been missed.
 */
function isPlanned({ legs }: DialogRecord, { hasFailed }: Omit<NewOwner, 'hops'>): boolean {
  return hasFailed !== true || !legs.some(({ isUnconfirmed }) => isUnconfirmed);
}
