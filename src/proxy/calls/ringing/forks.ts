import { forkOf } from '../../../dialog/record/early-dialogs.ts';
import { flat, type SipMessage } from '../../../sip/index.ts';
import { editableOf, type Dialog } from '../../base/edit-key.ts';
import type { LegService } from '../leg-service.ts';

/**
 * The limit on the extra answers to one INVITE that are ended. Real calls have fewer, and a callee that invents answers
 * would make the pod retransmit a BYE for each.
 */
const MAX_FORKS = 50;

/** The branches of one INVITE that have answered after the call was answered, given up or sent elsewhere. */
export class Forks {
  readonly #legService: LegService;
  /** The To tags of the branches that have been sent a BYE. */
  readonly #ended: string[] = [];

  constructor(legService: LegService) {
    this.#legService = legService;
  }

  /** Ends the dialog of a 2xx that no caller waits for (RFC 3261 §13.2.2.4). A retransmitted 2xx only gets an ACK. */
  end(dialog: Dialog, success: SipMessage): void {
    const record = editableOf(dialog);
    const { cseq, toTag } = success;
    if (this.#ended.includes(toTag)) {
      this.#legService.acknowledge(forkOf(record, success), 1, { cseq });
    } else if (this.#ended.length < MAX_FORKS) {
      this.#ended.push(flat(toTag));
      this.#legService.endFork(forkOf(record, success), cseq);
    }
  }
}
