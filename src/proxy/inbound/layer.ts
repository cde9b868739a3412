import type { ProxyingLayer } from '../proxying/layer.ts';
import { Dispatcher } from './dispatcher.ts';
import { emit } from './emit.ts';
import { ForwardedRequests } from './forwarded-requests.ts';
import { Forwarder } from './forwarder.ts';
import { HeldRequests } from './held-requests.ts';
import { RequestLocator } from './locate-request.ts';
import { LocationNotes } from './location-notes.ts';
import { MisroutedResponses } from './misrouted-responses.ts';
import { RequestLimits } from './request-limits.ts';
import { StunKeepAlives } from './stun-keep-alives.ts';

/** Takes every SIP message that reaches the pod, and decides whom it belongs to. */
export interface InboundLayer extends ProxyingLayer {
  readonly dispatcher: Dispatcher;
  readonly forwarded: ForwardedRequests;
  readonly held: HeldRequests;
}

export function newInboundLayer(below: ProxyingLayer): InboundLayer {
  const { config, live, memory, monotonicMs, remote, runtime } = below;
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
  const parts = { ...below, forwarded, held };
  const dispatcher = new Dispatcher(runtime, {
    ...parts,
    forwarder: new Forwarder(runtime, parts),
    limits: new RequestLimits(parts),
    locator: new RequestLocator(parts, monotonicMs),
    misrouted: new MisroutedResponses(runtime, parts),
    notes: new LocationNotes(runtime.decisions),
    stun: new StunKeepAlives(parts, monotonicMs),
  });
  const layer: InboundLayer = { ...below, dispatcher, forwarded, held };
  handlePodMessages(layer);
  return layer;
}

function handlePodMessages(layer: InboundLayer): void {
  const { backlog, dispatcher, forwarded, inbox, peers } = layer;
  inbox.on('copied', (_from, { key }) => {
    forwarded.copied(key);
  });
  inbox.on('emit', (from, message) => {
    emit(layer, from, message);
  });
  inbox.on('offer', (from, { flow, offerId, text }) => {
    backlog.append(() => {
      const isWanted = dispatcher.hasPlaceFor(text, { ...flow, via: from });
      // No answer while this pod does not know whether the request is its own: a 481 would end a live call.
      if (isWanted !== undefined) peers.send(from, { kind: isWanted ? 'accept' : 'decline', offerId });
    });
  });
}
