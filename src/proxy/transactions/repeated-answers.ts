import { BoundedMap } from '../../common/bounded-map.ts';
import { isSecure } from '../../common/transport.ts';
import { viaOver } from '../../dialog/addresses/hop.ts';
import type { DialogId } from '../../dialog/messages/in-dialog-check.ts';
import type { Leg, PeerAddress } from '../../dialog/record/record.ts';
import { flat, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Flow, Send } from '../transport/flow.ts';
import { SENDER_TIMEOUT_MS } from './handles.ts';

/** Endpoints choose their tags, so the memory of the dialogs is bounded. */
const MAX_BYTES = 4 * 1024 * 1024;
const ENTRY_BYTES = 400;

interface RepeatedAnswer {
  readonly source: Flow;
  readonly bytes: number;
  /** An ACK has gone to the source besides its usual way. */
  hasCopy: boolean;
}

/** Told that the endpoint of a dialog has got an ACK at the source of its 2xx. `ack` names the dialog. */
type CopyListener = (ack: DialogId, source: PeerAddress) => void;

/**
 * The dialogs whose endpoint retransmits a 2xx over UDP. Its Contact may be out of reach, like the public address of a server in the pods'
 * own network, so each further ACK also goes to where the 2xx has come from.
 */
export class RepeatedAnswers {
  readonly #send: Send;
  readonly #known: BoundedMap<string, RepeatedAnswer>;
  readonly #listeners: CopyListener[] = [];

  constructor(send: Send, nowMs: () => number) {
    this.#send = send;
    this.#known = new BoundedMap({
      age: { ms: SENDER_TIMEOUT_MS, nowMs },
      bytes: { max: MAX_BYTES, of: ({ bytes }) => bytes },
    });
  }

  onCopy(listener: CopyListener): void {
    this.#listeners.push(listener);
  }

  /** A further 2xx to an INVITE has come over this flow. */
  note({ callId, toTag }: SipMessage, source: Flow | undefined): void {
    if (source?.transport !== 'UDP') return;
    const key = flat(keyOf(callId, toTag));
    const hasCopy = this.#known.get(key)?.hasCopy === true;
    this.#known.set(key, { source, bytes: ENTRY_BYTES + key.length, hasCopy });
  }

  /** Sends an ACK that has left along `flow` to the source of its 2xx, too, if that 2xx was repeated from another address. */
  copyAck(flow: Flow, text: string): void {
    if (this.#known.size === 0 || isSecure(flow.transport)) return;
    const ack = parseMessage(text);
    if (!(ack instanceof SipMessage)) return;
    const known = this.#known.get(keyOf(ack.callId, ack.toTag));
    if (!known) return;
    const { address, port } = known.source;
    if (address === flow.address && port === flow.port) return;
    known.hasCopy = true;
    this.#send(known.source, viaOver(text, 'UDP'));
    for (const listener of this.#listeners) listener(ack, { address, port });
  }

  /** Where the endpoint of a leg has got a copy of an ACK: by its record, or a moment ago, as in a dialog that is being ended. */
  sourceOf({ answerSource, callId, remoteTag }: Leg): PeerAddress | undefined {
    const known = this.#known.size > 0 ? this.#known.get(keyOf(callId, remoteTag)) : undefined;
    return known?.hasCopy ? known.source : answerSource;
  }
}

function keyOf(callId: string, remoteTag: string): string {
  return `${callId} ${remoteTag}`;
}
