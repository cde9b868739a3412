import type { MeshReport } from '../../mesh/protocol/index.ts';
import { AnnouncedValue, type AnnouncementParts } from './announced-value.ts';

/** No message withdraws `cannotVote`, so it lapses after this time, however long `suspectAfter` is, in ms. */
const VALID_MS = 5_000;

/** The other pods that cannot write their votes, as they announced it themselves. */
export class UnwritablePods {
  readonly #pods: AnnouncedValue<'cannotVote', true>;
  #isUnwritable = false;

  constructor(parts: AnnouncementParts) {
    this.#pods = new AnnouncedValue(parts, 'cannotVote', {
      own: () => (this.#isUnwritable ? { kind: 'cannotVote' } : undefined),
      read: () => true,
      validMs: VALID_MS,
    });
  }

  announce(isUnwritable: boolean): void {
    this.#isUnwritable = isUnwritable;
    this.#pods.update();
  }

  /** Whether there are other living pods that take calls, and none of them can write. */
  areAll(members: MeshReport['members']): boolean {
    const proxies = members.filter(({ alive, role }) => alive && role !== 'witness');
    return proxies.length > 0 && proxies.every(({ pod }) => this.#pods.of(pod));
  }
}
