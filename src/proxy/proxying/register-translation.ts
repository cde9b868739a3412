import { formatHostPort } from '../../common/host-port.ts';
import { transportParameter, type Hop } from '../../dialog/hop.ts';
import type { ProxyConfig } from '../../schema/proxy-config.ts';
import {
  flat,
  H,
  headerParam,
  isSameUri,
  parseUri,
  uriOf,
  withParam,
  withUri,
  type MessageEdit,
  type SipMessage,
} from '../../sip/index.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { localFlow } from '../cluster/peers.ts';
import type { Reconnections } from '../cluster/reconnections.ts';
import {
  accountOf,
  ALL_PHONES,
  expiresIn,
  GRACE_MS,
  isSamePhone,
  loginOf,
  phoneOf,
  registeredContact,
  type AcceptedRegister,
  type Binding,
  type NewBinding,
} from '../phones/binding.ts';
import { reconnectionsOf } from '../phones/changed-flows.ts';
import { listedForPhone } from '../phones/listed-contact.ts';
import { proofOf } from '../phones/refreshes.ts';
import { displaced, type RegistrationRoom } from '../phones/registration-room.ts';
import type { Registrations } from '../phones/registrations.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { Translation } from './standalone-request.ts';

/** How long a registration lasts if neither side says so, in seconds (RFC 3261 §10.2.1.1). */
const DEFAULT_EXPIRES_SECONDS = 3600;
/** Longest response that is kept to answer refreshes. */
const MAX_RESPONSE = 2_000;
/** Stands for a Contact that a response lacks, for which its Expires header counts. */
const NOT_LISTED = '';

/** Dependencies of `RegisterTranslation`. */
export interface RegisterParts {
  readonly config: Pick<ProxyConfig, 'registrations'>;
  readonly limitReports: LimitReports;
  readonly mesh: MeshView;
  readonly reconnections: Reconnections;
  readonly registrationRoom: RegistrationRoom;
  readonly registrations: Registrations;
}

/**
 * Puts the way back to a phone into its REGISTER, and stores it when the registrar accepts. Nothing else makes or moves a
 * binding, so nobody gets the calls of a phone without its credentials.
 */
export class RegisterTranslation implements Translation {
  isRefused = false;
  readonly #runtime: Runtime;
  readonly #parts: RegisterParts;
  readonly #server: ServerHandle;
  readonly #shard: string;
  readonly #media: string;
  readonly #account: string;
  /** The Contact of the phone; undefined in a query. */
  readonly #contact: string | undefined;
  readonly #id: string;

  /** `newId` makes the token of a phone that has none. */
  constructor(
    runtime: Runtime,
    parts: RegisterParts,
    server: ServerHandle,
    { media, newId, shard }: { media: string; newId: () => string; shard: string },
  ) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#server = server;
    this.#shard = shard;
    this.#media = media;
    this.#account = accountOf(server.request);
    this.#contact = registeredContact(server.request);
    this.#id = flat(this.#known()?.id ?? newId());
  }

  request(edit: MessageEdit, hop: Hop): void {
    const { request } = this.#server;
    if (this.#isBorrowed()) edit.remove(H.Authorization);
    if (this.#contact === undefined || this.#contact === ALL_PHONES) return;
    const { header } = this.#parts.config.registrations;
    const contact = this.#prolong(edit, this.#contact);
    if (header === 'Contact') {
      const user = parseUri(uriOf(contact))?.user ?? '';
      // RFC 3261 §19.1.4: without `user=ip`, this would equal the Contact of a pod that registers the same account itself.
      const uri = `sip:${user && `${user}@`}${this.#hostOf(hop)};user=ip;rh=${this.#id}c`;
      edit.setAll(H.Contact, [withUri(contact, uri)]);
      return;
    }
    if (contact !== this.#contact) edit.setAll(H.Contact, [contact, ...request.list(H.Contact).slice(1)]);
    // RFC 5626 §5.1: `ob` says that this is the phone's first hop, which keeps its flow.
    const isFirstHop = headerParam(contact, 'reg-id') !== undefined && request.vias.length === 1;
    const path = `<sip:${this.#id}c@${this.#hostOf(hop)};lr${isFirstHop ? ';ob' : ''}>`;
    edit.setAll(H.Path, [path, ...request.list(H.Path)]);
    // RFC 3327 §5.1: registrars refuse a Path without it.
    const supported = request.list(H.Supported);
    if (!supported.some((tag) => tag.toLowerCase() === 'path'))
      edit.setAll(H.Supported, [...supported, 'path']);
  }

  response(edit: MessageEdit, response: SipMessage): void {
    edit.remove(H.Path);
    if (response.status >= 300 || this.#contact === undefined) return;
    const contacts = response.list(H.Contact);
    const own = listedForPhone(contacts, this.#contact, this.#id);
    const granted = this.#grantedSeconds(response, own === undefined ? [NOT_LISTED, ...contacts] : [own]);
    // The binding must last as long as the phone is told, and the phone may take any Contact for its own.
    const canTell = own !== undefined || (contacts.length === 0 && response.has(H.Expires));
    const seconds = canTell ? this.#shortened(granted) : granted;
    if (own !== undefined) {
      const shown = this.#shownContact(own, seconds < granted ? seconds : undefined);
      if (shown !== own) edit.setAll(H.Contact, contacts.with(contacts.indexOf(own), shown));
    }
    if (seconds < granted && response.get(H.Expires) !== undefined) edit.set(H.Expires, String(seconds));
    this.#apply(seconds, granted, edit, contacts);
  }

  /** Asks the registrar for a longer registration than the phone does, if the pod answers its refreshes. */
  #prolong(edit: MessageEdit, contact: string): string {
    const { expiresMs, registrarExpiresMs } = this.#parts.config.registrations;
    const asked = this.#askedSeconds();
    if (expiresMs === undefined || asked === 0) return contact;
    const seconds = String(Math.max(asked, Math.round(registrarExpiresMs / 1000)));
    edit.set(H.Expires, seconds);
    return headerParam(contact, 'expires') === undefined ? contact : withParam(contact, 'expires', seconds);
  }

  /**
   * Whether a phone at another address has shown this nonce before. Credentials cover neither Contact nor source, so whoever has seen
   * them could take over the phone's calls. Without them, the registrar sends a new challenge.
   */
  #isBorrowed(): boolean {
    const { flow, request } = this.#server;
    const login = loginOf(request);
    const others = login === 0 ? [] : this.#parts.registrations.ofAor(this.#account.toLowerCase());
    return others.some((known) => known.login === login && known.flow.address !== flow.address);
  }

  #hostOf(hop: Hop): string {
    const { address } = this.#parts.config.registrations;
    const host = address ? formatHostPort(address.address, address.port) : hop.contact;
    return `${host}${transportParameter(hop.transport)}`;
  }

  /** The phone's Contact in the response, as the phone has to see it. */
  #shownContact(listed: string, seconds: number | undefined): string {
    const uri = uriOf(this.#contact ?? '');
    const contact = isSameUri(uriOf(listed), uri) ? listed : withUri(listed, uri);
    return seconds === undefined ? contact : withParam(contact, 'expires', String(seconds));
  }

  #known(): Binding | undefined {
    return this.#contact === undefined
      ? undefined
      : this.#parts.registrations.find(this.#shard, this.#account, phoneOf(this.#contact));
  }

  /** The registrar has accepted, for `granted` seconds, of which the phone sees `seconds`. */
  #apply(seconds: number, granted: number, edit: MessageEdit, listed: readonly string[]): void {
    const { reconnections, registrationRoom, registrations } = this.#parts;
    const contact = this.#contact;
    if (contact === undefined) return;
    const before = registrations.ofAccount(this.#account);
    const known = this.#known();
    // In a full pod, the registrar answers each refresh of a further phone.
    const isKept = seconds < granted && (known?.accepted !== undefined || registrationRoom.hasMemory());
    const accepted = isKept ? this.#accepted(seconds, granted, edit.toString()) : undefined;
    const binding = { ...this.#newBinding(contact, seconds), accepted };
    if (contact === ALL_PHONES) for (const each of before) registrations.end(each);
    else if (seconds > 0) this.#save(binding, known, before, listed);
    else if (known) registrations.end(known);
    if (this.isRefused) return;
    // Many phones unregister first when they have connected again.
    for (const reconnection of reconnectionsOf(binding, before)) reconnections.announce(reconnection);
  }

  /** Stores a binding in the place of those that it replaces, if there is room. */
  #save(
    binding: NewBinding,
    known: Binding | undefined,
    before: readonly Binding[],
    listed: readonly string[],
  ): void {
    const { limitReports, registrationRoom, registrations } = this.#parts;
    const ended = known ? [known] : displaced(before, listed, (each) => isSamePhone(each, binding));
    const limit = registrationRoom.limitForAccepted(binding, ended);
    if (limit) {
      limitReports.add(limit, binding.flow.address);
      this.isRefused = true;
      return;
    }
    // The phone has another token if two of its first requests were open at once.
    for (const each of ended) if (each.id !== binding.id) registrations.end(each);
    registrations.save(binding);
  }

  #askedSeconds(): number {
    return expiresIn(this.#contact ?? '', this.#server.request) ?? DEFAULT_EXPIRES_SECONDS;
  }

  /** RFC 3261 §10.2.4: what the registrar grants counts. Of several Contacts that may be the phone's, the longest does. */
  #grantedSeconds(response: SipMessage, contacts: readonly string[]): number {
    const asked = this.#askedSeconds();
    if (asked === 0) return 0;
    return contacts.reduce((most, each) => Math.max(most, expiresIn(each, response) ?? asked), 0);
  }

  #shortened(granted: number): number {
    const { expiresMs } = this.#parts.config.registrations;
    if (expiresMs === undefined) return granted;
    return Math.min(granted, this.#askedSeconds(), Math.round(expiresMs / 1000));
  }

  /** Undefined if it is too long to keep: then the registrar answers each refresh. */
  #accepted(seconds: number, granted: number, response: string): AcceptedRegister | undefined {
    if (response.length > MAX_RESPONSE) return undefined;
    const { request } = this.#server;
    const registrarUntilMs = this.#runtime.wallMs() + granted * 1000;
    return {
      proof: proofOf(request),
      cseq: request.cseq,
      response: flat(response),
      seconds,
      registrarUntilMs,
    };
  }

  #newBinding(contact: string, seconds: number): Omit<NewBinding, 'accepted'> {
    const { flow } = this.#server;
    return {
      id: this.#id,
      shard: this.#shard,
      aor: this.#account.toLowerCase(),
      account: this.#account,
      phone: phoneOf(contact),
      callId: flat(this.#server.request.callId),
      login: loginOf(this.#server.request),
      contact: flat(uriOf(contact)),
      flow: localFlow(flow),
      media: this.#media,
      pod: flow.via ?? this.#parts.mesh.pod,
      untilMs: this.#runtime.wallMs() + seconds * 1000 + GRACE_MS,
    };
  }
}
