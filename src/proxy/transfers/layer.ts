import { endDialledLegs } from './dialled-legs.ts';
import { answerForParty } from './party-routes.ts';
import { refusalOfNewRefer } from './passed-refers.ts';
import { Referrals } from './referrals.ts';
import type { TransferParts } from './running-transfer.ts';

/** Carries out the REFERs of servers. */
export interface TransfersLayer extends TransferParts {
  readonly referrals: Referrals;
}

export function newTransfersLayer(below: TransferParts): TransfersLayer {
  const { closer, inbox, inDialog, lostCalls, newRequests } = below;
  const referrals = new Referrals(below);
  inDialog.takeForTransfer = referrals.take.bind(referrals);
  newRequests.refusalOfRefer = refusalOfNewRefer.bind(undefined, below);
  lostCalls.register(referrals);
  below.operations.register(referrals);
  closer.onClosed(endDialledLegs.bind(undefined, below));
  inbox.on('party', answerForParty.bind(undefined, below));
  return { ...below, referrals };
}
