import type { RegistrarServices } from '../registrar/services.ts';
import type { AdmissionServices } from '../admission/services.ts';
import type { Core } from '../../calls/core.ts';
import type { DiallingServices, RequestServices } from '../requests/services.ts';
import { CallRequests } from './call-requests.ts';
import { Dispatcher } from './dispatcher.ts';
import { emit } from './emit.ts';
import { EntryRules } from './entry-rules.ts';
import { FinalAnswers } from './final-answers.ts';
import { ForwardedRequests } from './forwarded-requests.ts';
import { Forwarder } from './forwarder.ts';
import { HeldRequests } from './held-requests.ts';
import { Intake } from './intake.ts';
import { PhoneLocator } from './locate-phone.ts';
import { PodLocator } from './locate-pod.ts';
import { RequestLocator } from './locate-request.ts';
import { TransferLocator } from './locate-transfer.ts';
import { LocationNotes } from './location-notes.ts';
import { MisroutedResponses } from './misrouted-responses.ts';
import { Reception } from './reception.ts';
import { RequestLimits } from './request-limits.ts';
import { RequestOffers } from './request-offers.ts';
import { StunKeepAlives } from './stun-keep-alives.ts';

/** Takes every SIP message that reaches the pod, and decides whom it belongs to. */
export interface DispatchServices {
  readonly dispatcher: Dispatcher;
  readonly forwarded: ForwardedRequests;
  readonly held: HeldRequests;
}

type Given = Core & RegistrarServices & AdmissionServices & DiallingServices & RequestServices;

export function buildDispatch(given: Given): DispatchServices {
  const { config, live, memory, monotonicMs, remote, runtime } = given;
  const forwarded = new ForwardedRequests(config.limits.heldMessages, remote, memory);
  const held = new HeldRequests(
    config.limits.heldMessages,
    (reason) => {
      runtime.metrics.drops.inc({ reason });
    },
    memory,
  );
  live.onChange(['limits'], ({ limits }) => {
    forwarded.limit = limits.heldMessages;
    held.limit = limits.heldMessages;
  });
  const base = { ...given, forwarded, held, notes: new LocationNotes(runtime.decisions) };
  const parts = {
    ...base,
    limits: new RequestLimits(base),
    locator: buildLocator(given, { forwarded, held }),
  };
  const reception = new Reception({ ...parts, stun: new StunKeepAlives(parts, monotonicMs) });
  const dispatcher = new Dispatcher(runtime, {
    ...parts,
    finals: new FinalAnswers(runtime, parts),
    forwarder: new Forwarder(runtime, parts),
    misrouted: new MisroutedResponses(runtime, parts),
    newCallRequests: (later) => new CallRequests(runtime, parts, later),
    newIntake: (dispatch) => new Intake({ ...parts, entry: new EntryRules(parts), reception }, dispatch),
    offers: new RequestOffers(parts),
    reception,
  });
  const services: Given & DispatchServices = { ...given, dispatcher, forwarded, held };
  handlePodMessages(services);
  return services;
}

export function buildLocator(
  given: Given,
  waiting: { forwarded: ForwardedRequests; held: HeldRequests },
): RequestLocator {
  const parts = { ...given, ...waiting };
  const podLocator = new PodLocator(parts, given.monotonicMs);
  const entry = new EntryRules(parts);
  return new RequestLocator({
    ...parts,
    entry,
    phoneLocator: new PhoneLocator({ ...parts, entry }, given.monotonicMs, podLocator),
    podLocator,
    transferLocator: new TransferLocator(parts, podLocator),
  });
}

function handlePodMessages(services: Given & DispatchServices): void {
  const { backlog, dispatcher, forwarded, inbox, messenger } = services;
  inbox.on('copied', (_from, { key }) => {
    forwarded.copied(key);
  });
  inbox.on('emit', (from, message) => {
    emit(services, from, message);
  });
  inbox.on('offer', (from, { flow, offerId, text }) => {
    backlog.append(() => {
      const isWanted = dispatcher.hasPlaceFor(text, { ...flow, via: from });
      // No answer while this pod does not know whether the request is its own: a 481 would end a live call.
      if (isWanted !== undefined) messenger.send(from, { kind: isWanted ? 'accept' : 'decline', offerId });
    });
  });
}
