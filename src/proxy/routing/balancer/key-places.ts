import { BoundedMap } from '../../../common/bounded-map.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { KeyPlace } from '../../cluster/server-messages.ts';
import type { Server } from '../targets/server.ts';
import type { Servers } from '../targets/servers.ts';

/** How long a key is remembered for a call that may come again, in ms. */
const REMEMBERED_MS = 10_000;
/** Beyond this number of remembered keys, the oldest is forgotten. */
const MAX_REMEMBERED = 10_000;

/** The servers at which the calls with each key are (see balance-key.ts). */
export class KeyPlaces {
  readonly #servers: Servers;
  /** The number of this pod's calls, by key and server. */
  readonly #own = new Map<string, Map<Server, number>>();
  readonly #remembered: BoundedMap<string, Server>;
  #changed: (key: string) => void = () => undefined;
  #ofOthers: readonly KeyPlace[] = [];

  constructor(servers: Servers, nowMs: () => number) {
    this.#servers = servers;
    this.#remembered = new BoundedMap({ count: MAX_REMEMBERED, age: { ms: REMEMBERED_MS, nowMs } });
  }

  /** The keys of this pod's calls. */
  get keys(): IterableIterator<string> {
    return this.#own.keys();
  }

  /** Sets the function that is called when the calls of this pod with a key have changed. */
  onChange(changed: (key: string) => void): void {
    this.#changed = changed;
  }

  /** A call of this pod has come to a server, or has left it. */
  count(key: string, server: Server, change: 1 | -1): void {
    const counts = this.#own.get(key) ?? new Map<Server, number>();
    const calls = (counts.get(server) ?? 0) + change;
    if (calls > 0) counts.set(server, calls);
    else counts.delete(server);
    if (counts.size > 0) this.#own.set(key, counts);
    else this.#own.delete(key);
    this.#changed(key);
  }

  /** Keeps the key of a call at its server for a while, although the call does not count on this pod. */
  remember({ balanceKey: key, legs: [, callee] }: DialogRecord): void {
    const server = key !== '' && callee.server && this.#servers.get(callee.target, callee.server, callee);
    if (server) this.#remembered.set(key, server);
  }

  /** What this pod tells others about a key. */
  own(key: string): KeyPlace[] {
    const counts = [...(this.#own.get(key) ?? [])];
    const remembered = this.#remembered.get(key);
    if (remembered) counts.push([remembered, 0]);
    return counts.map(([{ identity }, calls]) => ({ ...identity, key, calls }));
  }

  /** Replaces what the other pods have said. */
  learn(places: readonly KeyPlace[]): void {
    this.#ofOthers = places;
  }

  /** The servers of a target that have a key, each with the number of such calls; 0 if the key is only remembered there. */
  at(target: string, key: string): Map<Server, number> {
    const counts = new Map<Server, number>();
    for (const place of [...this.own(key), ...this.#ofOthers]) {
      const server = place.key === key && place.target === target && this.#servers.get(target, place, place);
      if (server) counts.set(server, (counts.get(server) ?? 0) + place.calls);
    }
    return counts;
  }
}
