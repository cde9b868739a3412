import type { SipMessage } from '../../../sip/index.ts';
import type { RefusalRule } from '../../base/refusal-rules.ts';
import type { Call } from '../../calls/call.ts';
import type { Route } from '../../routing/routes/routes.ts';
import type { Binding } from '../../routing/location/binding.ts';
import type { NewRequest } from '../requests/new-requests.ts';
import { RETRY_AFTER, type Answer } from '../requests/responder.ts';
import type { ServerEntry } from '../../transactions/handles.ts';

/** A request that its route rejects or redirects. */
export interface RouteAnswered {
  kind: 'routeAnswer';
  answer: Answer;
}

/**
 * What a request is held for, besides a shard: the callee's `answer`, an `earlier` request of its sender, what other `pods` know of it, or
 * the number `table` of its route.
 */
export type Awaited = 'answer' | 'earlier' | 'pods' | 'table';

/** A request cannot go on now, and is located again later. With a `shard`, it waits until a pod can act for that shard. */
export type Hold = {
  kind: 'hold';
  /** The request also waits for this phone to become reachable. */
  lost?: Binding;
  /** The request matches no known call. Anybody can send such requests. */
  isUnknown?: true;
} & ({ shard: string; until?: undefined } | { shard?: undefined; until: Awaited });

/** Whom a request belongs to, and so what this pod does with it. */
export type RequestLocation =
  /** A retransmission, or the ACK of a final response other than a 2xx. */
  | { kind: 'transaction'; server: ServerEntry }
  /** A CANCEL of an INVITE that this pod relays. */
  | { kind: 'cancel'; invite: ServerEntry }
  /** A request inside a call that this pod acts for. */
  | { kind: 'call'; call: Call }
  /**
   * A request for another pod, which also gets this pod's record of the call. `otherwise` applies if that pod cannot be
   * reached.
   */
  | {
      kind: 'pod';
      pod: string;
      call: Call | undefined;
      otherwise: RequestLocation;
      /** The binding of the registered phone that the request is for. */
      binding?: Binding | undefined;
      /** The route of a new call that this pod passes on because it is busy. */
      passedOn?: Route;
    }
  | Hold
  | NewRequest
  /** A request that matches nothing here. If no other pod knows it, `otherwise` applies, or else it gets 481. */
  | { kind: 'offer'; isTransfer?: false; otherwise?: RequestLocation }
  /** An INVITE that replaces a call which is not here. When the other pods have been asked for it, it is located again. */
  | { kind: 'offer'; isTransfer: true; otherwise?: undefined }
  /**
   * The pod answers the request itself. `limit` is the reason under which a refusal for lack of room is counted and
   * logged. `failed` is the binding that a 430 is about.
   */
  | { kind: 'respond'; answer: Answer; limit?: string; failed?: Binding | undefined }
  | RouteAnswered
  /** The sender has to prove the password of an account. Nothing is kept of the request. */
  | { kind: 'challenge'; answer: Answer }
  /** A REGISTER whose registrar this pod is. */
  | { kind: 'register'; account: string; shard: string }
  /** Malformed, unsupported, or from an address that may not send it: counted, and answered without a transaction. */
  | {
      kind: 'refuse';
      reason:
        | 'forbidden_source'
        | 'forged_token'
        | 'invalid_request'
        | 'login_limit'
        | 'unknown_source'
        | 'unrewritable'
        | 'wrong_password';
      answer: Answer;
    }
  | {
      kind: 'drop';
      reason: 'pod_stalled' | 'stray_ack' | 'timed_out' | 'unknown_forwarded' | 'used_credentials';
    };

/** The response to a request for which the pod has no room now. */
export function overloaded(rule: RefusalRule): Answer {
  return { status: 503, headers: [RETRY_AFTER], rule };
}

/** The response to a request that no pod can take now. */
export const UNAVAILABLE: RequestLocation = { kind: 'respond', answer: overloaded('unavailable') };

/** The response to a request that would exceed a limit. */
export function beyond(limit: RefusalRule): RequestLocation {
  return { kind: 'respond', answer: overloaded(limit), limit };
}

/** The response to a request whose method no route takes. */
export const NOT_ALLOWED: RequestLocation = { kind: 'respond', answer: { status: 405, rule: 'no_route' } };

/** Locations that mean that an offered request belongs to this pod. */
export const TAKEN: ReadonlySet<RequestLocation['kind']> = new Set<RequestLocation['kind']>([
  'transaction',
  'cancel',
  'call',
  'hold',
  'refuse',
]);

/**
 * The locations with which an INVITE's call can go on after its pod died. They include `pod`, since a registered phone
 * may have its flow at another pod.
 */
export const RESUMABLE: ReadonlySet<RequestLocation['kind']> = new Set<RequestLocation['kind']>([
  'hold',
  'newCall',
  'pod',
]);

/** Whether a request belongs to a call or a transaction, or another pod may know that it does. */
export function mayBeInCall({ kind }: RequestLocation, { toTag }: SipMessage): boolean {
  if (kind === 'pod' || kind === 'hold') return toTag !== '';
  return kind === 'transaction' || kind === 'cancel' || kind === 'call' || kind === 'offer';
}

export const UNTIL_ANSWER: Hold = { kind: 'hold', until: 'answer' };
export const UNTIL_EARLIER: Hold = { kind: 'hold', until: 'earlier' };
export const UNTIL_PODS: Hold = { kind: 'hold', until: 'pods' };
export const UNTIL_KNOWN: Hold = { kind: 'hold', until: 'pods', isUnknown: true };
export const UNTIL_TABLE: Hold = { kind: 'hold', until: 'table' };
