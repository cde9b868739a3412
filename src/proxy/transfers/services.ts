import type { AdmissionServices } from '../admission/services.ts';
import type { AskingServices } from '../asking/services.ts';
import type { Core } from '../calls/core.ts';
import type { DiallingServices } from '../proxying/services.ts';
import type { SwitchingServices } from '../switching/services.ts';
import { CallTransfer, type CallTransferParts } from './call-transfer.ts';
import { endDialledLegs } from './dialled-legs.ts';
import { DialledParty } from './dialled-party.ts';
import { answerForParty, findParty } from './party-routes.ts';
import { Referrals } from './referrals.ts';
import { TransferReports } from './transfer-reports.ts';

/** Carries out the REFERs of servers. */
export interface TransfersServices {
  readonly referrals: Referrals;
}

type Given = Core & AdmissionServices & AskingServices & DiallingServices & SwitchingServices;

export function buildTransfers(given: Given): TransfersServices {
  const { closer, inbox, lostCalls, operations } = given;
  const ofParty = { ...given, findParty: findParty.bind(undefined, given) };
  const parts: Given & CallTransferParts = {
    ...given,
    newParty: (run, transfer, invite) => new DialledParty(ofParty, run, transfer, invite),
    reports: new TransferReports(given),
  };
  const referrals = new Referrals({ ...parts, newTransfer: (running) => new CallTransfer(parts, running) });
  lostCalls.register(referrals);
  operations.register(referrals);
  closer.onClosed(endDialledLegs.bind(undefined, given));
  inbox.on('party', answerForParty.bind(undefined, given));
  return { referrals };
}
