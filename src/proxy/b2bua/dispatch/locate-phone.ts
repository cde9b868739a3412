// Locates REGISTERs, and requests to registered phones. A REGISTER belongs to the owner of its account's shard, and a
// request to a phone to the pod that has the phone's flow. If that flow is lost, the request waits for the phone to
// register again.

import { beginsSubscription } from '../../../dialog/record/subscription.ts';
import type { ParsedToken } from '../../../dialog/addresses/token.ts';
import { uriOf, type SipMessage } from '../../../sip/index.ts';
import { permitPhone, type Permitted } from '../admission/permits.ts';
import { accountKeyIn, type Accounts } from '../../base/accounts/accounts.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { RefusalRule } from '../../base/refusal-rules.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { NO_GROUP, type ShardTable } from '../../cluster/placement.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { shardOfAccount } from '../../routing/location/account-shards.ts';
import { accountOf, type Binding } from '../../routing/location/binding.ts';
import { PHONE_WAIT_MS } from '../../routing/location/flow-probes.ts';
import { isForFlow, lacksOutboundHop } from '../../routing/location/outbound.ts';
import type { Phones, PhoneLocation } from '../../routing/location/phones.ts';
import type { Refreshes } from '../../routing/location/refreshes.ts';
import {
  ALL_PHONES,
  registeredContacts,
  type RegisteredContact,
} from '../../routing/location/registered-contact.ts';
import type { RegistrationRoom } from '../../routing/location/registration-room.ts';
import { bindingKey, type Registrations } from '../../routing/location/registrations.ts';
import { calledAccount } from '../../routing/account-targets.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import { SENDER_TIMEOUT_MS } from '../../transactions/handles.ts';
import type { Flow } from '../../transport/flow.ts';
import { OTHER_ACCOUNT, type EntryRules } from './entry-rules.ts';
import type { HeldRequests } from './held-requests.ts';
import { UNKNOWN_FOR_NOW, type PodLocator } from './locate-pod.ts';
import { beyond, NOT_ALLOWED, UNAVAILABLE, type RequestLocation } from './request-location.ts';

export interface PhoneLocatorParts {
  readonly accounts: Accounts;
  readonly entry: EntryRules;
  readonly held: HeldRequests;
  readonly mesh: MeshView;
  readonly phones: Phones;
  readonly siteReach: SiteReach;
  readonly refreshes: Refreshes;
  readonly registrationRoom: RegistrationRoom;
  readonly registrations: Registrations;
  readonly routes: RouteTable;
  readonly shards: ShardTable;
  readonly tokens: TokenKeys;
}

/** RFC 3261 §21.4.18. */
const UNREGISTERED: RequestLocation = { kind: 'respond', answer: { status: 480, rule: 'unregistered' } };
/** RFC 5626 §5.3.1, §6. */
const FORGED_TOKEN: RequestLocation = {
  kind: 'refuse',
  reason: 'forged_token',
  answer: { status: 403, rule: 'forged_token' },
};
const NO_OUTBOUND: RequestLocation = { kind: 'respond', answer: { status: 439, rule: 'no_outbound' } };
const BAD_CONTACT: RequestLocation = {
  kind: 'refuse',
  reason: 'invalid_request',
  answer: { status: 400, rule: 'invalid_request' },
};
/** What registrars send to phones outside dialogs, besides calls: the number of voice messages, for example. */
const TO_PHONES: ReadonlySet<string> = new Set(['INFO', 'MESSAGE', 'NOTIFY', 'OPTIONS', 'PUBLISH']);

/** Longest Contact, Call-ID and address of record of a phone, together. */
const MAX_NAMES = 1_000;
/** Maximum number of Contacts in one REGISTER. */
const MAX_CONTACTS = 50;
/** How long a request for one flow of a phone over UDP waits for another pod to reach it, in ms. */
const PROBE_WAIT_MS = 1_000;
/** How long a REGISTER waits for a takeover that is due, in ms. No takeover comes while a majority hears the owner. */
const TAKEOVER_WAIT_MS = 3_000;

/** Decides where registrations, and requests for registered phones, are handled. Changes nothing. */
export class PhoneLocator {
  readonly #parts: PhoneLocatorParts;
  readonly #monotonicMs: Runtime['monotonicMs'];
  readonly #pods: PodLocator;

  constructor(parts: PhoneLocatorParts, monotonicMs: Runtime['monotonicMs'], pods: PodLocator) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
    this.#pods = pods;
  }

  /**
   * Locates a REGISTER. All phones of an address of record belong to one shard, so that its owner recognises them,
   * wherever they register.
   */
  register(request: SipMessage, flow: Flow): RequestLocation {
    const { registrations } = this.#parts;
    const route = this.#parts.routes.find(request, flow);
    if (!route) return this.#registerAccount(request, flow);
    if ('status' in route) return { kind: 'routeAnswer', answer: route };
    const account = accountOf(request);
    const shard = this.#ownShardFor(request, flow, account, route.group);
    if (typeof shard !== 'string') return shard;
    const contacts = registeredContacts(request);
    const known = contacts
      .filter(({ seconds }) => seconds > 0)
      .map((each) => registrations.find(shard, account, each));
    const limit = known.includes(undefined) ? this.#limitFor(request, account) : undefined;
    if (limit) return beyond(limit);
    const refreshed = known.find((each) => each && this.#isRefresh(each, request, flow));
    const register = { shard, media: route.media, ...(refreshed && { refreshes: refreshed }) };
    return { kind: 'standalone', addressee: { kind: 'route', route }, register };
  }

  /**
   * Locates a REGISTER for which the pod is the registrar. Its To must be the name or a number of the account, or one
   * customer could take the calls of another.
   */
  #registerAccount(request: SipMessage, flow: Flow): RequestLocation {
    const { login: account } = flow;
    if (account === undefined) return this.#parts.entry.unrouted(request, flow);
    if (!this.#parts.accounts.owns(flow, accountKeyIn(uriOf(request.to)))) return OTHER_ACCOUNT;
    const shard = this.#ownShardFor(request, flow, account, NO_GROUP);
    return typeof shard === 'string' ? { kind: 'register', account, shard } : shard;
  }

  /** The shard for the bindings of a REGISTER if this pod acts for it, or else what becomes of the request. */
  #ownShardFor(request: SipMessage, flow: Flow, account: string, group: string): RequestLocation | string {
    const contacts = registeredContacts(request);
    if (!areAcceptable(contacts, MAX_NAMES - request.callId.length - account.length)) return BAD_CONTACT;
    if (lacksOutboundHop(request, contacts)) return NO_OUTBOUND;
    const shard = this.#shardOf(request, account, group);
    if (shard === undefined) return UNAVAILABLE;
    return this.#parts.mesh.isReady(shard) ? shard : this.#pods.atOwner(request, flow, shard);
  }

  /**
   * The shard for the bindings of an account. If that shard is beyond a lasting network partition and no pod takes it
   * over, a local shard stands in (protocol §11).
   */
  #shardOf(request: SipMessage, account: string, group: string): string | undefined {
    const { held, mesh, shards, siteReach } = this.#parts;
    const all = shards.inGroup(group);
    const usual = shardOfAccount(account, all);
    if (usual === undefined || !siteReach.isGone(siteReach.placeOf(usual))) return usual;
    if (mesh.hearsMajority() && held.waitedMs(request, this.#monotonicMs()) < TAKEOVER_WAIT_MS) return usual;
    const local = all.filter((shard) => siteReach.isAt(siteReach.placeOf(shard)));
    return shardOfAccount(account, local) ?? usual;
  }

  /**
   * Whether the pod may treat a REGISTER as a mere refresh of a binding. It may not if the key of the binding's token
   * is gone: the phone then needs a new token, which the registrar has to learn.
   */
  #isRefresh(known: Binding, request: SipMessage, flow: Flow): boolean {
    const { refreshes, tokens } = this.#parts;
    return refreshes.covers(known, request, flow) && tokens.keyOf(known.id) !== undefined;
  }

  /**
   * The limit that a new binding would exceed, if any. A phone with a new Contact is exempt, since it may replace its
   * old binding.
   */
  #limitFor(request: SipMessage, account: string): RefusalRule | undefined {
    const { registrationRoom, registrations } = this.#parts;
    const isBack = registrations.ofAccount(account).some(({ callId }) => callId === request.callId);
    return isBack ? undefined : registrationRoom.limitFor(account);
  }

  /** A request of the registrar for a phone: the pod with the phone's flow relays it. */
  locate(request: SipMessage, flow: Flow, { id, shardHash }: ParsedToken): RequestLocation {
    const { phones, shards, tokens } = this.#parts;
    if (tokens.keyOf(id) === undefined) return FORGED_TOKEN;
    const shard = shards.find(shardHash);
    if (shard === undefined) return UNREGISTERED;
    const location = phones.find(request, id, shard);
    switch (location.kind) {
      case 'here':
        return this.#atPhone(request, flow, location.binding);
      case 'pod':
      case 'owner':
        return this.#elsewhere(request, flow, shard, location);
      case 'lost':
        return this.#afterLoss(request, shard, location.binding);
      case 'gone':
        return unreachable(request, location.binding);
      case 'unregistered':
        return (
          this.#pods.untilGiven(request, shard, bindingKey({ id }), SENDER_TIMEOUT_MS) ?? unreachable(request)
        );
    }
  }

  #elsewhere(
    request: SipMessage,
    flow: Flow,
    shard: string,
    location: PhoneLocation & { kind: 'owner' | 'pod' },
  ): RequestLocation {
    if (location.kind === 'pod') {
      const { binding } = location;
      return { kind: 'pod', pod: binding.pod, call: undefined, binding, otherwise: { kind: 'hold', shard } };
    }
    const owner = this.#pods.atOwner(request, flow, shard);
    return owner.kind === 'pod' ? { ...owner, binding: location.ended } : owner;
  }

  /**
   * A call whose first target is an account begins at the pod with the newest flow of that account, so that it does not depend on a second
   * pod while it rings. If that flow is lost, it waits like a call to a phone. Undefined for any other call.
   */
  callToAccount(request: SipMessage, flow: Flow, addressee: Permitted): RequestLocation | undefined {
    const { held, phones } = this.#parts;
    const account = firstAccountOf(addressee, request, this.#parts.accounts);
    const shard = account && this.#shardOf(request, account, NO_GROUP);
    if (!account || !shard) return undefined;
    const location = phones.find(request, phones.ofAccount(account)[0]?.id ?? '', shard);
    if (location.kind === 'owner' || location.kind === 'pod')
      return this.#elsewhere(request, flow, shard, location);
    const mayWait = held.waitedMs(request, this.#monotonicMs()) < PHONE_WAIT_MS;
    if (location.kind === 'lost' && mayWait && needsItsFlow(location.binding))
      return { kind: 'hold', shard, lost: location.binding };
    return this.#pods.newCallHere(flow, addressee);
  }

  /**
   * Locates a request to a phone whose flow is lost. It waits for the phone to register again, unless the registrar may
   * have another flow to try.
   */
  #afterLoss(request: SipMessage, shard: string, lost: Binding): RequestLocation {
    const probeMs = lost.flow.transport === 'UDP' ? PROBE_WAIT_MS : 0;
    const waitMs = isForFlow(request) ? probeMs : PHONE_WAIT_MS;
    const hasWaited = this.#parts.held.waitedMs(request, this.#monotonicMs()) >= waitMs;
    if (!hasWaited) return { kind: 'hold', shard, lost };
    // A phone beyond a failed WAN most likely still has its flow, so the request gets 503 instead of 480.
    return this.#parts.siteReach.isNear(lost.pod) || isForFlow(request)
      ? unreachable(request, lost)
      : UNKNOWN_FOR_NOW;
  }

  #atPhone(request: SipMessage, flow: Flow, binding: Binding): RequestLocation {
    const addressee = permitPhone(this.#parts.routes, binding, { request, flow });
    if ('status' in addressee) return { kind: 'routeAnswer', answer: addressee };
    if (request.method === 'INVITE' || beginsSubscription(request))
      return this.#pods.newCallHere(flow, addressee);
    return TO_PHONES.has(request.method) ? { kind: 'standalone', addressee } : NOT_ALLOWED;
  }
}

/** The account that a call goes to first, unless its route binds it to a group of shards. */
function firstAccountOf(addressee: Permitted, request: SipMessage, accounts: Accounts): string | undefined {
  const isPlaced = addressee.kind === 'route' && addressee.route.group === NO_GROUP;
  return isPlaced ? calledAccount(addressee.route, request, accounts) : undefined;
}

/** Whether a phone can only be reached along its flow. Any pod can send to a phone over UDP that is behind no NAT. */
function needsItsFlow({ flow, isBehindNat }: Binding): boolean {
  return flow.transport !== 'UDP' || isBehindNat;
}

/**
 * The response for a phone without a flow: 430 if the request is for one flow, since only then does a registrar try the
 * phone's other flows (RFC 5626 §5.3.1), and otherwise 480.
 */
function unreachable(request: SipMessage, failed?: Binding): RequestLocation {
  return isForFlow(request)
    ? { kind: 'respond', answer: { status: 430, rule: 'unregistered' }, failed }
    : UNREGISTERED;
}

/**
 * Whether the Contacts of a REGISTER are within the limits. `room` is the length of the longest Contact that is kept. A
 * `*` must stand alone (RFC 3261 §10.3, step 6).
 */
function areAcceptable(contacts: readonly RegisteredContact[], room: number): boolean {
  if (room < 0 || contacts.length > MAX_CONTACTS) return false;
  return contacts.every(
    ({ value }) => value.length <= room && (value !== ALL_PHONES || contacts.length === 1),
  );
}
