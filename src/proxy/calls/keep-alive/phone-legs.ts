import type { DialogRecord, Leg } from '../../../dialog/record/record.ts';
import type { Calls } from '../call-table.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { FlowSearch } from '../../routing/location/flow-search.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';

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

  constructor(parts: PhoneLegsParts) {
    this.#parts = parts;
    parts.calls.onAdded(this.check.bind(this));
  }

  /** How long it is until `check` has something to ask, in ms. */
  waitMs({ legs }: DialogRecord): number {
    const waitOf = (leg: Leg): number =>
      this.#lacksFlow(leg) ? this.#parts.flowSearch.waitMs(leg) : Infinity;
    return Math.min(waitOf(legs[0]), waitOf(legs[1]));
  }

  /** Asks for the flow of each phone in a call that lacks one. */
  check({ legs }: DialogRecord): void {
    for (const leg of legs) if (this.#lacksFlow(leg)) this.#parts.flowSearch.askFor(leg);
  }

  #lacksFlow({ connectedTo, isDirect, listener, transport }: Leg): boolean {
    const { mesh, routes } = this.#parts;
    if (!isDirect || !routes.takesRegister(listener)) return false;
    return connectedTo === '' ? transport === 'UDP' : !mesh.isUp(connectedTo);
  }
}
