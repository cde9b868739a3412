import type { AdmissionServices } from '../admission/services.ts';
import type { HookServices } from '../hooks/services.ts';
import type { Core } from '../../calls/core.ts';
import type { DiallingServices } from '../requests/services.ts';
import type { RehomingServices } from '../../calls/rehoming/services.ts';
import type { LegSwapServices } from '../../calls/leg-swap/services.ts';
import { CallTransfer, type CallTransferParts } from './call-transfer.ts';
import { endDialledLegs } from './dialled-legs.ts';
import { DialledParty } from './dialled-party.ts';
import { InheritedParty } from './inherited-party.ts';
import { answerForJoined, endJoinedCall } from './joined-calls.ts';
import { LeftParties } from './left-parties.ts';
import { answerForParty, findParty } from './party-routes.ts';
import { Referrals } from './referrals.ts';
import { TransferReports } from './transfer-reports.ts';

/** Carries out the REFERs of servers. */
export interface TransfersServices {
  readonly referrals: Referrals;
}

type Given = Core & AdmissionServices & HookServices & DiallingServices & RehomingServices & LegSwapServices;

export function buildTransfers(given: Given): TransfersServices {
  const { closer, inbox, lostCalls, operations } = given;
  const leftParties = new LeftParties(given);
  const ofDialled = { ...given, findParty: findParty.bind(undefined, given), leftParties };
  const ofInherited = { ...given, endJoinedCall: endJoinedCall.bind(undefined, given), leftParties };
  const parts: Given & CallTransferParts = {
    ...given,
    newInheritedParty: (run, running, stored) => new InheritedParty(ofInherited, run, running, stored),
    newParty: (run, transfer, start) => new DialledParty(ofDialled, run, transfer, start),
    reports: new TransferReports(given),
  };
  const referrals = new Referrals({ ...parts, newTransfer: (running) => new CallTransfer(parts, running) });
  lostCalls.register(referrals);
  operations.register(referrals);
  closer.onBilled(endDialledLegs.bind(undefined, given));
  inbox.on('party', answerForParty.bind(undefined, given));
  inbox.on('partyQuestion', leftParties.asked.bind(leftParties));
  inbox.on('partyReport', leftParties.reported.bind(leftParties));
  inbox.on('joined', answerForJoined.bind(undefined, given));
  return { referrals };
}
