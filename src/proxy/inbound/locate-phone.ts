import { fnv1a } from '../../common/fnv.ts';
import { beginsSubscription } from '../../dialog/subscription.ts';
import type { ParsedToken } from '../../dialog/token.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { ShardTable } from '../cluster/placement.ts';
import { accountOf, isRemoval, phoneOf, registeredContact, type Binding } from '../phones/binding.ts';
import { PHONE_WAIT_MS } from '../phones/flow-probes.ts';
import type { Phones } from '../phones/phones.ts';
import type { Refreshes } from '../phones/refreshes.ts';
import type { RegistrationRoom } from '../phones/registration-room.ts';
import { type Registrations, bindingKey } from '../phones/registrations.ts';
import type { Addressee } from '../routes/destinations.ts';
import type { RouteTable } from '../routes/routes.ts';
import { SENDER_TIMEOUT_MS } from '../transactions/handles.ts';
import type { Flow } from '../transport/flow.ts';
import type { HeldRequests } from './held-requests.ts';
import type { PodLocator } from './locate-pod.ts';
import { beyond, NOT_ALLOWED, UNAVAILABLE, type RequestLocation } from './request-location.ts';

/** Dependencies of `PhoneLocator`. */
export interface PhoneLocatorParts {
  readonly held: HeldRequests;
  readonly mesh: MeshView;
  readonly phones: Phones;
  readonly refreshes: Refreshes;
  readonly registrationRoom: RegistrationRoom;
  readonly registrations: Registrations;
  readonly routes: RouteTable;
  readonly shards: ShardTable;
  readonly tokens: TokenKeys;
}

/** RFC 3261 §21.4.18. */
const UNREGISTERED: RequestLocation = { kind: 'respond', answer: { status: 480 } };
const BAD_CONTACT: RequestLocation = { kind: 'refuse', reason: 'invalid_request', answer: { status: 400 } };
/** What registrars send to phones outside dialogs, besides calls: the number of voice messages, for example. */
const TO_PHONES: ReadonlySet<string> = new Set(['INFO', 'MESSAGE', 'NOTIFY', 'OPTIONS', 'PUBLISH']);

/** Longest Contact, Call-ID and address of record of a phone, together. */
const MAX_NAMES = 1_000;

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
   * All phones of an address of record belong to one shard, so that its owner knows them again, wherever they register.
   */
  register(request: SipMessage, flow: Flow): RequestLocation {
    const { mesh, refreshes, registrations, shards } = this.#parts;
    const route = this.#parts.routes.find(request, flow);
    if (!route) return NOT_ALLOWED;
    const account = accountOf(request);
    const contact = registeredContact(request) ?? '';
    if (contact.length + request.callId.length + account.length > MAX_NAMES) return BAD_CONTACT;
    const group = shards.inGroup(route.group).sort();
    const shard = group[fnv1a(account.toLowerCase()) % group.length];
    if (shard === undefined) return UNAVAILABLE;
    if (!mesh.isReady(shard)) return this.#pods.atOwner(request, flow, shard);
    const known = registrations.find(shard, account, phoneOf(contact));
    const limit = known ? undefined : this.#limitFor(request, account, contact);
    if (limit) return beyond(limit);
    const isRefresh = known !== undefined && refreshes.covers(known, request, flow);
    const register = { shard, media: route.media, ...(isRefresh && { refreshes: known }) };
    return { kind: 'standalone', addressee: { kind: 'route', route }, register };
  }

  /** Queries and removals need no room, and a phone with a new Contact may take the place of its old one. */
  #limitFor(request: SipMessage, account: string, contact: string): string | undefined {
    const { registrationRoom, registrations } = this.#parts;
    if (contact === '' || isRemoval(contact, request)) return undefined;
    const isBack = registrations.ofAccount(account).some(({ callId }) => callId === request.callId);
    return isBack ? undefined : registrationRoom.limitFor(account);
  }

  /** A request of the registrar for a phone: the pod with the phone's flow relays it. */
  locate(request: SipMessage, flow: Flow, { id, shardHash }: ParsedToken): RequestLocation {
    const { held, phones, shards, tokens } = this.#parts;
    const shard = tokens.keyOf(id) === undefined ? undefined : shards.find(shardHash);
    if (shard === undefined) return UNREGISTERED;
    const location = phones.find(request, id, shard);
    switch (location.kind) {
      case 'here':
        return this.#atPhone(request, flow, location.binding);
      case 'pod':
        return {
          kind: 'pod',
          pod: location.binding.pod,
          call: undefined,
          binding: location.binding,
          otherwise: { kind: 'hold', shard },
        };
      case 'owner': {
        const owner = this.#pods.atOwner(request, flow, shard);
        return owner.kind === 'pod' ? { ...owner, binding: location.ended } : owner;
      }
      case 'lost': {
        const hasWaited = held.waitedMs(request, this.#monotonicMs()) > PHONE_WAIT_MS;
        return hasWaited ? UNREGISTERED : { kind: 'hold', shard, lost: location.binding };
      }
      case 'unregistered':
        return this.#pods.untilGiven(request, shard, bindingKey({ id }), SENDER_TIMEOUT_MS) ?? UNREGISTERED;
    }
  }

  #atPhone(request: SipMessage, flow: Flow, binding: Binding): RequestLocation {
    const addressee: Addressee = { kind: 'phone', binding };
    if (request.method === 'INVITE' || beginsSubscription(request))
      return this.#pods.newCallHere(flow, addressee);
    return TO_PHONES.has(request.method) ? { kind: 'standalone', addressee } : NOT_ALLOWED;
  }
}
