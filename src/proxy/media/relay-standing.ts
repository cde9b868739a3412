import { fnv1a } from '../../common/fnv.ts';
import type { RelayAddress } from '../../dialog/record/relay-address.ts';
import { withSite } from '../../schema/config/proxy-config.ts';
import { nameOfRelay } from './relay-client.ts';

/** One call in so many is a trial of a mute relay, with at least this time between two trials of a pod, in ms. */
const TRIAL = { oneIn: 20, pauseMs: 10_000 };

/** Which of the relays that answer are to get no new calls: those that a user has cordoned, and those whose calls stay silent. */
export class RelayStanding {
  readonly #nowMs: () => number;
  #cordoned: ReadonlySet<string> = new Set();
  #mute: ReadonlySet<string> = new Set();
  #trial = { call: '', atMs: -Infinity };
  #changes = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Grows whenever calls may have to leave a relay. */
  get changes(): number {
    return this.#changes;
  }

  /** Replaces the names that users have cordoned. Those of pods and servers match no relay. */
  setCordoned(names: readonly string[]): void {
    this.#cordoned = new Set(names);
    this.#changes++;
  }

  /** Replaces the mute relays, each given as host:port. */
  setMute(names: ReadonlySet<string>): void {
    this.#mute = names;
  }

  isCordoned(relay: RelayAddress): boolean {
    if (this.#cordoned.size === 0) return false;
    const name = nameOfRelay(relay);
    return this.#cordoned.has(name) || this.#cordoned.has(withSite(name, relay.site));
  }

  isMute(relay: RelayAddress): boolean {
    return this.#mute.size > 0 && this.#mute.has(nameOfRelay(relay));
  }

  /** The relays in the same order, but with the mute ones behind the sound ones, and the cordoned ones last. A trial call begins with the mute ones. */
  ordered(relays: RelayAddress[], call: string): RelayAddress[] {
    if (this.#cordoned.size + this.#mute.size === 0) return relays;
    const ofMute = relays.some((relay) => this.isMute(relay)) && this.#isTrial(call) ? -1 : 1;
    const rankOf = (relay: RelayAddress): number =>
      this.isCordoned(relay) ? 2 : Number(this.isMute(relay)) * ofMute;
    return relays.sort((one, other) => rankOf(one) - rankOf(other));
  }

  #isTrial(call: string): boolean {
    const nowMs = this.#nowMs();
    if (nowMs - this.#trial.atMs >= TRIAL.pauseMs && fnv1a(call) % TRIAL.oneIn === 0)
      this.#trial = { call, atMs: nowMs };
    return this.#trial.call === call;
  }
}
