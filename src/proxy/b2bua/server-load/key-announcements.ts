import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';
import type { KeyPlace } from '../../cluster/server-messages.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { isShared } from '../../routing/balancer/balance-key.ts';
import type { KeyPlaces } from '../../routing/balancer/key-places.ts';

/** Delay before changes are sent, in ms. */
const SEND_MS = 10;
/** All keys are sent again after this time, in ms, since a stream may have broken. */
const REPEAT_MS = 10_000;
/** How long what another pod has said of a key is valid, in ms. */
const TTL_MS = 25_000;
const KEYS_PER_MESSAGE = 256;
/** Beyond this number of keys from other pods, new ones are ignored. */
const MAX_HEARD = 100_000;

export interface KeyAnnouncementsParts {
  readonly inbox: PodInbox;
  readonly keyPlaces: KeyPlaces;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
}

/**
 * Tells the remote pods where the calls with each shared key are. Turns do not wait for remote pods, so each pod goes
 * by what they have last announced.
 */
export class KeyAnnouncements {
  readonly #runtime: Runtime;
  readonly #parts: KeyAnnouncementsParts;
  readonly #changed = new Set<string>();
  /** By key, and then by the pod that has told of it. */
  readonly #heard = new Map<string, Map<string, { places: readonly KeyPlace[]; atMs: number }>>();
  readonly #sends: RepeatedTask;
  readonly #repeats: RepeatedTask;

  constructor(runtime: Runtime, parts: KeyAnnouncementsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#sends = new RepeatedTask(runtime.wheel, SEND_MS, () => this.#send());
    this.#repeats = new RepeatedTask(runtime.wheel, REPEAT_MS, () => this.#repeat());
    parts.keyPlaces.onChange(this.#note.bind(this));
    parts.mesh.onAlive(() => this.#repeat());
    parts.inbox.on('keyPlaces', this.#learn.bind(this));
  }

  /** Takes what a pod says of these keys, in place of what it has said before. */
  #learn(pod: string, { keys, places: all }: PodMessage & { kind: 'keyPlaces' }): void {
    const atMs = this.#runtime.monotonicMs();
    for (const key of keys) {
      const byPod = this.#heard.get(key) ?? new Map<string, { places: readonly KeyPlace[]; atMs: number }>();
      const places = all.filter((place) => place.key === key);
      if (places.length > 0) byPod.set(pod, { places, atMs });
      else byPod.delete(pod);
      if (byPod.size === 0) this.#heard.delete(key);
      else if (this.#heard.size < MAX_HEARD) this.#heard.set(key, byPod);
    }
    this.#repeats.wake();
  }

  /** Where the living remote pods have a key. */
  placesOf(key: string): KeyPlace[] {
    const heard = [...(this.#heard.get(key) ?? [])];
    return heard.flatMap(([pod, { places }]) => (this.#parts.mesh.isAlive(pod) ? places : []));
  }

  #note(key: string): void {
    if (!isShared(key) || this.#parts.siteReach.remotePods().length === 0) return;
    this.#changed.add(key);
    this.#sends.wake();
    this.#repeats.wake();
  }

  /** Sends one message of changed keys to the remote pods. Returns whether more keys have changed. */
  #send(): boolean {
    const { keyPlaces, messenger, siteReach } = this.#parts;
    const keys: string[] = [];
    for (const key of this.#changed) {
      this.#changed.delete(key);
      if (keys.push(key) === KEYS_PER_MESSAGE) break;
    }
    const own = keys.flatMap((key) => keyPlaces.own(key)).filter(({ calls }) => calls > 0);
    for (const pod of siteReach.remotePods()) {
      const places = own.filter((place) => siteReach.isAt(place, pod) || !siteReach.isConfined(place));
      messenger.send(pod, { kind: 'keyPlaces', keys, places });
    }
    return this.#changed.size > 0;
  }

  /**
   * Forgets expired announcements, and schedules all own keys to be sent again. Returns whether any announcements are
   * left to expire.
   */
  #repeat(): boolean {
    const nowMs = this.#runtime.monotonicMs();
    for (const [key, byPod] of this.#heard) {
      for (const [pod, { atMs }] of byPod) if (nowMs - atMs > TTL_MS) byPod.delete(pod);
      if (byPod.size === 0) this.#heard.delete(key);
    }
    for (const key of this.#parts.keyPlaces.keys) this.#note(key);
    return this.#heard.size > 0;
  }
}
