import { groupBy } from '../../../common/group-by.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { PodFacts } from '../../cluster/facts-message.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { contactFlowOf, type Binding } from './binding.ts';
import type { NatKeepAlive } from './nat-keep-alive.ts';
import type { Registrations } from './registrations.ts';

/** The shortest time between two counts, in ms. A count reads every binding. */
const COUNT_MS = 5_000;
/** How long a phone whose flow was at a dead pod gets to register again, or to answer another pod, in ms. */
const RETURN_MS = 30_000;
/** The most groups of phones that a pod tells the others of. The newest ones count. */
const MAX_GROUPS = 200;

export interface UnreachablePhonesParts {
  readonly keepAlive: Pick<NatKeepAlive, 'isGone'>;
  readonly mesh: Pick<MeshView, 'isAlive' | 'pod'>;
  readonly registrations: Pick<Registrations, 'all'>;
  readonly runtime: Runtime;
}

type PhoneFacts = Pick<PodFacts, 'phones' | 'unreachablePhones'>;

/** Counts the registered phones of this pod that no call would reach, by the time at which that began. */
export class UnreachablePhones {
  readonly #parts: UnreachablePhonesParts;
  /** Since when each binding has been unreachable, by the system clock. */
  #sinceMs = new Map<string, number>();
  #facts: PhoneFacts = { phones: 0, unreachablePhones: [] };
  #countedMs = -Infinity;

  constructor(parts: UnreachablePhonesParts) {
    this.#parts = parts;
  }

  /** What this pod tells the others. */
  get facts(): PhoneFacts {
    if (this.#parts.runtime.monotonicMs() - this.#countedMs >= COUNT_MS) this.#count();
    return this.#facts;
  }

  #count(): void {
    const { keepAlive, registrations, runtime } = this.#parts;
    const { all } = registrations;
    const nowMs = Math.round(runtime.clock.read().systemMs);
    const lost = all
      .filter((binding) => keepAlive.isGone(binding) || this.#hasLostPod(binding))
      .map((binding) => ({ binding, sinceMs: this.#sinceMs.get(binding.id) ?? nowMs }));
    const certain = lost.filter(
      ({ binding, sinceMs }) => keepAlive.isGone(binding) || nowMs - sinceMs >= RETURN_MS,
    );
    const groups = [...groupBy(certain, ({ sinceMs }) => sinceMs)].map(([sinceMs, { length }]) => ({
      sinceMs,
      phones: length,
    }));
    this.#countedMs = runtime.monotonicMs();
    this.#sinceMs = new Map(lost.map(({ binding, sinceMs }) => [binding.id, sinceMs]));
    this.#facts = {
      phones: all.length,
      unreachablePhones: groups.sort((one, other) => one.sinceMs - other.sinceMs).slice(-MAX_GROUPS),
    };
  }

  /** Whether the only way to a phone led through a pod that is down. */
  #hasLostPod(binding: Binding): boolean {
    const { mesh } = this.#parts;
    const { flow, isBehindNat, pod } = binding;
    if (pod === '' || pod === mesh.pod || mesh.isAlive(pod)) return false;
    return flow.transport === 'UDP' ? isBehindNat : contactFlowOf(binding) === undefined;
  }
}
