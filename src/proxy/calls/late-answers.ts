import { emptyLeg } from '../../dialog/empty-record.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { ClientUser } from '../transactions/handles.ts';
import type { Forks } from './forks.ts';
import type { OwnRequests } from './own-requests.ts';

const NO_CALLER = emptyLeg();

/**
 * Takes the 2xx that still come to the INVITE of a call that has ended: a repeated one gets its ACK, and the dialog of another
 * branch is ended (RFC 3261 §13.2.2.4).
 */
export class LateAnswers implements ClientUser {
  /** Without the caller's leg and the session descriptions, because it stays in memory for up to 32 s. */
  readonly #record: DialogRecord;
  readonly #requests: Pick<OwnRequests, 'acknowledge'>;
  readonly #forks: Forks;

  constructor(record: DialogRecord, requests: Pick<OwnRequests, 'acknowledge'>, forks: Forks) {
    const callee = { ...record.legs[1], sdpSent: '', sdpReceived: '', sdpOriginal: '' };
    this.#record = { ...record, legs: [NO_CALLER, callee], open: [], hangUp: undefined };
    this.#requests = requests;
    this.#forks = forks;
  }

  response(success: SipMessage): void {
    const { cseq, toTag } = success;
    if (toTag === this.#record.legs[1].remoteTag) this.#requests.acknowledge(this.#record, 1, { cseq });
    else this.#forks.end(this.#record, success);
  }

  unusable(success: SipMessage): void {
    this.response(success);
  }

  failed(): void {
    // An INVITE that has its 2xx cannot fail.
  }
}
