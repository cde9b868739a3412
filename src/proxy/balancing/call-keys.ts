import type { Call } from '../calls/call.ts';
import type { KeyPlaces } from '../routes/key-places.ts';

/** Keeps `KeyPlaces` up to date with the calls of this pod. */
export class CallKeys {
  readonly #places: KeyPlaces;

  constructor(places: KeyPlaces) {
    this.#places = places;
  }

  /** A call has come to a server, or has left one. Its key counts at its callee, and at the one that replaces it. */
  update(call: Call): void {
    const { phase, record } = call;
    const { balanceKey: key } = record;
    const former = call.countedKey;
    if (key === '' && !former) return;
    if (former) for (const server of former.servers) this.#places.count(former.key, server, -1);
    const servers =
      key === '' ? [] : [...new Set(call.servers.slice(1))].filter((each) => each !== undefined);
    for (const server of servers) this.#places.count(key, server, 1);
    call.countedKey = servers.length > 0 ? { key, servers } : undefined;
    // The call is on its way to another pod, or its caller may repeat the INVITE, as after a challenge.
    const mayGoOn = phase.name !== 'ended' || record.answeredMs === 0;
    if (former && !call.countedKey && mayGoOn) this.#places.remember(record);
  }
}
