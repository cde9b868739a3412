import { LimitReports } from '../base/limit-reports.ts';
import { AbsentEndpoints } from '../calls/absent-endpoints.ts';
import { CallCloser } from '../calls/call-closer.ts';
import { CallTable } from '../calls/call-table.ts';
import { CdrWriter } from '../calls/cdr/cdr-writer.ts';
import { FormerCalls } from '../calls/former-calls.ts';
import { OwnRequests } from '../calls/own-requests.ts';
import { ReplacedCalls } from '../calls/replaced-calls.ts';
import { Replicator } from '../calls/replicator.ts';
import { RingingCopies } from '../calls/ringing-copies.ts';
import { Transfers } from '../calls/transfers.ts';
import { MediaSessions } from '../media/media-sessions.ts';
import { MediaRelays } from '../media/relays.ts';
import { Registrations } from '../phones/registrations.ts';
import { CallTimers } from '../proxying/call-timers.ts';
import { InDialogRequests } from '../proxying/in-dialog.ts';
import { MediaMoves } from '../rehoming/media-moves.ts';
import { Rehoming } from '../rehoming/rehoming.ts';
import { Credentials } from '../routes/credentials.ts';
import { MovedCalls } from '../takeover/moved-calls.ts';
import type { PodBase } from './pod-base.ts';
import type { TransportParts } from './transport-parts.ts';

/** The calls of this pod, and what acts on a single call. */
export interface CallParts {
  absent: AbsentEndpoints;
  cdrs: CdrWriter;
  closer: CallCloser;
  credentials: Credentials;
  inDialog: InDialogRequests;
  media: MediaSessions;
  mediaMoves: MediaMoves;
  moved: MovedCalls;
  rehoming: Rehoming;
  registrations: Registrations;
  formerCalls: FormerCalls;
  relays: MediaRelays;
  replaced: ReplacedCalls;
  replicator: Replicator;
  requests: OwnRequests;
  ringing: RingingCopies;
  table: CallTable;
  timers: CallTimers;
  transfers: Transfers;
}

/** Builds the table of calls and the parts that act on its calls. */
export function newCallParts(
  { config, mesh, relayClient, runtime, touchReport, transports }: PodBase,
  transport: TransportParts,
): CallParts {
  const { peers } = transport;
  const table = new CallTable(runtime);
  const formerCalls = new FormerCalls();
  const replicator = new Replicator(runtime, { config, mesh, peers, formerCalls });
  const cdrs = new CdrWriter(runtime, { config, mesh, peers });
  const relays = new MediaRelays(runtime, relayClient, touchReport);
  const limitReports = new LimitReports(runtime);
  const media = new MediaSessions(runtime, { ...transport, client: relayClient, limitReports, relays });
  const transfers = new Transfers(runtime);
  const closer = new CallCloser(runtime, { calls: table, cdrs, media, mesh, transfers });
  const credentials = new Credentials(runtime, config.targets, transport.targetHosts);
  const absent = new AbsentEndpoints(runtime, { ...transport, connections: transports, mesh });
  const { monotonicMs, wheel } = runtime;
  const requests = new OwnRequests({ ...transport, absent, credentials, mesh, monotonicMs, wheel });
  const shared = { ...transport, absent, closer, config, credentials, media, mesh, replicator, requests };
  const rehoming = new Rehoming(runtime, { ...shared, calls: table });
  const moved = new MovedCalls(runtime, { ...shared, calls: table, rehoming, formerCalls });
  const replaced = new ReplacedCalls({ calls: table, config, peers });
  const inDialog = new InDialogRequests(runtime, { ...shared, rehoming, replaced });
  const timers = new CallTimers(runtime, { ...shared, calls: table, rehoming });
  const ringing = new RingingCopies(runtime, { calls: table, mesh, peers });
  const registrations = new Registrations(runtime, mesh);
  const mediaMoves = new MediaMoves(runtime, { ...shared, calls: table, rehoming, relays });
  const perCall = {
    credentials,
    inDialog,
    rehoming,
    replaced,
    replicator,
    requests,
    ringing,
    timers,
    transfers,
  };
  return {
    absent,
    cdrs,
    closer,
    media,
    mediaMoves,
    moved,
    registrations,
    formerCalls,
    relays,
    table,
    ...perCall,
  };
}
