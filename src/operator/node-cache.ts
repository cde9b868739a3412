import type { Informer } from '../kube/informer.ts';
import { LEASES, NODE_LEASE_NAMESPACE, NODES } from '../kube/kinds.ts';
import type { ObjectChange } from '../kube/object-cache.ts';
import type { KubeLease, Node } from '../kube/objects.ts';
import type { Clock } from '../runtime/clock.ts';
import type { Informers } from './informers.ts';
import { observeNode, type ClusterObjects } from './observe.ts';
import { trimLease, trimNode } from './trimmed-objects.ts';

/** A kubelet renews its Lease every 10 s. If no Lease of any node was renewed for this long, the operator cannot see Leases. */
const LEASES_TIMEOUT_MS = 20_000;

/** Dependencies of `NodeCache`. */
export interface NodeCacheParts {
  readonly informers: Informers;
  readonly clock: Clock;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  /** Called when something changed that matters to a plan. */
  readonly onChange: () => void;
}

/** The nodes and the renewals of their Leases. The operator also works without the permission to read them. */
export class NodeCache {
  readonly #parts: NodeCacheParts;
  readonly #nodes: Informer<Node>;
  readonly #leases: Informer<KubeLease>;
  /** When each Lease of a node was last seen to be renewed, by the clock of this process, because the clocks of nodes may be wrong. */
  readonly #renewedAtMs = new Map<string, number>();
  /** The message of the API server while the operator has no permission to read nodes. */
  #refusal: string | undefined;

  constructor(parts: NodeCacheParts) {
    this.#parts = parts;
    this.#nodes = parts.informers.add(
      NODES,
      { trim: trimNode },
      this.#nodeChanged.bind(this),
      this.#setRefusal.bind(this),
    );
    this.#leases = parts.informers.add(
      LEASES,
      { namespace: NODE_LEASE_NAMESPACE, trim: trimLease },
      this.#leaseChanged.bind(this),
    );
  }

  /** Whether the operator can start before it has listed a kind: it never waits for Leases, nor for forbidden nodes. */
  isDispensable(plural: string): boolean {
    return plural === LEASES.plural || (plural === NODES.plural && this.#refusal !== undefined);
  }

  /** Cached nodes are outdated once the operator has lost the permission to read them. */
  visible(): Pick<ClusterObjects, 'nodes' | 'nodesHidden' | 'nodesRenewedAtMs'> {
    if (this.#refusal !== undefined) return { nodes: [], nodesHidden: this.#refusal };
    const nodes = this.#nodes.list();
    // If no Lease at all is renewed, this process is cut off rather than the nodes.
    const silentMs = this.#parts.clock.nowMs() - this.#leases.lastContactMs();
    return silentMs > LEASES_TIMEOUT_MS ? { nodes } : { nodes, nodesRenewedAtMs: this.#renewedAtMs };
  }

  #setRefusal(refusal: string | undefined): void {
    if (this.#refusal === refusal) return;
    this.#refusal = refusal;
    this.#parts.onChange();
  }

  /** A renewal is recorded, but does not need a new plan: only its absence matters. */
  #leaseChanged({ before, after }: ObjectChange<KubeLease>): void {
    const name = (after ?? before)?.metadata.name ?? '';
    if (after === undefined) this.#renewedAtMs.delete(name);
    else if (after.spec.renewTime !== before?.spec.renewTime)
      this.#renewedAtMs.set(name, this.#parts.wallMs());
  }

  /** Only some fields of a node matter; kubelets update the others all the time. */
  #nodeChanged({ before, after }: ObjectChange<Node>): void {
    if (nodeText(before) !== nodeText(after)) this.#parts.onChange();
  }
}

function nodeText(node: Node | undefined): string {
  if (node === undefined) return '';
  const { metadata, ...seen } = observeNode(node);
  return JSON.stringify([metadata.uid, metadata.labels, seen]);
}
