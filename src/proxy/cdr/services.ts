import { MEMORY_SHARES } from '../../runtime/memory-shares.ts';
import type { BaseServices } from '../base/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { DiagnosisServices } from './diagnosis/services.ts';
import type { MediaServices } from '../media/services.ts';
import type { RoutingServices } from '../routing/services.ts';
import type { TransportServices } from '../transport/services.ts';
import { CdrQueue } from './cdr-queue.ts';
import { CdrWriter } from './cdr-writer.ts';
import { HistoryHandover } from './history-handover.ts';
import { LastCdrs } from './last-cdrs.ts';
import { MAX_HISTORY_BYTES, RecentCdrs } from './recent-cdrs.ts';
import { RefusedCalls } from './refused-calls.ts';

/** The CDRs of this pod: how they are written, delivered and kept. */
export interface CdrServices {
  readonly cdrQueue: CdrQueue;
  readonly cdrs: CdrWriter;
  readonly historyHandover: HistoryHandover;
  readonly lastCdrs: LastCdrs;
  readonly recentCdrs: RecentCdrs;
  readonly refusedCalls: RefusedCalls;
}

type Given = BaseServices &
  TransportServices &
  ClusterServices &
  RoutingServices &
  MediaServices &
  DiagnosisServices;

export function buildCdrs(given: Given): CdrServices {
  const { inbox, runtime } = given;
  const cdrQueue = new CdrQueue(given);
  const recentCdrs = new RecentCdrs(runtime, Math.min(MEMORY_SHARES.recentCdrs, MAX_HISTORY_BYTES));
  const parts = { ...given, cdrQueue, recentCdrs };
  const cdrs = new CdrWriter(runtime, parts);
  inbox.on('written', (from, { id, isRefused }) => {
    cdrs.answeredBy(from, id, isRefused);
  });
  return {
    cdrQueue,
    cdrs,
    historyHandover: new HistoryHandover(given, recentCdrs),
    lastCdrs: new LastCdrs(given, cdrQueue),
    recentCdrs,
    refusedCalls: new RefusedCalls(runtime, parts),
  };
}
