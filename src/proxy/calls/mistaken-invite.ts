import { buildCancel } from '../../dialog/messages/cancel.ts';
import type { EditableRecord } from '../../dialog/record/record.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import { flat, parseMessage, SipMessage, type HeaderLine } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';
import type { Liveness } from './liveness/liveness.ts';
import type { OwnRequest, LegService, OwnRequestUser } from './leg-service.ts';

/**
 * How long a re-INVITE may ring before it counts as mistaken for a new call, in ms. An endpoint that answers every
 * re-INVITE with 180 first has sent its 2xx twice by then.
 */
const RINGING_MS = 800;

export interface MistakenInviteParts {
  readonly liveness: Liveness;
  readonly legService: LegService;
  readonly wheel: TimingWheel;
}

/** Cancels a re-INVITE for which the callee of a record rings. */
export function cancelReinvite(legService: LegService, record: EditableRecord, invite: OwnRequest): void {
  const parsed = parseMessage(invite.text);
  if (!(parsed instanceof SipMessage)) return;
  const cancel = { ...invite, method: 'CANCEL', text: buildCancel(parsed, []) };
  legService.open(record, 1, cancel, { response: () => undefined, failed: () => undefined });
}

/** A re-INVITE to the callee of a record. */
interface SentInvite {
  readonly record: EditableRecord;
  readonly invite: OwnRequest;
  readonly user: OwnRequestUser;
  /** Called when the callee has begun a new call with this tag. `user` then gets no further response. */
  readonly mistaken: (toTag: string) => void;
}

/**
 * Notices that a callee takes a re-INVITE for a new call, which would lack the headers of the first INVITE, and cancels
 * that call. The sign is an 18x, after which the callee either goes on ringing, or also fails to answer 481 in an
 * invented dialog.
 */
export class MistakenInvite implements OwnRequestUser {
  readonly #parts: MistakenInviteParts;
  readonly #sent: SentInvite;
  /** The tag of the 18x; undefined without one. */
  #ringingTag: string | undefined;
  #hasFinal = false;
  #isMistaken = false;

  constructor(parts: MistakenInviteParts, sent: SentInvite) {
    this.#parts = parts;
    this.#sent = sent;
  }

  response(message: SipMessage, flow: Flow, credentials: readonly HeaderLine[] | undefined): void {
    const { liveness, legService } = this.#parts;
    const { record, user } = this.#sent;
    const { cseq, status } = message;
    if (status >= 200) this.#hasFinal = true;
    else if (status > 100) this.#noteRinging(message);
    if (this.#ringingTag === undefined || status >= 300) {
      if (!this.#isMistaken) user.response(message, flow, credentials);
      return;
    }
    const method = liveness.methods.ofEndpoint(record.legs[1]);
    const judge = (): void => {
      if (method.name !== undefined && !this.#isMistaken) {
        user.response(message, flow, credentials);
        return;
      }
      if (status >= 200) legService.acknowledge(record, 1, { cseq });
      this.#abandon();
    };
    if (this.#isMistaken || method.learn(record, 1, judge)) judge();
  }

  failed(flow: Flow, cause: 'timeout' | 'transport'): void {
    if (!this.#isMistaken) this.#sent.user.failed(flow, cause);
  }

  #noteRinging({ status, toTag }: SipMessage): void {
    this.#ringingTag = flat(toTag);
    if (status !== 180) return;
    this.#parts.wheel.set(RINGING_MS, () => {
      if (!this.#hasFinal) this.#abandon();
    });
  }

  #abandon(): void {
    const { invite, mistaken, record } = this.#sent;
    if (this.#isMistaken) return;
    this.#isMistaken = true;
    if (!this.#hasFinal) cancelReinvite(this.#parts.legService, record, invite);
    mistaken(this.#ringingTag ?? '');
  }
}
