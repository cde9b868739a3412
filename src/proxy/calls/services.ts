import type { EditableRecord } from '../../dialog/record/record.ts';
import type { BaseServices } from '../base/services.ts';
import type { CdrServices } from '../cdr/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { DiagnosisServices } from '../cdr/diagnosis/services.ts';
import type { MediaServices } from '../media/services.ts';
import type { RoutingServices } from '../routing/services.ts';
import type { TransactionsServices } from '../transactions/services.ts';
import type { TransportServices } from '../transport/services.ts';
import { AbsentEndpoints } from './delivery/absent-endpoints.ts';
import { storeAnswerSources } from './delivery/answer-sources.ts';
import { CallCloser } from './ending/call-closer.ts';
import { CallTable, type Calls } from './call-table.ts';
import { CopyWaits } from './copy-waits.ts';
import { EndProofs } from './liveness/end-proofs.ts';
import { Liveness } from './liveness/liveness.ts';
import { FormerCalls } from './former-calls.ts';
import { InheritedCallee } from './ringing/inherited-callee.ts';
import { LateByes } from './ending/late-byes.ts';
import { LostCalls } from './ending/lost-calls.ts';
import { Operations } from './operations/operations.ts';
import { OwedResponses } from './delivery/owed-responses.ts';
import { LegService } from './leg-service.ts';
import { Pacer } from './pacer.ts';
import { PickUpCheck } from './ringing/pick-up-check.ts';
import { ReplacedCalls } from './replaced-calls.ts';
import { CallWriter } from './call-writer.ts';
import { RequestClaims } from './ringing/request-claims.ts';
import { RingingCopies } from './ringing/ringing-copies.ts';
import { ServerCalls } from './server-calls.ts';
import { ServiceGaps } from './ending/service-gaps.ts';
import { TransferredCalls } from './transferred-calls.ts';

/** The calls of this pod: their records, their copies, the pod's own requests in them, and their ends. */
export interface CallsServices {
  readonly absent: AbsentEndpoints;
  readonly calls: Calls;
  readonly claims: RequestClaims;
  readonly closer: CallCloser;
  readonly copies: CopyWaits;
  readonly endProofs: EndProofs;
  readonly liveness: Liveness;
  readonly formerCalls: FormerCalls;
  readonly gaps: ServiceGaps;
  readonly lateByes: LateByes;
  readonly lostCalls: LostCalls;
  readonly newInheritedCallee: (record: EditableRecord, cancel: string) => InheritedCallee;
  readonly newPickUpCheck: (record: EditableRecord, cancel: string, mayAct?: () => boolean) => PickUpCheck;
  readonly operations: Operations;

  readonly owedResponses: OwedResponses;
  readonly pacer: Pacer;
  readonly replaced: ReplacedCalls;
  readonly legService: LegService;
  readonly ringing: RingingCopies;
  readonly serverCalls: ServerCalls;
  readonly transfers: TransferredCalls;
  readonly writer: CallWriter;
}

type Given = BaseServices &
  TransportServices &
  ClusterServices &
  TransactionsServices &
  RoutingServices &
  MediaServices &
  DiagnosisServices &
  CdrServices;

export function buildCalls(given: Given): CallsServices {
  const { routes, runtime, servers } = given;
  const serverCalls = new ServerCalls(servers);
  const calls = new CallTable(runtime, serverCalls, given);
  calls.onAdded(routes.completeRewrites.bind(routes));
  const parts = {
    ...given,
    absent: new AbsentEndpoints(runtime, given),
    calls,
    claims: new RequestClaims(runtime, given),
    copies: new CopyWaits(runtime.wheel),
    endProofs: new EndProofs(given),
    formerCalls: new FormerCalls(),
    gaps: new ServiceGaps(given),
    lateByes: new LateByes(runtime, given),
    pacer: new Pacer(runtime, given),
    serverCalls,
    transfers: new TransferredCalls(runtime),
  };
  const writer = new CallWriter(runtime, parts);
  const owedResponses = new OwedResponses({ ...parts, writer });
  const legService = new LegService({ ...parts, owedResponses, writer });
  const closer = new CallCloser(runtime, { ...parts, legService, writer });

  const operations = new Operations({ ...parts, writer });
  const lostCalls = new LostCalls({ ...parts, closer, legService });
  const liveness = new Liveness({ ...parts, closer, legService, lostCalls, writer });
  const calleeParts = { ...parts, liveness, legService };
  const services: Given & CallsServices = {
    ...parts,
    closer,
    liveness,
    lostCalls,
    newInheritedCallee: (record, cancel) => new InheritedCallee(calleeParts, record, cancel),
    newPickUpCheck: (record, cancel, mayAct) =>
      new PickUpCheck(parts, record, new InheritedCallee(calleeParts, record, cancel, mayAct)),
    operations,
    owedResponses,
    replaced: new ReplacedCalls(parts),
    legService,
    ringing: new RingingCopies(parts),
    writer,
  };
  handlePodMessages(services);
  storeAnswerSources(services);
  return services;
}

function handlePodMessages({ absent, calls, claims, inbox, messenger }: Given & CallsServices): void {
  inbox.on('claim', (from, claim) => {
    claims.asked(from, claim);
  });
  inbox.on('claimed', (from, answer) => {
    claims.answered(from, answer);
  });
  inbox.on('connected', (from, { flow }) => {
    absent.connected({ ...flow, via: from });
  });
  inbox.on('find', (from, { offerId, replaces }) => {
    const found = calls.findReplaced(replaces);
    if (found) messenger.send(from, { kind: 'accept', offerId, replaces: found.value });
    else messenger.send(from, { kind: 'decline', offerId });
  });
}
