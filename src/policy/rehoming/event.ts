import type { LegIndex } from '../../dialog/record/record.ts';
import type { HeaderLine, SipMessage } from '../../sip/index.ts';

/** An event that a job reacts to. */
export type RehomeEvent =
  /** The first event: the pod owns the dialog and may act. */
  | { type: 'begin' }
  /** Pacing lets a queued leg send its request. */
  | { type: 'go'; leg: LegIndex }
  /** The time `wakeAtMs` has been reached. */
  | { type: 'time' }
  /** A response on this leg to a request of the pod itself or of the dead owner. */
  | {
      type: 'response';
      leg: LegIndex;
      message: SipMessage;
      /** Whether the leg's listener reaches other peers, so that the fault is not on this side. */
      othersReached: boolean;
      /** All Authorization headers for the next attempt after a 401 or 407; absent without credentials. */
      credentials?: readonly HeaderLine[] | undefined;
    }
  /** A request timed out or could not be sent. */
  | { type: 'silence'; leg: LegIndex; cseq: number; othersReached: boolean }
  /** The endpoint of the leg sent a request to this pod, or accepted a relayed INVITE with this pod's Contact. */
  | { type: 'proved'; leg: LegIndex }
  /** The endpoint has connected again, or has stayed away for too long. */
  | { type: 'awaited'; leg: LegIndex; isBack: boolean }
  /**
   * The call has another media relay, which has changed what the legs `reoffers` are offered: each gets a re-INVITE even if it is home.
   * Without `reoffers`, it keeps its relay.
   */
  | { type: 'relay'; reoffers?: readonly LegIndex[] }
  /** The session of a leg needs a refresh: it gets a re-INVITE even if it is home. */
  | { type: 'refresh'; leg: LegIndex }
  /**
   * The endpoint is gone, or has been replaced. Its leg needs no request, and the requests already sent no longer
   * count.
   */
  | { type: 'gone'; leg: LegIndex }
  /** The call has ended in another way, such as by a BYE, or the pod must not act for it any more. */
  | { type: 'stop' };
