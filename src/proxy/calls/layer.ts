import { MEMORY_SHARES } from '../../runtime/memory-shares.ts';
import type { MediaLayer } from '../media/layer.ts';
import { AbsentEndpoints } from './absent-endpoints.ts';
import { CallCloser } from './call-closer.ts';
import { CallTable, type Calls } from './call-table.ts';
import { CdrQueue } from './cdr/cdr-queue.ts';
import { CdrWriter } from './cdr/cdr-writer.ts';
import { HistoryHandover } from './cdr/history-handover.ts';
import { LastCdrs } from './cdr/last-cdrs.ts';
import { MAX_HISTORY_BYTES, RecentCdrs } from './cdr/recent-cdrs.ts';
import { RefusedCalls } from './cdr/refused-calls.ts';
import { CopyWaits } from './copy-waits.ts';
import { FormerCalls } from './former-calls.ts';
import { LateByes } from './late-byes.ts';
import { LostCalls } from './lost-calls.ts';
import { Operations } from './operations.ts';
import { OwedAnswers } from './owed-answers.ts';
import { OwnRequests } from './own-requests.ts';
import { Pacer } from './pacer.ts';
import { ReplacedCalls } from './replaced-calls.ts';
import { CallWriter } from './call-writer.ts';
import { RequestClaims } from './request-claims.ts';
import { RingingCopies } from './ringing-copies.ts';
import { ServerCalls } from './server-calls.ts';
import { ServiceGaps } from './service-gaps.ts';
import { Transfers } from './transfers.ts';

/** The calls of this pod: their records, their copies, the pod's own requests in them, and their ends. */
export interface CallsLayer extends MediaLayer {
  readonly absent: AbsentEndpoints;
  readonly cdrQueue: CdrQueue;
  readonly cdrs: CdrWriter;
  readonly claims: RequestClaims;
  readonly closer: CallCloser;
  readonly copies: CopyWaits;
  readonly formerCalls: FormerCalls;
  readonly gaps: ServiceGaps;
  readonly historyHandover: HistoryHandover;
  readonly lastCdrs: LastCdrs;
  readonly lateByes: LateByes;
  readonly lostCalls: LostCalls;
  readonly operations: Operations;
  readonly owedAnswers: OwedAnswers;
  readonly pacer: Pacer;
  readonly recentCdrs: RecentCdrs;
  readonly refusedCalls: RefusedCalls;
  readonly replaced: ReplacedCalls;
  readonly writer: CallWriter;
  readonly requests: OwnRequests;
  readonly ringing: RingingCopies;
  readonly serverCalls: ServerCalls;
  readonly calls: Calls;
  readonly transfers: Transfers;
}

export function newCallsLayer(below: MediaLayer): CallsLayer {
  const { routes, runtime, servers } = below;
  const serverCalls = new ServerCalls(servers);
  const calls = new CallTable(runtime, serverCalls);
  calls.onAdded(routes.completeRewrites.bind(routes));
  const parts = {
    ...below,
    absent: new AbsentEndpoints(runtime, below),
    calls,
    cdrQueue: new CdrQueue(below),
    claims: new RequestClaims(runtime, below),
    copies: new CopyWaits(runtime.wheel),
    formerCalls: new FormerCalls(),
    lateByes: new LateByes(runtime, below),
    pacer: new Pacer(runtime, below),
    recentCdrs: new RecentCdrs(runtime, Math.min(MEMORY_SHARES.recentCdrs, MAX_HISTORY_BYTES)),
    serverCalls,
    transfers: new Transfers(runtime),
  };
  const cdrs = new CdrWriter(runtime, parts);
  const requests = new OwnRequests(parts);
  const writer = new CallWriter(runtime, parts);
  const closer = new CallCloser(runtime, { ...parts, cdrs, requests, writer });
  const owedAnswers = new OwedAnswers({ ...below, requests });
  const layer: CallsLayer = {
    ...parts,
    cdrs,
    closer,
    gaps: new ServiceGaps(below),
    historyHandover: new HistoryHandover(below, parts.recentCdrs),
    lastCdrs: new LastCdrs(below, parts.cdrQueue),
    lostCalls: new LostCalls({ ...parts, closer, owedAnswers }),
    operations: new Operations({ ...parts, writer }),
    owedAnswers,
    refusedCalls: new RefusedCalls(runtime, parts),
    replaced: new ReplacedCalls(parts),
    requests,
    ringing: new RingingCopies(parts),
    writer,
  };
  handlePodMessages(layer);
  return layer;
}

function handlePodMessages({ absent, calls, cdrs, claims, inbox, peers }: CallsLayer): void {
  inbox.on('claim', (from, { isRinging, key }) => {
    claims.asked(from, key, isRinging);
  });
  inbox.on('claimed', (from, { isTaken, key }) => {
    claims.answered(from, key, isTaken);
  });
  inbox.on('written', (from, { id, isRefused }) => {
    cdrs.answeredBy(from, id, isRefused);
  });
  inbox.on('connected', (from, { flow }) => {
    absent.connected({ ...flow, via: from });
  });
  inbox.on('find', (from, { offerId, replaces }) => {
    const found = calls.findReplaced(replaces);
    if (found) peers.send(from, { kind: 'accept', offerId, replaces: found.value });
    else peers.send(from, { kind: 'decline', offerId });
  });
}
