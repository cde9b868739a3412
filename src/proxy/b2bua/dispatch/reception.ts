import { H, identifyingPart, parseMessage, SipMessage } from '../../../sip/index.ts';
import type { TranslatedFlows } from '../../transport/translated-flows.ts';
import type { Logins } from '../registrar/logins.ts';
import type { FloodGuard } from '../admission/flood-guard.ts';
import type { TrustBoundary } from '../admission/trust-boundary.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { SharedConnections } from '../../cluster/flows/shared-connections.ts';
import type { TrunkFlows } from '../../cluster/flows/trunk-flows.ts';
import type { RegisteringFlows } from '../../routing/location/registering-flows.ts';
import { responseFlow, type Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { HeldRequests } from './held-requests.ts';
import type { LocationNotes } from './location-notes.ts';
import type { PendingRequest } from './pending-request.ts';
import type { StunKeepAlives } from './stun-keep-alives.ts';

export interface ReceptionParts {
  readonly floodGuard: FloodGuard;
  readonly forwarded: ForwardedRequests;
  readonly held: HeldRequests;
  readonly listeners: Listeners;
  readonly logins: Logins;
  readonly notes: LocationNotes;
  readonly registeringFlows: RegisteringFlows;
  readonly runtime: Runtime;
  readonly sharedConnections: SharedConnections;
  readonly stun: StunKeepAlives;
  readonly translatedFlows: TranslatedFlows;
  readonly trunkFlows: TrunkFlows;
  readonly trustBoundary: TrustBoundary;
}

/** Parses what reaches the pod into messages, and keeps out what is malformed or comes from a banned source. */
export class Reception {
  readonly #parts: ReceptionParts;

  constructor(parts: ReceptionParts) {
    this.#parts = parts;
  }

  /** The message in what a socket of this pod has read; undefined if nothing more is to be done with it. */
  read(text: string, flow: Flow): SipMessage | undefined {
    const { floodGuard, notes, runtime, sharedConnections, stun, translatedFlows } = this.#parts;
    if (stun.receive(text, flow)) return undefined;
    if (floodGuard.drops(text, flow)) {
      notes.banned(text);
      return undefined;
    }
    const message = this.parse(text, flow);
    if (!message || (!message.isRequest && sharedConnections.passBack(message, flow))) return undefined;
    translatedFlows.note(message, flow);
    runtime.decisions.tap?.parsed?.(message);
    return message;
  }

  /**
   * Parses a message. If it has unreadable lines, only its identifying part is returned, so that its sender gets 400.
   * `source` is left out for a message that another pod has received and marked with its source.
   */
  parse(text: string, source?: Flow): SipMessage | undefined {
    const { floodGuard, notes, runtime, trustBoundary } = this.#parts;
    const message = parseMessage(text, source);
    if (message instanceof SipMessage)
      return source ? trustBoundary.admit(message, source.listener) : message;
    runtime.metrics.drops.inc({ reason: message.code });
    notes.malformed(text, message.code);
    if (source && !floodGuard.admits(source)) return undefined;
    const part = parseMessage(identifyingPart(text, message.code) ?? '', source);
    return part instanceof SipMessage ? part : undefined;
  }

  /** Prepares a request from a socket: checks its credentials, and returns it with the flow for its responses. */
  accept(request: SipMessage, flow: Flow): PendingRequest {
    const { listeners, logins, registeringFlows, trunkFlows } = this.#parts;
    const replyFlow = responseFlow(request, flow, listeners.reachOf(flow.listener));
    const accepted = logins.isOfferedAt(flow.listener)
      ? logins.read(request, replyFlow)
      : { request, flow: replyFlow };
    trunkFlows.note(request, accepted.flow);
    return { request: accepted.request, flow: registeringFlows.mark(request, accepted.flow) };
  }

  /** Counts a request outside calls once, at the pod that it reached. False if its source is banned. */
  admits(request: SipMessage, flow: Flow): boolean {
    const { floodGuard, forwarded, held, notes } = this.#parts;
    if (flow.via !== undefined || held.wasHeld(request) || forwarded.hasReturned(request)) return true;
    const isAdmitted = floodGuard.admits(flow, request.get(H.UserAgent));
    if (!isAdmitted) notes.banned(request.text);
    return isAdmitted;
  }
}
