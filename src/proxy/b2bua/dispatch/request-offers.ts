import type { SipMessage } from '../../../sip/index.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { ReplacedCalls } from '../../calls/replaced-calls.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { Flow } from '../../transport/flow.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { RequestLocator } from './locate-request.ts';
import type { PendingRequest } from './pending-request.ts';
import type { RequestLocation } from './request-location.ts';

export interface RequestOfferParts {
  readonly forwarded: ForwardedRequests;
  readonly limitReports: LimitReports;
  readonly locator: RequestLocator;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  readonly replaced: ReplacedCalls;
  readonly stalled: StalledPods;
}

/** What becomes of a request that no other pod takes. */
export interface OfferOutcomes {
  /** Handles the request here, at the given location. */
  readonly act: (location: RequestLocation) => void;
  /** Holds the request until every pod can say whether it knows the request. */
  readonly hold: () => void;
  readonly retry: () => void;
  /** Called if no pod knows the request. */
  readonly unknown: () => void;
}

/** Asks the other pods about requests that this one cannot place. */
export class RequestOffers {
  readonly #parts: RequestOfferParts;

  constructor(parts: RequestOfferParts) {
    this.#parts = parts;
  }

  ask(
    { isTransfer, otherwise }: RequestLocation & { kind: 'offer' },
    { flow, request }: PendingRequest,
    outcomes: OfferOutcomes,
  ): void {
    const { messenger, replaced } = this.#parts;
    const goOn = otherwise && outcomes.act.bind(undefined, otherwise);
    if (isTransfer) replaced.ask(request, outcomes.retry);
    else if (!goOn) this.#offer(request, flow, outcomes);
    else if (!messenger.offer(request, flow, { declined: goOn, unanswered: goOn })) goOn();
  }

  /**
   * Offers a request to the other pods. Beyond the limit on offers, the request gets no response: a 481 might end a
   * live call, and the sender retransmits it.
   */
  #offer(request: SipMessage, flow: Flow, { hold, unknown }: OfferOutcomes): void {
    const { forwarded, limitReports, locator, messenger, stalled, siteReach } = this.#parts;
    const declined = (): void => {
      // An INVITE that this pod has forwarded may still wait somewhere, without a transaction.
      const mayFindInvite =
        stalled.areCallsUnconfirmed || siteReach.hasOutage || forwarded.podOf(request) !== undefined;
      if ((request.method === 'CANCEL' && mayFindInvite) || !locator.isSettled) hold();
      else unknown();
    };
    if (!messenger.offer(request, flow, { declined, unanswered: hold }))
      limitReports.add('offer_limit', flow.address);
  }
}
