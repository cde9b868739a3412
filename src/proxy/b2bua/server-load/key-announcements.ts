import { BoundedMap } from '../../../common/bounded-map.ts';
import { AnnouncedTable } from '../../cluster/announced-table.ts';
import type { AnnouncementParts } from '../../cluster/announced-value.ts';
import type { MessageOf } from '../../cluster/pod-message.ts';
import type { KeyPlace } from '../../cluster/server-messages.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { isShared } from '../../routing/balancer/balance-key.ts';
import type { KeyPlaces } from '../../routing/balancer/key-places.ts';

/** Delay before changes are sent, in ms. */
const SEND_MS = 10;
const REPEAT_MS = 10_000;
/** How long what another pod has said of a key is valid, in ms. */
const TTL_MS = 25_000;
/** The most keys that are kept of one pod. */
const MAX_HEARD = 100_000;

export interface KeyAnnouncementsParts extends AnnouncementParts {
  readonly keyPlaces: KeyPlaces;
  readonly siteReach: SiteReach;
}

/**
 * Tells the remote pods where the calls with each shared key are. Turns do not wait for remote pods, so each pod goes
 * by what they have last announced.
 */
export class KeyAnnouncements {
  readonly #parts: KeyAnnouncementsParts;
  /** By pod, and then by key. */
  readonly #heard = new Map<string, BoundedMap<string, readonly KeyPlace[]>>();

  constructor(parts: KeyAnnouncementsParts) {
    const { keyPlaces, siteReach } = parts;
    const isTold = (key: string): boolean => isShared(key) && siteReach.remotePods().length > 0;
    this.#parts = parts;
    const table = new AnnouncedTable(parts, 'keyPlaces', {
      keys: () => [...keyPlaces.keys].filter(isTold),
      messagesOf: (keys, pod) => [{ kind: 'keyPlaces', keys, places: this.#placesFor(pod, keys) }],
      learn: this.#learn.bind(this),
      forget: (pod) => this.#heard.delete(pod),
      isWith: (pod) => !siteReach.isNear(pod),
      delayMs: SEND_MS,
      repeatMs: REPEAT_MS,
    });
    keyPlaces.onChange((key) => {
      if (isTold(key)) table.change(key);
    });
  }

  /** Where the living remote pods have a key. */
  placesOf(key: string): KeyPlace[] {
    const { mesh } = this.#parts;
    return [...this.#heard].flatMap(([pod, byKey]) => (mesh.isAlive(pod) ? (byKey.get(key) ?? []) : []));
  }

  /** Where this pod has calls with the keys, as far as another pod can use those servers. */
  #placesFor(pod: string, keys: readonly string[]): KeyPlace[] {
    const { keyPlaces, siteReach } = this.#parts;
    const own = keys.flatMap((key) => keyPlaces.own(key)).filter(({ calls }) => calls > 0);
    return own.filter((place) => siteReach.isAt(place, pod) || !siteReach.isConfined(place));
  }

  /** Takes what a pod says of these keys, in place of what it has said before. */
  #learn(pod: string, { keys, places: all }: MessageOf<'keyPlaces'>): void {
    const age = { ms: TTL_MS, nowMs: this.#parts.runtime.monotonicMs };
    const byKey = this.#heard.get(pod) ?? new BoundedMap({ count: MAX_HEARD, age });
    this.#heard.set(pod, byKey);
    for (const key of keys) {
      const places = all.filter((place) => place.key === key);
      if (places.length > 0) byKey.set(key, places);
      else byKey.delete(key);
    }
  }
}
