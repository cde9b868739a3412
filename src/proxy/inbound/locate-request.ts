import { legOfRequest } from '../../dialog/in-dialog-check.ts';
import { otherLeg, type LegIndex } from '../../dialog/record.ts';
import { tokenOfUri, type ParsedToken } from '../../dialog/token.ts';
import type { ProxyConfig } from '../../schema/proxy-config.ts';
import { H, parseUri, validateRequest, type RequestRules, type SipMessage } from '../../sip/index.ts';
import type { CallSources } from '../admission/call-sources.ts';
import { CALLS_SHARE, heapBytes } from '../admission/transaction-limits.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { CallTable } from '../calls/call-table.ts';
import type { Transfers } from '../calls/transfers.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { NewCallPlacement, Placement, ShardTable } from '../cluster/placement.ts';
import { phoneToken } from '../phones/phones.ts';
import { ALLOW } from '../proxying/responder.ts';
import type { Addressee } from '../routes/destinations.ts';
import type { RouteTable } from '../routes/routes.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { Flow } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';
import type { HeldRequests } from './held-requests.ts';
import { PhoneLocator, type PhoneLocatorParts } from './locate-phone.ts';
import { TransferLocator, type TransferLocatorParts } from './locate-transfer.ts';
import { NOT_ALLOWED, UNAVAILABLE, type RequestLocation, type OtherLocations } from './request-location.ts';
import { unlessUnrewritable } from './unrewritable.ts';

/** Dependencies of `RequestLocator`. */
export interface LocatorParts extends PhoneLocatorParts, TransferLocatorParts {
  readonly addresses: ClusterAddresses;
  readonly config: Pick<ProxyConfig, 'limits'>;
  readonly calls: CallTable;
  readonly held: HeldRequests;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly placement: NewCallPlacement;
  readonly routes: RouteTable;
  readonly shards: ShardTable;
  readonly sources: CallSources;
  readonly tokens: TokenKeys;
  readonly transactions: Transactions;
  readonly transfers: Transfers;
}

/** How long a new call waits for a shard that is being taken over, in ms; then its caller may try elsewhere. */
const NEW_CALL_WAIT_MS = 2_000;
/** Longest Request-URI outside dialogs. Each route may have to search it. */
const MAX_URI_BYTES = 2_048;
/** No subscription begins when this share of the room for calls is taken. */
const SUBSCRIPTIONS_SHARE = 0.9;
/**
 * Option tags that the pod supports; others get 420 (RFC 3261 §8.2.2.3, §16.3 item 5). Those in the Require of a relayed
 * request are for the far end to judge.
 */
const EXTENSIONS: readonly string[] = [
  '100rel',
  'timer',
  'replaces',
  'norefersub',
  'precondition',
  'early-session',
  'from-change',
  'histinfo',
  'join',
  'tdialog',
  'answermode',
  'privacy',
  'uui',
  'record-aware',
  'resource-priority',
];

/** Methods that are allowed only inside dialogs. */
const IN_DIALOG: ReadonlySet<string> = new Set(['ACK', 'BYE', 'PRACK', 'UPDATE', 'INFO', 'NOTIFY']);

/** Methods whose Contact is the sender's new address (RFC 3261 §12.2, RFC 3311). */
const WITH_CONTACT: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'SUBSCRIBE', 'REFER']);

const LOOP: RequestLocation = { kind: 'refuse', reason: 'invalid_request', answer: { status: 400 } };
const LOOP_DETECTED: RequestLocation = { kind: 'respond', answer: { status: 482 } };
const STRANGER: RequestLocation = { kind: 'refuse', reason: 'unknown_source', answer: { status: 481 } };
const FORBIDDEN: RequestLocation = { kind: 'refuse', reason: 'forbidden_source', answer: { status: 403 } };
const OFFER: RequestLocation = { kind: 'offer' };
const UNKNOWN_FORWARDED: RequestLocation = { kind: 'drop', reason: 'unknown_forwarded' };
const STRAY_ACK: RequestLocation = { kind: 'drop', reason: 'stray_ack' };
const NOT_FOUND: RequestLocation = { kind: 'respond', answer: { status: 404 } };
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

/** Decides whom each request belongs to. Changes nothing: the dispatcher acts on the result. */
export class RequestLocator {
  readonly #parts: LocatorParts;
  readonly #monotonicMs: Runtime['monotonicMs'];
  readonly #callBytes: number;
  readonly #phones: PhoneLocator;
  readonly #transfers: TransferLocator;

  constructor(parts: LocatorParts, monotonicMs: Runtime['monotonicMs']) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
    this.#callBytes = parts.config.limits.callBytes ?? heapBytes(CALLS_SHARE);
    const others: OtherLocations = {
      atOwner: (request, flow, shard, call) => this.#atOwner(request, flow, shard, call),
      newCallHere: (flow, addressee) => this.#newCallHere(flow, addressee, this.#groupOf(addressee)),
      hasWaited: (request) => this.#hasWaited(request),
      untilSettled: () => this.#untilSettled(),
    };
    this.#phones = new PhoneLocator(parts, monotonicMs, others);
    this.#transfers = new TransferLocator(parts, others);
  }

  locate(request: SipMessage, flow: Flow): RequestLocation {
    const { transactions } = this.#parts;
    const server = transactions.find(request);
    if (server) return { kind: 'transaction', server };
    const verdict = validateRequest(request, this.#rulesFor(request));
    if (!verdict.ok) return { kind: 'refuse', reason: 'invalid_request', answer: verdict };
    if (WITH_CONTACT.has(request.method) && this.#leadsBack(request)) return LOOP;
    if (request.method === 'CANCEL') {
      const invite = transactions.findCancelled(request);
      return invite ? { kind: 'cancel', invite } : this.#unknownHere(flow);
    }
    if (!this.#mayBegin(request, flow)) return FORBIDDEN;
    const phone = request.toTag === '' ? phoneToken(request) : undefined;
    if (phone) return this.#phones.locate(request, flow, phone);
    return unlessUnrewritable(this.#byDialog(request, flow, tokenOfUri(request.requestUri)), request);
  }

  /** Whether the source may begin calls. The pod that received the request has checked this already for a forwarded one. A token proves nothing: everyone who was ever called has one. */
  #mayBegin({ method, toTag }: SipMessage, flow: Flow): boolean {
    if (toTag !== '' || method === 'OPTIONS' || flow.via !== undefined) return true;
    return this.#parts.sources.admits(flow);
  }

  #rulesFor({ method, toTag }: SipMessage): RequestRules {
    if (toTag !== '') return { extensions: EXTENSIONS };
    const maxBytes = this.#parts.config.limits.messageBytes;
    return { extensions: EXTENSIONS, maxBytes, maxUriBytes: MAX_URI_BYTES, isRelayed: method !== 'OPTIONS' };
  }

  /** Whether the Contact names a pod of the cluster, but no other call there: requests to it would loop. */
  #leadsBack({ contact, requestUri }: SipMessage): boolean {
    const { addresses } = this.#parts;
    if (contact === undefined || !addresses.isReachedBy(contact.sipUri)) return false;
    return !addresses.isOtherCall(contact.uri, tokenOfUri(requestUri)?.id ?? '');
  }

  #byDialog(request: SipMessage, flow: Flow, token: ParsedToken | undefined): RequestLocation {
    const { calls } = this.#parts;
    const call = token && this.#callOf(token, request);
    // The INVITE of an attended transfer names a dialog by its token: only the owner of that dialog knows the endpoint.
    const isTransferElsewhere = request.method === 'INVITE' && token !== undefined && call === undefined;
    if (request.toTag === '' && !isTransferElsewhere)
      return this.#outsideDialog(request, flow, token && call && endpointOf(call, token));
    const known = token ? call : calls.findByTags(request);
    const isStranger = known && this.#isHandledHere(known) && !isFromEndpoint(known, request, flow, token);
    return isStranger ? STRANGER : this.#inDialog(request, flow, token, known);
  }

  #callOf({ id }: ParsedToken, request: SipMessage): Call | undefined {
    const { calls, transfers } = this.#parts;
    return calls.get(id) ?? transfers.find(request, id);
  }

  #inDialog(
    request: SipMessage,
    flow: Flow,
    token: ParsedToken | undefined,
    call: Call | undefined,
  ): RequestLocation {
    if (call && this.#isHandledHere(call)) return this.#handledHere(call, request);
    // No pod of this cluster has made the token.
    if (!call && token && this.#parts.tokens.keyOf(token.id) === undefined) return unknownDialog(request);
    const shard = call?.record.shard ?? (token && this.#parts.shards.find(token.shardHash));
    if (shard === undefined) return this.#unknownHere(flow);
    if (!call && this.#parts.mesh.isReady(shard)) return unknownDialog(request);
    return this.#atOwner(request, flow, shard, call);
  }

  /** A call must not outgrow the memory by long session descriptions after it was accepted. */
  #handledHere(call: Call, { text }: SipMessage): RequestLocation {
    const fits = text.length <= this.#parts.config.limits.messageBytes || this.#hasRoom();
    return fits ? { kind: 'call', call } : UNAVAILABLE;
  }

  /** Whether the calls may take more memory. */
  #hasRoom(): boolean {
    return this.#parts.calls.bytes < this.#callBytes;
  }

  /** A call with an open exchange, or an ended one, stays with the pod that relayed it; any other is handled by the owner of its shard. */
  #isHandledHere(call: Call): boolean {
    const { phase, record } = call;
    if (phase.name === 'ringing' || phase.name === 'finishing' || phase.name === 'ended') return true;
    return phase.name !== 'awaited' && this.#parts.mesh.isReady(record.shard) && !this.#isOutdated(call);
  }

  /**
   * Whether another pod may have taken the call over by now (protocol §4): this process was paused until its lease ended, or an endpoint
   * has rejected its CSeq. What waited must not be relayed with the CSeq numbers of the former owner.
   */
  #isOutdated({ needsLease, record }: Call): boolean {
    const { mesh } = this.#parts;
    return (needsLease || mesh.hasJustWoken()) && !mesh.mayAct(record.shard);
  }

  /**
   * A request that matches nothing here. The other pods are asked for it once, by the pod that it reached first, and not
   * before every shard has an owner: until then nobody knows its calls.
   */
  #unknownHere({ via }: Flow): RequestLocation {
    return this.#untilSettled() ?? (via === undefined ? OFFER : UNKNOWN_FORWARDED);
  }

  #untilSettled(): RequestLocation | undefined {
    const { shards } = this.#parts;
    // A pod that has just started knows no shards until its operator names them.
    const shard = shards.all.length === 0 ? '' : shards.all.find((each) => !this.#isSettled(each));
    return shard === undefined ? undefined : { kind: 'hold', shard, isUnknown: true };
  }

  /** Whether a pod knows all calls of the shard. */
  #isSettled(shard: string): boolean {
    const { mesh } = this.#parts;
    if (mesh.owns(shard)) return mesh.isReady(shard);
    const owner = mesh.ownerOf(shard)?.pod;
    return owner !== undefined && mesh.isAlive(owner);
  }

  #atOwner(request: SipMessage, flow: Flow, shard: string, call: Call | undefined): RequestLocation {
    const { mesh } = this.#parts;
    const hold: RequestLocation = { kind: 'hold', shard };
    const owner = mesh.ownerOf(shard)?.pod;
    if (owner === undefined || mesh.owns(shard) || !mesh.isAlive(owner)) return hold;
    return this.#mayForward(request, flow) ? { kind: 'pod', pod: owner, call, otherwise: hold } : hold;
  }

  /** A forwarded request is held before it is forwarded again. So pods that disagree on the owner do not exchange it without a pause. */
  #mayForward(request: SipMessage, flow: Flow): boolean {
    return flow.via === undefined || this.#parts.held.wasHeld(request);
  }

  /** `endpoint`: the one that the Request-URI names by a token of a call here. */
  #outsideDialog(request: SipMessage, flow: Flow, endpoint: Addressee | undefined): RequestLocation {
    switch (request.method) {
      case 'INVITE':
        return this.#invite(request, flow, endpoint);
      case 'SUBSCRIBE':
        return this.#subscribe(request, flow, endpoint ?? this.#routed(request, flow));
      case 'REFER':
        return this.#refer(request, flow, endpoint);
      case 'MESSAGE':
        return this.#standalone(endpoint ?? this.#routed(request, flow), NOT_FOUND);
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

  #invite(request: SipMessage, flow: Flow, endpoint: Addressee | undefined): RequestLocation {
    const addressee = endpoint ?? this.#routed(request, flow);
    if (!addressee) return NOT_FOUND;
    const route = addressee.kind === 'route' ? addressee.route.key : '';
    if (this.#parts.calls.isRinging(request, route)) return LOOP_DETECTED;
    const transfer = endpoint ? undefined : this.#transfers.locate(request, flow);
    return transfer ?? this.#newCall(request, flow, addressee);
  }

  /** A REFER can make a phone call any number, so the token of an earlier call is not enough. */
  #refer(request: SipMessage, flow: Flow, endpoint: Addressee | undefined): RequestLocation {
    const routed = this.#routed(request, flow);
    return this.#subscribe(request, flow, routed && (endpoint ?? routed));
  }

  /** Subscriptions leave room for calls. */
  #subscribe(request: SipMessage, flow: Flow, addressee: Addressee | undefined): RequestLocation {
    const { calls, config } = this.#parts;
    if (!addressee) return NOT_ALLOWED;
    const hasRoom =
      calls.size < SUBSCRIPTIONS_SHARE * config.limits.maxDialogs &&
      calls.bytes < SUBSCRIPTIONS_SHARE * this.#callBytes;
    return hasRoom ? this.#newCall(request, flow, addressee) : UNAVAILABLE;
  }

  #standalone(addressee: Addressee | undefined, otherwise: RequestLocation): RequestLocation {
    return addressee ? { kind: 'standalone', addressee } : otherwise;
  }

  /**
   * An OPTIONS for the pod itself gets the status that an INVITE would get (RFC 3261 §11), unless another pod would get that INVITE. An
   * OPTIONS for anyone else is relayed if it has a hop left and comes from a source that may begin calls.
   */
  #options(request: SipMessage, flow: Flow): RequestLocation {
    const { addresses, placement, sources } = this.#parts;
    const { maxForwards, target } = request;
    const isForPod = target?.user === '' && addresses.isNamedBy(target);
    const isRelayed = !isForPod && maxForwards !== 0 && sources.admits(flow);
    const own = placement.turnsAway() ? UNAVAILABLE : CAPABILITIES;
    return isRelayed ? this.#standalone(this.#routed(request, flow), own) : own;
  }

  #hasWaited(request: SipMessage): boolean {
    return this.#parts.held.waitedMs(request, this.#monotonicMs()) > NEW_CALL_WAIT_MS;
  }

  #routed(request: SipMessage, flow: Flow): Addressee | undefined {
    const route = this.#parts.routes.find(request, flow);
    return route && { kind: 'route', route };
  }

  #newCall(request: SipMessage, flow: Flow, addressee: Addressee): RequestLocation {
    const group = this.#groupOf(addressee);
    const placement = this.#placementOf(request, flow, group);
    if (placement.kind === 'here' || placement.kind === 'nowhere')
      return this.#newCallHere(flow, addressee, group);
    const { shard } = placement;
    const otherwise: RequestLocation = this.#hasWaited(request)
      ? this.#newCallHere(flow, addressee, group)
      : { kind: 'hold', shard };
    if (placement.kind === 'later' || !this.#mayForward(request, flow)) return otherwise;
    return { kind: 'pod', pod: placement.pod, call: undefined, otherwise };
  }

  #groupOf(addressee: Addressee): string {
    if (addressee.kind === 'route') return addressee.route.group;
    const { shard } = addressee.kind === 'phone' ? addressee.binding : addressee.record;
    return this.#parts.shards.groupOf(shard);
  }

  /** A repeated INVITE goes to the same pod as the first. */
  #placementOf(request: SipMessage, flow: Flow, group: string): Placement {
    const { forwarded, mesh, placement } = this.#parts;
    const pod = forwarded.podOf(request);
    if (pod !== undefined && mesh.isAlive(pod)) return { kind: 'pod', pod, shard: '' };
    return placement.place(group, request.callId, flow.via !== undefined);
  }

  #newCallHere(flow: Flow, addressee: Addressee, group: string): RequestLocation {
    const { calls, config, listeners, placement } = this.#parts;
    const callerHop = listeners.hop(flow.listener, flow.transport);
    const shard = placement.nextShard(group);
    const hasRoom = calls.size < config.limits.maxDialogs && this.#hasRoom();
    if (!callerHop || shard === undefined || !hasRoom) return UNAVAILABLE;
    return { kind: 'newCall', addressee, shard, callerHop };
  }
}

/** A request of a dialog that does not exist. */
export function unknownDialog({ method }: SipMessage): RequestLocation {
  return method === 'ACK' ? STRAY_ACK : { kind: 'respond', answer: { status: 481 } };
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
  return address === peer.address || address === parseUri(remoteTarget)?.host;
}

function endpointOf({ record }: Call, token: ParsedToken): Addressee {
  return { kind: 'endpoint', record, leg: legOfToken(token) };
}

/** The leg of the endpoint that a token stands for. */
function legOfToken({ side }: ParsedToken): LegIndex {
  return side === 'a' ? 0 : 1;
}
