import { Tally } from '../../common/tally.ts';
import type { LadderMessage } from '../../schema/reports/ladder.ts';
import { H } from '../../sip/index.ts';
import { isFirstRequest, type MessageStep } from './call-story.ts';
import { decoded, shown } from './decoded.ts';
import type { LadderColumns } from './ladder-columns.ts';
import { MessageMarks } from './message-marks.ts';

/** Makes the arrows of one ladder, in the order of their messages. */
export class MessageRows {
  readonly #columns: LadderColumns;
  readonly #marks = new MessageMarks();
  /** Messages that pods have received and not passed on, by side, method and status. */
  readonly #received = new Tally();
  #hasFirstRequest = false;

  constructor(columns: LadderColumns) {
    this.#columns = columns;
  }

  rowOf(message: MessageStep): LadderMessage {
    const { atMs, callId, direction, local, remote, repeatsAtMs, sip, transport } = message;
    const endpoint = this.#columns.ofEndpoint(message);
    const pod = this.#columns.ofPod(message.pod);
    const isSent = direction === 'sent';
    if (!isSent) this.#noteReceived(message);
    return {
      kind: 'message',
      atMs,
      from: isSent ? pod : endpoint,
      to: isSent ? endpoint : pod,
      label: shown(labelOf(message)),
      status: sip?.status ?? 0,
      cseq: shown(sip?.get(H.CSeq) ?? ''),
      callId: shown(callId),
      isOwn: isSent && !this.#takeReceived(message),
      repeatsAtMs,
      marks: sip ? this.#marks.of(sip, `${direction} ${String(endpoint)}`).map(shown) : [],
      transport,
      source: isSent ? local : remote,
      destination: isSent ? remote : local,
      ...decoded(message.text),
    };
  }

  #noteReceived(message: MessageStep): void {
    this.#hasFirstRequest ||= isFirstRequest(message);
    this.#received.add(`${this.#columns.sideOf(message)} ${kindOf(message)}`, 1);
  }

  /**
   * Whether a sent message passes on one that came from the other endpoint. The initial request may be passed on many
   * times.
   */
  #takeReceived(message: MessageStep): boolean {
    const key = `${this.#columns.sideOf(message) === 'caller' ? 'callee' : 'caller'} ${kindOf(message)}`;
    if (this.#received.countOf(key) === 0) return isFirstRequest(message) && this.#hasFirstRequest;
    this.#received.add(key, -1);
    return message.sip?.status !== 100;
  }
}

/** The method, or the status code and reason phrase. */
export function labelOf({ sip }: MessageStep): string {
  if (!sip) return 'malformed';
  return sip.isRequest ? sip.method : `${String(sip.status)} ${sip.reason}`.trimEnd();
}

function kindOf({ sip }: MessageStep): string {
  return sip ? `${sip.method} ${String(sip.status)}` : '';
}
