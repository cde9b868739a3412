import type { ServiceState } from '../../policy/reach/stepping-back.ts';
import { AnnouncedValue, type AnnouncementParts } from './announced-value.ts';
import type { MessageOf } from './pod-message.ts';
import type { SiteReach } from './reach/site-reach.ts';

/** A pod with this part of its time to spare does not announce it. */
export const PLENTY_OF_TIME = 0.5;
/** Spare time is announced in tenths, so that small changes need no message. */
const STEPS = 10;

type Standing = MessageOf<'standing'>;

/**
 * What the pods of this site can take on: which have stepped back, because they cannot reach what the others reach (protocol §12), and how
 * much time each has to spare for the calls of others.
 */
export class ServiceStates {
  /** Why this pod has stepped back; undefined if it has not. */
  reason: string | undefined;
  readonly #others: AnnouncedValue<'standing', Standing>;
  #own: ServiceState = 'serving';
  #spareTenths: number | undefined;

  constructor(parts: AnnouncementParts, siteReach: SiteReach) {
    this.#others = new AnnouncedValue(parts, 'standing', {
      own: () => ({ kind: 'standing', standing: this.#own, spareTenths: this.#spareTenths }),
      read: (message) => message,
      isBlank: ({ spareTenths, standing }) => standing === 'serving' && spareTenths === undefined,
      isWith: (pod) => siteReach.isNear(pod),
    });
  }

  announce(own: ServiceState): void {
    this.#own = own;
    this.#others.update();
  }

  announceSpare(spare: number): void {
    const tenths = spare < PLENTY_OF_TIME ? Math.round(spare * STEPS) : undefined;
    if (tenths === this.#spareTenths) return;
    this.#spareTenths = tenths;
    this.#others.update();
  }

  /** Whether this pod or another one has stepped back, or is about to. */
  get isAnyOut(): boolean {
    return this.reason !== undefined || this.#others.all().some(({ standing }) => standing !== 'serving');
  }

  /** What another pod has announced. */
  of(pod: string): ServiceState {
    return this.#others.of(pod)?.standing ?? 'serving';
  }

  /** The part of its time that another pod has to spare; 1 if it has plenty. */
  spareOf(pod: string): number {
    const tenths = this.#others.of(pod)?.spareTenths;
    return tenths === undefined ? 1 : tenths / STEPS;
  }
}
