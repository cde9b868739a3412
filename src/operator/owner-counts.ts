import { controlReportSchema, type ControlReport } from '../schema/reports/control.ts';
import type { Observed } from '../reconcile/views/observed.ts';
import type { LinkView } from './links/pod-link.ts';
import type { ClusterObjects } from './observe.ts';

/**
 * The last counts of dialogs that the owners of shards have reported. They are newer than those in the statuses, and outlive a pod that is
 * deleted by force, so that its lost calls can be counted.
 */
export class OwnerCounts {
  /** By the uid of the pod. */
  #reports = new Map<string, ControlReport>();

  /** Remembers the latest reports of the owners. It must be called before the links to deleted pods are closed. */
  update({ shards }: ClusterObjects, linkOf: (podUid: string) => LinkView | undefined): void {
    const before = this.#reports;
    this.#reports = new Map();
    for (const uid of new Set(shards.map(({ status }) => status?.ownerUid ?? ''))) {
      const report = linkOf(uid)?.report ?? before.get(uid);
      if (report !== undefined) this.#reports.set(uid, report);
    }
  }

  /** The observed shards, with `formerOwnerDialogs` added to each whose owner no longer has a report. */
  shardsOf({ shards, pods }: Observed): Observed['shards'] {
    const reporting = new Set(
      pods.filter(({ report }) => report !== undefined).map(({ metadata }) => metadata.uid),
    );
    const gone = [...this.#reports].filter(([uid]) => !reporting.has(uid));
    const reports = new Map(gone.map(([uid, report]) => [uid, controlReportSchema.sanitise(report)]));
    return shards.map((shard) => {
      const count = countIn(reports.get(shard.status?.ownerUid ?? ''), shard.metadata.name);
      return count === undefined ? shard : { ...shard, formerOwnerDialogs: count };
    });
  }
}

/** The number of dialogs in a shard according to a pod's report; undefined if the pod did not own the shard. */
function countIn(report: ControlReport | undefined, shard: string): number | undefined {
  const isOwner = report?.status.shards.some((each) => each.shard === shard && each.role === 'owner');
  return isOwner === true ? (report?.dialogs[shard] ?? 0) : undefined;
}
