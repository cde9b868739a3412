import { failedWith } from '../kube/api.ts';
import { Informer, type AnyInformer, type InformerParts, type ObjectChange } from '../kube/informer.ts';
import { LEASES, NODE_LEASE_NAMESPACE, NODES } from '../kube/kinds.ts';
import type { KubeLease, Node } from '../kube/objects.ts';
import { observeNode, type ClusterObjects } from './observe.ts';
import { trimLease, trimNode } from './trimmed-objects.ts';

/** A kubelet renews its Lease every 10 s. If no Lease of any node was renewed for this long, the operator cannot see Leases. */
const LEASES_TIMEOUT_MS = 20_000;

export interface NodeCacheParts extends InformerParts {
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  /** Called when something changed that matters to a plan. */
  readonly onChange: () => void;
}

/** The nodes and the renewals of their Leases. The operator also works without the permission to read them. */
export class NodeCache {
  readonly informers: readonly AnyInformer[];
  readonly #parts: NodeCacheParts;
  readonly #nodes: Informer<Node>;
  readonly #leases: Informer<KubeLease>;
  /** When each Lease of a node was last seen to be renewed, by the clock of this process, because the clocks of nodes may be wrong. */
  readonly #renewedAtMs = new Map<string, number>();
  /** The message of the API server while the operator has no permission to read nodes. */
  #refusal: string | undefined;

  constructor(parts: NodeCacheParts) {
    this.#parts = parts;
    this.#nodes = new Informer({
      ...parts,
      kind: NODES,
      selection: {},
      trim: trimNode,
      onChange: ({ before, after }) => {
        // Only some fields of a node matter; kubelets update the others all the time.
        if (nodeText(before) !== nodeText(after)) parts.onChange();
      },
      onOutcome: (error) => {
        if ((error && !failedWith(error, 'Forbidden')) || this.#refusal === error?.message) return;
        this.#refusal = error?.message;
        parts.onChange();
      },
    });
    this.#leases = new Informer({
      ...parts,
      kind: LEASES,
      selection: { namespace: NODE_LEASE_NAMESPACE },
      trim: trimLease,
      onChange: this.#leaseChanged.bind(this),
    });
    this.informers = [this.#nodes, this.#leases];
  }

  /** Whether the operator can start before it has listed a kind: it never waits for Leases, nor for forbidden nodes. */
  isDispensable(plural: string): boolean {
    return plural === LEASES.plural || (plural === NODES.plural && this.#refusal !== undefined);
  }

  /**
   * The nodes that a plan may use. There are none once the operator has lost the permission to read them, since the
   * cache is then outdated.
   */
  visible(): Pick<ClusterObjects, 'nodes' | 'nodesHidden' | 'nodesRenewedAtMs'> {
    if (this.#refusal !== undefined) return { nodes: [], nodesHidden: this.#refusal };
    const nodes = this.#nodes.list();
    // If no Lease at all is renewed, this process is isolated rather than the nodes.
    const silentMs = this.#parts.clock.nowMs() - this.#leases.lastContactMs();
    return silentMs > LEASES_TIMEOUT_MS ? { nodes } : { nodes, nodesRenewedAtMs: this.#renewedAtMs };
  }

  /** A renewal is recorded, but does not need a new plan: only its absence matters. */
  #leaseChanged({ before, after }: ObjectChange<KubeLease>): void {
    const name = (after ?? before)?.metadata.name ?? '';
    if (after === undefined) this.#renewedAtMs.delete(name);
    else if (after.spec.renewTime !== before?.spec.renewTime)
      this.#renewedAtMs.set(name, this.#parts.wallMs());
  }
}

function nodeText(node: Node | undefined): string {
  if (node === undefined) return '';
  const { metadata, ...seen } = observeNode(node);
  return JSON.stringify([metadata.uid, metadata.labels, seen]);
}
