import { formatReason } from '../../../sip/index.ts';
import type { Ending } from '../ending/call-closer.ts';
import type { PacedTask } from '../pacer.ts';

export const LEFT: Ending = {
  cause: 'left',
  reason: formatReason({ protocol: 'SIP', cause: 481, text: 'Re-home refused' }),
};

/** The end of a call whose endpoint is silent, or no longer knows it. */
export const KEEP_ALIVE: Ending = {
  cause: 'keep_alive',
  reason: formatReason({ protocol: 'SIP', cause: 408, text: 'Endpoint gone' }),
};

/** Why a pod asks whether an endpoint is still in its call. */
export type Purpose =
  'keepAlive' | 'longCall' | 'missingAck' | 'silentAgent' | 'strayBye' | 'lostNode' | 'restart' | 'move';

/** How the checks for one purpose are made. */
export interface PurposeRule {
  readonly priority: PacedTask['priority'];
  /** How the call ends if it is gone. The default is `LEFT`. */
  readonly ending?: Ending;
  /** Any response will do, so the endpoint gets an OPTIONS whatever its test has shown. */
  readonly isKeepAlive?: boolean;
  /** The check is left out where it might disturb the endpoint. */
  readonly isPrecaution?: boolean;
  /**
   * Nothing suggests that the call is over. So a doubtful 481 ends it only if the re-INVITE gets 481, too. An endpoint
   * whose test has found no method gets an OPTIONS.
   */
  readonly isRoutine?: boolean;
  /** The endpoint has stopped its audio. It gets one OPTIONS even if it takes no checks, and its 481 needs no confirmation. */
  readonly isLastResort?: boolean;
  /** No re-INVITE may confirm a 481. */
  readonly avoidsOffers?: boolean;
}

export const PURPOSES: Readonly<Record<Purpose, PurposeRule>> = {
  keepAlive: { priority: 'check', ending: KEEP_ALIVE, isKeepAlive: true },
  longCall: { priority: 'check', ending: KEEP_ALIVE, isPrecaution: true, isRoutine: true },
  /** The ACK may only have been lost, so its absence is no reason to end the call. */
  missingAck: { priority: 'retry', ending: KEEP_ALIVE, isPrecaution: true, isRoutine: true },
  silentAgent: { priority: 'check', ending: KEEP_ALIVE, isLastResort: true },
  /** The endpoint was re-homed, and may have sent its BYE to a former pod. */
  strayBye: { priority: 'check', isPrecaution: true },
  /** A load balancer may have led the BYE to a node that is lost. */
  lostNode: { priority: 'retry' },
  /** A server may have restarted. Some servers then take a re-INVITE for a new call. */
  restart: { priority: 'check', avoidsOffers: true },
  /** The failed move of a dead call must not count against its peer. */
  move: { priority: 'retry' },
};
