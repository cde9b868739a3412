import type { DialogRecord, Leg } from '../../dialog/record.ts';
import type { Calls } from '../calls/call-table.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { aorsOf } from '../cluster/reconnections.ts';
import type { FlowSearch } from '../phones/flow-search.ts';
import type { RouteTable } from '../routes/routes.ts';
import { flowTo } from '../transport/flow.ts';

/** The wait before the second question for one leg, in ms. Each further wait is twice as long. */
const FIRST_WAIT_MS = 500;

export interface PhoneLegsParts {
  readonly calls: Calls;
  readonly flowSearch: FlowSearch;
  readonly mesh: MeshView;
  readonly routes: RouteTable;
}

/**
 * Asks for the flows of the registered phones in this pod's calls. A phone over UDP may call through any pod, but only the one at which
 * it has registered keeps its NAT open. And a phone whose pod has died may have another flow.
 */
export class PhoneLegs {
  readonly #parts: PhoneLegsParts;
  readonly #monotonicMs: () => number;
  /** The last question for each leg, and the pod that the leg had then. */
  readonly #asked = new WeakMap<Leg, { connectedTo: string; atMs: number; waitMs: number }>();

  constructor(parts: PhoneLegsParts, monotonicMs: () => number) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
    parts.calls.onAdded(this.check.bind(this));
  }

  /** To be called at intervals for each call. */
  check({ legs }: DialogRecord): void {
    for (const leg of legs) if (this.#lacksFlow(leg)) this.#ask(leg);
  }

  #lacksFlow({ connectedTo, isDirect, listener, transport }: Leg): boolean {
    const { mesh, routes } = this.#parts;
    if (!isDirect || !routes.takesRegister(listener)) return false;
    return connectedTo === '' ? transport === 'UDP' : !mesh.isUp(connectedTo);
  }

  #ask(leg: Leg): void {
    const { connectedTo, remoteTarget } = leg;
    const atMs = this.#monotonicMs();
    const known = this.#asked.get(leg);
    const last = known?.connectedTo === connectedTo ? known : undefined;
    if (last && atMs < last.atMs + last.waitMs) return;
    this.#asked.set(leg, { connectedTo, atMs, waitMs: last ? 2 * last.waitMs : FIRST_WAIT_MS });
    for (const aor of aorsOf(leg))
      this.#parts.flowSearch.ask({ aor, contact: remoteTarget, flow: flowTo(leg) });
  }
}
