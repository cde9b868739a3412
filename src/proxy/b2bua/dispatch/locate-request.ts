// Decides for each request whom it belongs to: a transaction, a call on this pod, another pod, nobody yet, or a new
// call. It also validates the request, and finds the route of a new one. The result is a `RequestLocation`.

import { EXTENSIONS } from '../../../dialog/messages/allow.ts';
import { canonicalHost } from '../../../common/ip-address.ts';
import { SIP_PORT } from '../../../common/transport.ts';
import { ALLOW } from '../../../dialog/messages/allow.ts';
import { CREATES_DIALOG } from '../../../dialog/messages/forward-request.ts';
import { legOfRequest } from '../../../dialog/messages/in-dialog-check.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import { unrewritablePart } from '../../../dialog/rewriting/rewrite.ts';
import { tokenOfUri, type ParsedToken } from '../../../dialog/addresses/token.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import {
  cancelKey,
  H,
  parseUri,
  validateRequest,
  type RequestRules,
  type SipMessage,
} from '../../../sip/index.ts';
import type { CallRoom } from '../admission/call-room.ts';
import { permitEndpoint, type Permitted } from '../admission/permits.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { LateByes } from '../../calls/ending/late-byes.ts';
import { TIMER_C_MS } from '../../calls/ringing/outgoing-invite.ts';
import type { RingingCopies } from '../../calls/ringing/ringing-copies.ts';
import type { TransferredCalls } from '../../calls/transferred-calls.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { NewCallPlacement, ShardTable } from '../../cluster/placement.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import { phoneToken } from '../../routing/location/phones.ts';
import type { Answer } from '../requests/responder.ts';
import { dialsAnother, type CalledEndpoint } from '../../routing/called-endpoint.ts';
import { rewritesFor } from '../../routing/destinations.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import { OWN_REQUEST } from '../../transactions/guessed-answers.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { EntryRules } from './entry-rules.ts';
import type { HeldRequests } from './held-requests.ts';
import type { PhoneLocator } from './locate-phone.ts';
import type { PodLocator } from './locate-pod.ts';
import type { TransferLocator } from './locate-transfer.ts';
import {
  beyond,
  NOT_ALLOWED,
  UNAVAILABLE,
  UNTIL_PODS,
  UNTIL_TABLE,
  type RequestLocation,
  type RouteAnswered,
} from './request-location.ts';

export interface LocatorParts {
  readonly addresses: ClusterAddresses;
  readonly calls: Calls;
  readonly config: ProxyConfig;
  readonly entry: EntryRules;
  readonly held: HeldRequests;
  readonly lateByes: LateByes;
  readonly mesh: MeshView;
  readonly phoneLocator: PhoneLocator;
  readonly placement: NewCallPlacement;
  readonly podLocator: PodLocator;
  readonly ringing: RingingCopies;
  readonly room: CallRoom;
  readonly routes: RouteTable;
  readonly shards: ShardTable;

  readonly stalled: StalledPods;
  readonly tokens: TokenKeys;
  readonly transactions: Transactions;
  readonly transferLocator: TransferLocator;
  readonly transfers: TransferredCalls;
}

/** Whom a request is for, or the answer of its route; undefined without a route. */
type Routed = Permitted | RouteAnswered | undefined;

/** Longest Request-URI outside dialogs. Each route may have to search it. */
export const MAX_URI_BYTES = 2_048;
/** The default of `limits.messageBytes`. A browser's offer with two video streams has about 21 kB. */
const DEFAULT_MESSAGE_BYTES = 32_768;
/** No subscription begins when this share of the room for calls is taken. */
const SUBSCRIPTIONS_SHARE = 0.9;

const IN_DIALOG_RULES: RequestRules = {
  extensions: EXTENSIONS,
  maxBytes: undefined,
  maxUriBytes: undefined,
  isRelayed: true,
};

/** Methods that are allowed only inside dialogs. */
const IN_DIALOG: ReadonlySet<string> = new Set(['ACK', 'BYE', 'PRACK', 'UPDATE']);

/** Methods that belong to an open exchange. After a takeover, a former owner handles no others. */
const ENDS_EXCHANGE: ReadonlySet<string> = new Set(['ACK', 'PRACK']);
/** Methods whose Contact is the sender's new address (RFC 3261 §12.2, RFC 3311). */
const WITH_CONTACT: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'SUBSCRIBE', 'REFER']);

const LOOP: RequestLocation = {
  kind: 'refuse',
  reason: 'invalid_request',
  answer: { status: 400, rule: 'loop' },
};
const LOOP_DETECTED: RequestLocation = { kind: 'respond', answer: { status: 482, rule: 'loop' } };
const RETURNED: RequestLocation = {
  kind: 'respond',
  answer: { status: 482, rule: 'loop', headers: [[H.Warning, OWN_REQUEST]] },
};
const STRANGER: RequestLocation = {
  kind: 'refuse',
  reason: 'unknown_source',
  answer: { status: 481, rule: 'unknown_source' },
};

const OFFER: RequestLocation = { kind: 'offer' };
const UNKNOWN_FORWARDED: RequestLocation = { kind: 'drop', reason: 'unknown_forwarded' };
const STRAY_ACK: RequestLocation = { kind: 'drop', reason: 'stray_ack' };
const HUNG_UP: RequestLocation = { kind: 'respond', answer: { status: 200 } };
const NOT_FOUND: RequestLocation = { kind: 'respond', answer: { status: 404, rule: 'no_route' } };
const CAPABILITIES: RequestLocation = {
  kind: 'respond',
  answer: {
    status: 200,
    headers: [
      [H.Allow, ALLOW],
      [H.Accept, 'application/sdp'],
    ],
  },
};

/** Decides whom each request belongs to. It sends and stores nothing: the dispatcher acts on the result. */
export class RequestLocator {
  readonly #parts: LocatorParts;
  readonly #pods: PodLocator;
  readonly #phones: PhoneLocator;
  readonly #transfers: TransferLocator;

  constructor(parts: LocatorParts) {
    this.#parts = parts;
    this.#pods = parts.podLocator;
    this.#phones = parts.phoneLocator;
    this.#transfers = parts.transferLocator;
  }

  locate(request: SipMessage, flow: Flow): RequestLocation {
    const server = this.#parts.transactions.find(request);
    if (server) return { kind: 'transaction', server };
    const found = this.#locateNew(request, flow);
    const location = found.kind === 'routeAnswer' ? this.#afterAnswer(found, request, flow) : found;
    return this.#pods.unlessRepeated(location, request, flow);
  }

  /** Whether the calls of every shard are known to a pod that is heard. */
  get isSettled(): boolean {
    return this.#pods.untilSettled() === undefined;
  }

  /**
   * Handles the two answers of the routes that are not final: `account_needed` becomes a challenge, and
   * `no_number_table` a wait or a forward to another pod.
   */
  #afterAnswer(answered: RouteAnswered, request: SipMessage, flow: Flow): RequestLocation {
    const { rule } = answered.answer;
    if (rule === 'account_needed') return this.#parts.entry.challenge(request, flow, 'proxy');
    return rule === 'no_number_table' ? this.#pods.withoutTable(request, flow, answered) : answered;
  }

  #locateNew(request: SipMessage, flow: Flow): RequestLocation {
    const verdict = validateRequest(request, this.#rulesFor(request));
    if (!verdict.ok)
      return { kind: 'refuse', reason: 'invalid_request', answer: { ...verdict, rule: 'invalid_request' } };
    if (WITH_CONTACT.has(request.method) && this.#leadsBack(request)) return LOOP;
    if (request.method === 'CANCEL') return this.#cancel(request, flow);
    const refusal = this.#parts.entry.refusalOf(request, flow);
    if (refusal) return refusal;
    const isNewDialog = request.toTag === '' && CREATES_DIALOG.has(request.method);
    const timedOut = isNewDialog ? this.#pods.ifTimedOut(request, flow) : undefined;
    if (timedOut) return timedOut;
    const phone = request.toTag === '' ? phoneToken(request) : undefined;
    if (phone) return this.#phones.locate(request, flow, phone);
    return unlessUnrewritable(this.#byDialog(request, flow, tokenOfUri(request.requestUri)), request);
  }

  #cancel(request: SipMessage, flow: Flow): RequestLocation {
    const { held, ringing, transactions } = this.#parts;
    const invite = transactions.findCancelled(request);
    if (invite) return { kind: 'cancel', invite };
    if (ringing.inherited.has(cancelKey(request) ?? '')) return UNTIL_PODS;
    return held.awaitsTable(request.callId) ? UNTIL_TABLE : this.#unknownHere(request, flow);
  }

  get #messageBytes(): number {
    return this.#parts.config.limits.messageBytes ?? DEFAULT_MESSAGE_BYTES;
  }

  #rulesFor({ method, toTag }: SipMessage): RequestRules {
    if (toTag !== '') return IN_DIALOG_RULES;
    const maxBytes = this.#messageBytes;
    return { extensions: EXTENSIONS, maxBytes, maxUriBytes: MAX_URI_BYTES, isRelayed: method !== 'OPTIONS' };
  }

  /** Whether the Contact names a pod of the cluster, but no other call there: requests to it would loop. */
  #leadsBack({ contact, requestUri }: SipMessage): boolean {
    const { addresses } = this.#parts;
    if (contact === undefined || !addresses.isReachedBy(contact.sipUri)) return false;
    return !addresses.isOtherCall(contact.uri, tokenOfUri(requestUri)?.id ?? '');
  }

  #byDialog(request: SipMessage, flow: Flow, token: ParsedToken | undefined): RequestLocation {
    const call = token && this.#callOf(token, request);
    // The INVITE of an attended transfer names a dialog by its token: only the owner of that dialog knows the endpoint.
    const isTransferElsewhere = request.method === 'INVITE' && token !== undefined && call === undefined;
    if (request.toTag === '' && !isTransferElsewhere)
      return this.#outsideDialog(request, flow, token && call && endpointOf(call, token, request));
    return token ? this.#inDialog(request, flow, token, call) : this.#byTags(request, flow);
  }

  /**
   * Locates an in-dialog request without a token. It first refuses a pod's own request, which comes back if the address
   * of its endpoint is really that of the cluster's load balancer.
   */
  #byTags(request: SipMessage, flow: Flow): RequestLocation {
    const { addresses, calls } = this.#parts;
    const { method, via } = request;
    if (via && addresses.has(via.host, via.port ?? SIP_PORT)) return method === 'ACK' ? STRAY_ACK : RETURNED;
    return this.#inDialog(request, flow, undefined, calls.findByTags(request));
  }

  #inDialog(
    request: SipMessage,
    flow: Flow,
    token: ParsedToken | undefined,
    known: Call | undefined,
  ): RequestLocation {
    if (!known || !isHandledHere(known, request)) return this.#elsewhere(request, flow, token, known);
    return isFromEndpoint(known, request, flow, token) ? this.#handledHere(known, request) : STRANGER;
  }

  #callOf({ id }: ParsedToken, request: SipMessage): Call | undefined {
    const { calls, transfers } = this.#parts;
    return calls.get(id) ?? transfers.find(request, id);
  }

  #elsewhere(
    request: SipMessage,
    flow: Flow,
    token: ParsedToken | undefined,
    call: Call | undefined,
  ): RequestLocation {
    if (!call) return token ? this.#byToken(request, flow, token) : this.#unknownHere(request, flow);

    const { phase, record } = call;
    return phase.name === 'awaited'
      ? this.#pods.atPod(request, flow, phase.pod, record.shard)
      : this.#pods.atOwner(request, flow, record.shard, call);
  }

  /** A request whose call this pod does not know. */
  #byToken(request: SipMessage, flow: Flow, { id, shardHash }: ParsedToken): RequestLocation {
    const { lateByes, mesh, shards, tokens } = this.#parts;
    // No pod of this cluster has made the token.
    if (tokens.keyOf(id) === undefined) return unknownDialog(request);
    const shard = shards.find(shardHash);
    if (shard === undefined) return this.#unknownHere(request, flow);
    if (!mesh.isReady(shard)) return this.#pods.atOwner(request, flow, shard);
    if (request.method === 'BYE' && lateByes.isExpected(id)) return HUNG_UP;
    const hold = this.#pods.untilGiven(request, shard, id, TIMER_C_MS);
    if (hold?.kind !== 'hold') return hold ?? unknownDialog(request);
    return this.#mayRingElsewhere(request, flow, shard) ? { kind: 'offer', otherwise: hold } : hold;
  }

  /**
   * Whether a request's call may still ring at the former owner of its shard. A ringing call stays at that pod, which a
   * request to a lasting Contact may have bypassed.
   */
  #mayRingElsewhere(request: SipMessage, { via }: Flow, shard: string): boolean {
    const { held, mesh, stalled } = this.#parts;
    if (request.method === 'ACK' || request.toTag === '' || held.wasHeld(request)) return false;
    const former = stalled.formerOwnerOf(shard);
    return former !== via && mesh.isAlive(former) && stalled.mayStillFinish(shard, TIMER_C_MS);
  }

  /**
   * Locates a request at its call. A long request is refused if memory is short, so that a call cannot outgrow the
   * memory by long SDPs after it was accepted.
   */
  #handledHere(call: Call, { text }: SipMessage): RequestLocation {
    const fits = text.length <= this.#messageBytes || this.#parts.room.hasMemory();
    return fits ? { kind: 'call', call } : beyond('dialog_limit');
  }

  /**
   * Locates a request that matches nothing here. The pod that it reached first offers it to the other pods, once every
   * shard has an owner, since until then nobody knows that shard's calls. During a partition that may take hours, so
   * the pods on this side are asked at once.
   */
  #unknownHere(request: SipMessage, { via }: Flow): RequestLocation {
    const isFirst = via === undefined && !this.#parts.held.wasHeld(request);
    return (
      this.#pods.untilSettled(isFirst ? 'heard' : 'all') ?? (via === undefined ? OFFER : UNKNOWN_FORWARDED)
    );
  }

  /**
   * Locates a request outside dialogs. `endpoint` is set if the Request-URI names an endpoint of a call here by its
   * token.
   */
  #outsideDialog(request: SipMessage, flow: Flow, endpoint: CalledEndpoint | undefined): RequestLocation {
    switch (request.method) {
      case 'INVITE':
        return this.#invite(request, flow, endpoint);
      case 'SUBSCRIBE':
        return this.#subscribe(request, flow, this.#routed(request, flow, endpoint));
      case 'REFER':
        return this.#subscribe(request, flow, this.#ifRouted(request, flow, endpoint));
      case 'INFO':
      case 'NOTIFY':
        return this.#standalone(this.#ifRouted(request, flow, endpoint), unknownDialog(request));
      case 'MESSAGE':
        return this.#standalone(this.#routed(request, flow, endpoint), NOT_FOUND);
      case 'OPTIONS':
        return this.#options(request, flow);
      case 'REGISTER':
        return this.#phones.register(request, flow);
      case 'PUBLISH':
        return this.#standalone(this.#routed(request, flow), NOT_ALLOWED);
      default:
        return IN_DIALOG.has(request.method) ? unknownDialog(request) : NOT_ALLOWED;
    }
  }

  #invite(request: SipMessage, flow: Flow, endpoint: CalledEndpoint | undefined): RequestLocation {
    const addressee = this.#routed(request, flow, endpoint);
    if (!addressee) return NOT_FOUND;
    if (addressee.kind === 'routeAnswer') return addressee;
    const route = addressee.route?.key ?? '';
    if (this.#parts.calls.isRinging(request, route)) return LOOP_DETECTED;
    const transfer = addressee.kind === 'route' ? this.#transfers.locate(request, flow) : undefined;
    return (
      transfer ??
      this.#phones.callToAccount(request, flow, addressee) ??
      this.#pods.newCall(request, flow, addressee)
    );
  }

  /**
   * Like `#routed`, but a request to an endpoint of a call needs a route, too. A REFER can make a phone call any
   * number, and a NOTIFY can restart it, so the token of an earlier call is not enough.
   */
  #ifRouted(request: SipMessage, flow: Flow, endpoint: CalledEndpoint | undefined): Routed {
    const routed = this.#routed(request, flow);
    return routed?.kind === 'route' && endpoint ? this.#routed(request, flow, endpoint) : routed;
  }

  /** Locates a request that begins a subscription. It is refused before the pod is full, to leave room for calls. */
  #subscribe(request: SipMessage, flow: Flow, addressee: Routed): RequestLocation {
    if (!addressee) return NOT_ALLOWED;
    if (addressee.kind === 'routeAnswer') return addressee;
    const hasRoom = this.#parts.room.hasRoom(SUBSCRIPTIONS_SHARE);
    return hasRoom ? this.#pods.newCall(request, flow, addressee) : beyond('subscription_limit');
  }

  #standalone(addressee: Routed, otherwise: RequestLocation): RequestLocation {
    if (addressee?.kind === 'routeAnswer') return addressee;
    return addressee ? { kind: 'standalone', addressee } : otherwise;
  }

  /**
   * An OPTIONS for the pod itself gets the status that an INVITE would get (RFC 3261 §11), unless another pod would get that INVITE. An
   * OPTIONS for anyone else is relayed if it has a hop left and comes from a source that may begin calls.
   */
  #options(request: SipMessage, flow: Flow): RequestLocation {
    const { addresses, entry, placement } = this.#parts;
    const { maxForwards, target } = request;
    const isForPod =
      target?.user === '' &&
      (addresses.isNamedBy(target) || addresses.names.kindOf(target.host) === 'listed');
    const isRelayed = !isForPod && maxForwards !== 0 && entry.admits(flow);
    const own = placement.turnsAway() ? UNAVAILABLE : CAPABILITIES;
    return isRelayed ? this.#standalone(this.#routed(request, flow), own) : own;
  }

  #routed(request: SipMessage, flow: Flow, endpoint?: CalledEndpoint): Routed {
    const { routes } = this.#parts;
    const found = endpoint ? permitEndpoint(routes, endpoint, { request, flow }) : routes.find(request, flow);
    if (!found || 'kind' in found) return found;
    return 'status' in found ? { kind: 'routeAnswer', answer: found } : { kind: 'route', route: found };
  }
}

function isHandledHere(call: Call, { method }: SipMessage): boolean {
  const obstacle = call.whyNot('take');
  return obstacle === undefined || (obstacle === 'takenOver' && ENDS_EXCHANGE.has(method));
}

/** The location of a request whose dialog does not exist: it gets 481, or is dropped if it is an ACK. */
export function unknownDialog({ method }: SipMessage): RequestLocation {
  return method === 'ACK' ? STRAY_ACK : { kind: 'respond', answer: { status: 481, rule: 'unknown_call' } };
}

/**
 * Whether a request comes from the endpoint that its tags name. Each endpoint knows all tags, but only its own token. Without
 * that, the request has to come from an address where the endpoint is known to be.
 */
function isFromEndpoint(
  { record }: Call,
  request: SipMessage,
  { address }: Flow,
  token: ParsedToken | undefined,
): boolean {
  const from = legOfRequest(record, request);
  if (from === undefined) return token !== undefined;
  const to = otherLeg(from);
  if (token && legOfToken(token) === to && token.secret === record.legs[to].secret) return true;
  const { peer, remoteTarget } = record.legs[from];
  return address === peer.address || address === canonicalHost(parseUri(remoteTarget)?.host ?? '');
}

/**
 * The endpoint of a call that a token stands for; undefined if the request dials another number, which the routes have
 * to judge.
 */
function endpointOf(
  { record }: Call,
  token: ParsedToken,
  { requestUri }: SipMessage,
): CalledEndpoint | undefined {
  const endpoint = { record, leg: legOfToken(token) };
  return dialsAnother(requestUri, endpoint) ? undefined : endpoint;
}

/** The leg of the endpoint that a token stands for. */
function legOfToken({ side }: ParsedToken): LegIndex {
  return side === 'a' ? 0 : 1;
}

/** The location of a request, or its refusal if it has an address that the rules of its addressee cannot be applied to. */
function unlessUnrewritable(location: RequestLocation, request: SipMessage): RequestLocation {
  const part =
    'addressee' in location ? unrewritablePart(request, rewritesFor(location.addressee)) : undefined;
  if (part === undefined) return location;
  const status = part === 'Request-URI' ? 416 : 400;
  const warning = `399 proxy "${part} needs a valid SIP or tel URI"`;
  const answer: Answer = { status, headers: [[H.Warning, warning]], rule: 'unrewritable', reason: part };
  return { kind: 'refuse', reason: 'unrewritable', answer };
}
