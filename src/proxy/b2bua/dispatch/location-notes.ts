import { podNameOf } from '../../../schema/base/member-id.ts';
import { callIdIn, type SipMessage } from '../../../sip/index.ts';
import type { Decisions } from '../../base/decisions.ts';
import type { NewRequest } from '../requests/new-requests.ts';
import { readingSteps } from '../../routing/routes/number-steps.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Awaited, Hold, RequestLocation } from './request-location.ts';

/** The trace's words for what a held request waits for, if that is not a shard. */
const AWAITED: Readonly<Record<Awaited, string>> = {
  answer: 'the callee has answered',
  earlier: 'an earlier request of its sender has gone on',
  pods: 'the other pods have answered',
  table: 'the pod has the number table of its route',
};

const DROPS: Readonly<Record<(RequestLocation & { kind: 'drop' })['reason'], string>> = {
  pod_stalled: 'the pod that had it first does not respond',
  stray_ack: 'no pod knows its call',
  timed_out: 'the pod has stalled for longer than a caller waits',
  unknown_forwarded: 'its call is not here',
  used_credentials: 'a pod has had it before, with the same credentials',
};

/** Tells traces what the dispatcher does with a message. */
export class LocationNotes {
  readonly #decisions: Decisions;

  constructor(decisions: Decisions) {
    this.#decisions = decisions;
  }

  routed(location: NewRequest, request: SipMessage, { login }: Flow): void {
    if (login)
      this.#decisions.aboutRequest(
        request,
        'login',
        `the sender has proven the password of account ${login}`,
      );
    const read = location.addressee.kind === 'route' && location.addressee.route.origin.request;
    if (read) for (const step of readingSteps(read)) this.#decisions.aboutRequest(request, 'route', step);
    this.#decisions.aboutRequest(request, 'route', routeText(location));
  }

  forwarded(request: SipMessage, pod: string): void {
    this.#decisions.aboutRequest(request, 'forwarded', `forwards the ${request.method} to ${podNameOf(pod)}`);
  }

  held(request: SipMessage, hold: Hold): void {
    const owner = hold.until === undefined ? `a pod can act for shard ${hold.shard}` : AWAITED[hold.until];
    const until = hold.lost ? 'the phone is reachable again' : owner;
    this.#decisions.aboutRequest(request, 'held', `holds the ${request.method} until ${until}`);
  }

  dropped(request: SipMessage, reason: keyof typeof DROPS): void {
    this.#decisions.aboutRequest(request, 'dropped', `drops the ${request.method}: ${DROPS[reason]}`);
  }

  banned(text: string): void {
    this.#unread(text, 'its source is banned');
  }

  malformed(text: string, fault: string): void {
    this.#unread(text, `it is malformed (${fault})`);
  }

  #unread(text: string, why: string): void {
    const callId = callIdIn(text);
    if (callId !== '')
      this.#decisions.aboutRequest({ callId, method: '' }, 'dropped', `drops the message: ${why}`);
  }
}

function routeText(location: NewRequest): string {
  const { addressee } = location;
  if (location.kind === 'standalone' && location.register?.refreshes)
    return 'answers the refresh itself: the registration at the registrar still lasts';
  if (addressee.kind === 'phone') return `the request is for the registered phone ${addressee.binding.aor}`;
  if (addressee.kind === 'endpoint')
    return `the request is for an endpoint of another call${addressee.route ? `, by the rules of ${addressee.route.chosenBy}` : ''}`;
  return `${addressee.route.chosenBy} leads to target ${addressee.route.target}`;
}
