import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Remark } from '../rules/history.ts';
import type { SimProxy } from '../sim-proxy.ts';

/** V8 keeps an object while it optimises a function that has seen it, so one collection proves nothing. */
const COLLECTIONS = 5;
const PAUSE_MS = 20;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** Finds the calls to which anything in a pod still refers, such as a private map or a timer. */
export class CallMemory {
  /** Those of the last process of each pod. */
  readonly #calls = new Map<string, { call: string; reference: WeakRef<object> }[]>();

  watch(name: string, { pod: { calls } }: SimProxy): void {
    const seen = [];
    this.#calls.set(name, seen);
    calls.onAdded((record) => {
      for (const part of [record, calls.get(record.id) ?? record])
        seen.push({ call: record.legs[0].callId, reference: new WeakRef(part) });
    });
  }

  async kept(running: readonly string[]): Promise<Remark[]> {
    for (let round = 1; ; round++) {
      // A WeakRef keeps its object for the turn of the event loop in which it was made or read.
      await setTimeout(PAUSE_MS * (round - 1) ** 2);
      collectGarbage();
      const kept = running.flatMap((pod) => {
        const seen = this.#calls.get(pod) ?? [];
        const calls = new Set(seen.filter(({ reference }) => reference.deref()).map(({ call }) => call));
        return [...calls].map((call) => ({ call, text: `is still in the memory of ${pod}` }));
      });
      if (kept.length === 0 || round === COLLECTIONS) return kept;
    }
  }
}
