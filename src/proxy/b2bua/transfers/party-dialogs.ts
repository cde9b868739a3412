import { buildCancel } from '../../../dialog/messages/cancel.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { Branch, Dialling } from '../../../dialog/record/transfer-record.ts';
import { storedCall } from '../../../policy/replacement/transfer-steps.ts';
import type { SipMessage } from '../../../sip/index.ts';

/** Enough for a ring group of 50 phones behind a proxy. */
const MAX_BRANCHES = 50;
const MAX_BYTES = 16_384;

/** One INVITE to a new party and its early dialogs, as a successor needs them. */
export class PartyDialogs {
  readonly sent: SipMessage;
  readonly #pod: string;
  readonly #branches = new Map<string, Branch>();
  #last: DialogRecord;

  constructor(sent: SipMessage, pod: string, party: DialogRecord) {
    this.sent = sent;
    this.#pod = pod;
    this.#last = party;
  }

  get dialling(): Dialling {
    const { legs, state } = this.#last;
    const others = [...this.#branches.values()].filter(({ remoteTag }) => remoteTag !== legs[1].remoteTag);
    return {
      call: storedCall(this.#last),
      cancel: buildCancel(this.sent, []),
      pod: this.#pod,
      branches: state === 'confirmed' ? [] : others,
    };
  }

  /** Notes the current record of the call to the party, whose callee's leg has the dialog of the last response. */
  note(party: DialogRecord): void {
    const [, { remoteTag, remoteTarget, routeSet }] = party.legs;
    this.#last = party;
    if (remoteTag === '' || this.#branches.has(remoteTag)) return;
    this.#branches.set(remoteTag, { remoteTag, remoteTarget, routeSet });
    const isFull =
      this.#branches.size > MAX_BRANCHES || JSON.stringify([...this.#branches.values()]).length > MAX_BYTES;
    if (isFull) this.#branches.delete(remoteTag);
  }
}
