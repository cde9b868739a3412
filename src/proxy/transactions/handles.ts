import type { Leg } from '../../dialog/record/record.ts';
import type { ClientTransaction, ServerTransaction, SipMessage } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';
import type { Path } from '../transport/path.ts';
import type { TransactionAccount } from './transaction-bytes.ts';

/** After this time the sender of a request other than INVITE has given up, in ms (timer F, RFC 3261 §17.1.2.2). */
export const SENDER_TIMEOUT_MS = 32_000;

/** What the sender of a request is notified of. */
export interface ClientUser {
  /** Every provisional, the final response, and for an INVITE each 2xx after it. */
  response(message: SipMessage): void;
  /** No final response came, or the transport could not send: 408 or 503 in RFC 3261 §8.1.3.1's terms. */
  failed(cause: 'timeout' | 'transport'): void;
  /** The 2xx to an INVITE is malformed: its sender must get an ACK, but the call cannot go on. If left out, the request failed. */
  unusable?(success: SipMessage): void;
}

/** The transaction of a received request, as retransmissions of the request, its ACK and its CANCEL find it. */
export interface ServerEntry {
  readonly tx: Pick<ServerTransaction, 'response' | 'state'>;
  readonly key: string;
  readonly flow: Flow;
  /** A CANCEL of this INVITE has come. Whoever has waited before passing the INVITE on checks this. */
  isCancelled?: true;
  /** Runs on a CANCEL of this INVITE, with that CANCEL; set by its user. */
  cancel?: ((cancel: SipMessage) => void) | undefined;
}

/** A server transaction with its request, which the pod keeps until the final response; for a 2xx to an INVITE, longer. */
export interface ServerHandle extends ServerEntry {
  readonly tx: ServerTransaction;
  readonly request: SipMessage;
}

/** A sent request whose transaction is still open. */
export interface ClientHandle {
  /** Replaced, with the flow, if the request is sent again another way. */
  tx: ClientTransaction;
  readonly key: string;
  flow: Path;
  /** The pod whose socket has got the last provisional response, if that is not the pod of the flow. */
  heardAt?: string;
  /** The request has failed because the pod that would get its responses has died. */
  hasLostGateway?: true;
}

/** A request to send. */
export interface ClientRequest {
  /** Its sender judges the result itself, so the `RequestWatcher` is not told. */
  isProbe?: true;
  text: string;
  method: string;
  branch: string;
  flow: Path;
  /** The leg to whose endpoint the request is passed on, in the order of `LegQueues`. */
  leg?: Leg | undefined;
  /**
   * Checked before each retransmission of a request. Without the lease, the pod sends none of its own (protocol §4);
   * a response still counts, and so does a timeout.
   */
  mayRetransmit?: (() => boolean) | undefined;
  /** The account of the call in which the request is relayed. */
  account?: TransactionAccount | undefined;
  /** Whether its sender has another address to try: silence then counts as a failure after {@link SILENCE_LIMIT_MS}. */
  hasNext?: boolean | undefined;
}
