import { openTable } from '../../numbers/table-version.ts';
import type { Observed, ObservedPod } from '../../reconcile/views/observed.ts';
import type { ClusterTables } from '../cluster-tables.ts';
import type { OperatorRuntime } from '../runtime.ts';
import type { ControlClient } from './control-client.ts';

/** The pause before a transfer is repeated. Either it has failed, or the pod's report has yet to show the table. */
const PAUSE_MS = 1_000;

type TableClient = Pick<ControlClient, 'getTable' | 'putTable'>;

export interface TableTransfersParts extends Pick<OperatorRuntime, 'clock' | 'log'> {
  readonly links: { clientOf(podUid: string): TableClient | undefined };
  readonly onChange: () => void;
}

/** Sends pods the number tables that their reports ask for. An operator that has never seen a good table fetches it from a pod. */
export class TableTransfers {
  readonly #tables: ClusterTables;
  readonly #parts: TableTransfersParts;
  /** The pod's uid and the digest of each transfer that runs or pauses. */
  readonly #busy = new Set<string>();

  constructor(tables: ClusterTables, parts: TableTransfersParts) {
    this.#tables = tables;
    this.#parts = parts;
  }

  /** Begins the transfers that are due. */
  start({ numberTables = [], pods }: Observed): void {
    const reachable = pods.filter(({ unreachableSinceMs }) => unreachableSinceMs === undefined);
    for (const pod of reachable)
      for (const digest of pod.report?.wantedTables ?? []) this.#send(pod, digest, reachable);
    for (const { digest, problem, source } of numberTables)
      if (digest === undefined && problem !== undefined) this.#fetch(source, reachable);
  }

  #send(pod: ObservedPod, digest: string, pods: readonly ObservedPod[]): void {
    const version = this.#tables.withDigest(digest);
    if (version) this.#run(pod, digest, (client) => client.putTable(digest, version.table.bytes));
    else this.#relay(pod, digest, pods);
  }

  /**
   * Copies a table from a pod that has it to one that wants it, since only pods have a table that is on a volume. Only
   * one such table at a time passes through the operator, to limit its memory.
   */
  #relay(pod: ObservedPod, digest: string, pods: readonly ObservedPod[]): void {
    const holder = pods.find(({ report }) =>
      report?.status.numberTables?.some((each) => each.digest === digest),
    );
    const from = this.#parts.links.clientOf(holder?.metadata.uid ?? '');
    if (from && this.#busy.size === 0)
      this.#run(pod, digest, async (client) => client.putTable(digest, await from.getTable(digest)));
  }

  #fetch(source: string, pods: readonly ObservedPod[]): void {
    const digestAt = ({ report }: ObservedPod): string =>
      report?.status.numberTables?.find((each) => each.source === source)?.digest ?? '';
    const pod = pods.find((each) => digestAt(each) !== '');
    if (pod === undefined) return;
    const digest = digestAt(pod);
    this.#run(pod, digest, async (client) => {
      this.#tables.recover(source, await openTable(await client.getTable(digest), digest));
      this.#parts.onChange();
    });
  }

  #run(
    { metadata: { name, uid = '' } }: ObservedPod,
    digest: string,
    transfer: (client: TableClient) => Promise<void>,
  ): void {
    const { clock, links, log, onChange } = this.#parts;
    const client = links.clientOf(uid);
    const key = `${uid} ${digest}`;
    if (client === undefined || this.#busy.has(key)) return;
    this.#busy.add(key);
    void transfer(client)
      .catch((error: unknown) => {
        log.warn('transfer of a number table failed; retrying', {
          code: 'NUMBERS_TRANSFER',
          pod: name,
          error: String(error),
        });
      })
      .then(() => {
        clock.after(PAUSE_MS, () => {
          this.#busy.delete(key);
          onChange();
        });
      });
  }
}
