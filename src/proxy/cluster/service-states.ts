import type { ServiceState } from '../../policy/reach/stepping-back.ts';
import { AnnouncedValue, type AnnouncementParts } from './announced-value.ts';
import type { SiteReach } from './reach/site-reach.ts';

/** Which pods of this site have stepped back, because they cannot reach what the others reach (protocol §12). */
export class ServiceStates {
  /** Why this pod has stepped back; undefined if it has not. */
  reason: string | undefined;
  readonly #others: AnnouncedValue<'standing', ServiceState>;
  #own: ServiceState = 'serving';

  constructor(parts: AnnouncementParts, siteReach: SiteReach) {
    this.#others = new AnnouncedValue(parts, 'standing', {
      own: () => ({ kind: 'standing', standing: this.#own }),
      read: ({ standing }) => standing,
      isBlank: ({ standing }) => standing === 'serving',
      isWith: (pod) => siteReach.isNear(pod),
    });
  }

  announce(own: ServiceState): void {
    this.#own = own;
    this.#others.update();
  }

  /** Whether this pod or another one has stepped back, or is about to. */
  get isAnyOut(): boolean {
    return this.reason !== undefined || this.#others.all().some((each) => each !== 'serving');
  }

  /** What another pod has announced. */
  of(pod: string): ServiceState {
    return this.#others.of(pod) ?? 'serving';
  }
}
