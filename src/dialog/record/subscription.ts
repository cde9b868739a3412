import {
  flat,
  H,
  headerParam,
  parseDeltaSeconds,
  type HeaderLine,
  type SipMessage,
} from '../../sip/index.ts';
import { contactUri, contactUser } from '../addresses/contact-uri.ts';
import type { EditableRecord, Subscription } from './record.ts';

/** Used if neither side names an interval, in seconds. */
const DEFAULT_SECONDS = 3_600;
/** How long a REFER may wait for its first NOTIFY, which names the interval, in seconds. */
const REFER_SECONDS = 60;
/** How long the last NOTIFY of an expired subscription may take, in ms. */
const LAST_NOTIFY_MS = 32_000;

/** Whether a request outside dialogs begins a subscription: a REFER does so implicitly (RFC 3515 §2.4.4). */
export function beginsSubscription({ method }: SipMessage): boolean {
  return method === 'SUBSCRIBE' || method === 'REFER';
}

/** The subscription that a SUBSCRIBE or REFER asks for. */
export function newSubscription(subscribe: SipMessage, nowMs: number): Subscription {
  const isRefer = subscribe.method === 'REFER';
  const seconds = isRefer ? REFER_SECONDS : (secondsOf(subscribe) ?? DEFAULT_SECONDS);
  return {
    event: isRefer ? 'refer' : flat(subscribe.get(H.Event) ?? ''),
    accept: flat(subscribe.list(H.Accept).join(', ')),
    seconds,
    untilMs: nowMs + seconds * 1_000,
  };
}

/**
 * Creates the dialog of a subscription from the first NOTIFY, or from the 2xx to the SUBSCRIBE if that comes sooner
 * (RFC 6665 §4.4.1). Later NOTIFYs of other notifiers belong to no dialog. Returns false for a request other than NOTIFY.
 */
export function confirmSubscription(record: EditableRecord, message: SipMessage): boolean {
  const { isRequest } = message;
  if (isRequest && message.method !== 'NOTIFY') return false;
  const [subscriber, notifier] = record.legs;
  const isMasked = subscriber.callId !== notifier.callId;
  const routes = message.list(H.RecordRoute).map(flat);
  record.state = 'confirmed';
  notifier.remoteTag = flat(isRequest ? message.fromTag : message.toTag);
  notifier.remoteTarget = contactUri(message, notifier.remoteTarget);
  // RFC 3261 §12.1: in order for the receiver of a request, reversed for that of a response.
  notifier.routeSet = isRequest ? routes : routes.reverse();
  subscriber.localTag = isMasked || notifier.remoteTag === '' ? `${notifier.localTag}.1` : notifier.remoteTag;
  subscriber.contactUser = contactUser(message) ?? '';
  return true;
}

/** Whether a NOTIFY ends its subscription. */
export function isLastNotify(request: SipMessage): boolean {
  return request.method === 'NOTIFY' && /^terminated\b/i.test(request.get(H.SubscriptionState) ?? '');
}

/** A subscription as it lasts after a SUBSCRIBE or NOTIFY that was accepted; undefined if it is over. */
export function renewed(
  subscription: Subscription,
  { request, response }: { request: SipMessage; response: SipMessage },
  nowMs: number,
): Subscription | undefined {
  const state = request.get(H.SubscriptionState) ?? '';
  if (isLastNotify(request)) return undefined;
  const seconds =
    request.method === 'NOTIFY'
      ? parseDeltaSeconds(headerParam(state, 'expires') ?? '')
      : (secondsOf(response) ?? secondsOf(request) ?? DEFAULT_SECONDS);
  if (seconds === undefined) return subscription;
  const granted = request.method === 'SUBSCRIBE' ? seconds : subscription.seconds;
  return { ...subscription, seconds: granted, untilMs: nowMs + seconds * 1_000 };
}

/** When a subscription counts as ended without a last NOTIFY. */
export function expiresAtMs({ untilMs }: Subscription): number {
  return untilMs + LAST_NOTIFY_MS;
}

/** Header fields by which the pod refreshes a subscription in the subscriber's place. */
export function refreshHeaders({ accept, event, seconds }: Subscription): HeaderLine[] {
  const headers: HeaderLine[] = [
    [H.Event, event],
    [H.Expires, String(seconds)],
  ];
  return accept === '' ? headers : [...headers, [H.Accept, accept]];
}

function secondsOf(message: SipMessage): number | undefined {
  return parseDeltaSeconds(message.get(H.Expires) ?? '');
}
