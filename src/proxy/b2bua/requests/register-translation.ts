// Rewrites a REGISTER that the pod passes to an external registrar, and its response. The registrar gets a Path or
// Contact with a token that leads back through the pods, and the pod stores a binding with the phone's flow.

import { formatHostPort } from '../../../common/host-port.ts';
import { transportParameter, type Hop } from '../../../dialog/addresses/hop.ts';
import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import {
  flat,
  H,
  headerParam,
  isSameUri,
  parseDeltaSeconds,
  uriOf,
  withParam,
  withUri,
  type MessageEdit,
  type SipMessage,
} from '../../../sip/index.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { localFlow } from '../../cluster/pod-messenger.ts';
import { applyAccepted, type AcceptedContactsParts } from '../../routing/location/accepted-contacts.ts';
import { isBehindNat } from '../../routing/location/behind-nat.ts';
import {
  accountOf,
  GRACE_MS,
  loginOf,
  type AcceptedRegister,
  type NewBinding,
} from '../../routing/location/binding.ts';
import { isFirstHop, namesFlow, setFlowTimer } from '../../routing/location/outbound.ts';
import { proofOf } from '../../routing/location/refreshes.ts';
import {
  ALL_PHONES,
  isSameBinding,
  registeredContacts,
  type RegisteredContact,
} from '../../routing/location/registered-contact.ts';
import { grantOf, shownContacts, type Grant } from '../../routing/location/shown-contacts.ts';
import { tokenContact } from '../../routing/location/token-contact.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { Translation } from './standalone-request.ts';

/** Longest response that is kept to answer refreshes. */
const MAX_RESPONSE = 2_000;

/**
 * A Contact of the REGISTER, with the token of its binding. The token is '' if the Contact removes a binding that has
 * none.
 */
type NamedContact = RegisteredContact & { readonly id: string };

export interface RegisterStart {
  readonly media: string;
  readonly newId: () => string;
  readonly shard: string;
}

export interface RegisterTranslationParts extends AcceptedContactsParts {
  readonly config: ProxyConfig;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly tokens: TokenKeys;
}

/**
 * Puts the way back to a phone into its REGISTER, and stores it when the registrar accepts. Nothing else makes a binding or gives
 * it another address, so nobody gets the calls of a phone without its credentials.
 */
export class RegisterTranslation implements Translation {
  isRefused = false;
  readonly #runtime: Runtime;
  readonly #parts: RegisterTranslationParts;
  readonly #server: ServerHandle;
  readonly #shard: string;
  readonly #media: string;
  readonly #account: string;
  /** The Contacts of the REGISTER; none if it only queries the bindings. */
  readonly #contacts: NamedContact[] = [];
  /** The token in the Path, which stands for all Contacts of the request. */
  readonly #pathId: string;

  /** `newId` makes the token of a phone that has none. */
  constructor(
    runtime: Runtime,
    parts: RegisterTranslationParts,
    server: ServerHandle,
    { media, newId, shard }: RegisterStart,
  ) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#server = server;
    this.#shard = shard;
    this.#media = media;
    this.#account = accountOf(server.request);
    for (const contact of registeredContacts(server.request))
      this.#contacts.push({ ...contact, id: this.#idOf(contact, newId) });
    const first = this.#contacts.find(({ seconds }) => seconds > 0) ?? this.#contacts[0];
    this.#pathId = first === undefined || first.value === ALL_PHONES ? '' : first.id || newId();
  }

  request(edit: MessageEdit, hop: Hop): void {
    if (this.#isBorrowed()) edit.remove(H.Authorization);
    if (this.#pathId === '') return;
    const contacts = this.#prolong(edit);
    if (this.#parts.config.registrations.header === 'Contact') {
      edit.setAll(H.Contact, this.#withTokens(contacts, hop));
      return;
    }
    const values = contacts.map(({ value }) => value);
    if (values.some((value, at) => value !== this.#contacts[at]?.value)) edit.setAll(H.Contact, values);
    this.#addPath(edit, hop);
  }

  response(edit: MessageEdit, response: SipMessage): void {
    edit.remove(H.Path);
    if (response.status >= 300) return;
    const { config, registrations } = this.#parts;
    const { expiresMs } = config.registrations;
    const longest = expiresMs === undefined ? undefined : Math.round(expiresMs / 1000);
    const grants = this.#contacts.map((each) => ({
      ...grantOf(each, each.id, response, longest),
      id: each.id,
    }));
    const listed = response.list(H.Contact);
    const shown = shownContacts(response, grants, registrations.ofAccount(this.#account), longest);
    if (shown.some((value, at) => value !== listed[at])) edit.setAll(H.Contact, shown);
    const shortened = grants
      .filter(({ granted, seconds }) => seconds < granted)
      .map(({ seconds }) => seconds);
    if (shortened.length > 0 && response.has(H.Expires)) edit.set(H.Expires, String(Math.min(...shortened)));
    if (isFirstHop(this.#server.request)) setFlowTimer(edit, response, this.#server.flow);
    const bindings = (isWanted: (grant: Grant) => boolean): NewBinding[] =>
      grants.filter(isWanted).map((each) => this.#newBinding(each, each.id, edit));
    this.isRefused = !applyAccepted(this.#parts, {
      account: this.#account,
      added: bindings(({ seconds }) => seconds > 0),
      removed: bindings(({ seconds }) => seconds === 0),
      listed,
    });
  }

  /** The token for a Contact. A phone keeps its token for as long as the pods have the key that made it. */
  #idOf(contact: RegisteredContact, newId: () => string): string {
    const { registrations, tokens } = this.#parts;
    const earlier = this.#contacts.find((each) => each.id !== '' && isSameBinding(each, contact));
    const id = (earlier ?? registrations.find(this.#shard, this.#account, contact))?.id;
    if (contact.seconds === 0) return id ?? tokenOfUri(contact.contact)?.id ?? '';
    return id !== undefined && tokens.keyOf(id) !== undefined ? id : flat(newId());
  }

  /** Asks the registrar for longer registrations than the phone does, if the pod answers its refreshes. Returns the Contacts for that. */
  #prolong(edit: MessageEdit): readonly NamedContact[] {
    const { expiresMs, registrarExpiresMs } = this.#parts.config.registrations;
    if (expiresMs === undefined || this.#contacts.every(({ seconds }) => seconds === 0))
      return this.#contacts;
    const prolonged = (seconds: number): string =>
      String(Math.max(seconds, Math.round(registrarExpiresMs / 1000)));
    const inHeader = parseDeltaSeconds(this.#server.request.get(H.Expires) ?? '');
    // `Expires: 0` is left as it is, since it removes each Contact that has no lifetime of its own.
    if (inHeader !== 0) edit.set(H.Expires, prolonged(inHeader ?? 0));
    return this.#contacts.map((contact) => {
      const { seconds, value } = contact;
      const hasOwn = seconds > 0 && headerParam(value, 'expires') !== undefined;
      return hasOwn ? { ...contact, value: withParam(value, 'expires', prolonged(seconds)) } : contact;
    });
  }

  /**
   * The Contact values with the pod's address and a token in place of the phone's. If an instance replaces its Contact,
   * the removal is left out, since it would now have the same URI as the new Contact.
   */
  #withTokens(contacts: readonly NamedContact[], hop: Hop): string[] {
    const translated = contacts.map(({ contact, id, seconds, value }) => {
      const isOwn = id !== '' && tokenOfUri(contact)?.id !== id;
      const uri = tokenContact(contact, this.#hostOf(hop), transportParameter(hop.transport), id);
      return { seconds, value: isOwn ? withUri(value, uri) : value };
    });
    const added = translated.filter(({ seconds }) => seconds > 0).map(({ value }) => uriOf(value));
    return translated
      .filter(({ seconds, value }) => seconds > 0 || !added.some((uri) => isSameUri(uri, uriOf(value))))
      .map(({ value }) => value);
  }

  #addPath(edit: MessageEdit, hop: Hop): void {
    const { request } = this.#server;
    // RFC 5626 §5.1: `ob` says that this is the phone's first hop, which keeps its flow.
    const ob = isFirstHop(request) && this.#contacts.some(namesFlow) ? ';ob' : '';
    const path = `<sip:${this.#pathId}c@${this.#hostOf(hop)}${transportParameter(hop.transport)};lr${ob}>`;
    edit.setAll(H.Path, [path, ...request.list(H.Path)]);
    // `path` is added to Supported, since registrars refuse a Path without that tag (RFC 3327 §5.1).
    const supported = request.list(H.Supported);
    if (!supported.some((tag) => tag.toLowerCase() === 'path'))
      edit.setAll(H.Supported, [...supported, 'path']);
  }

  /**
   * Whether a phone at another address has shown this nonce before. Credentials cover neither Contact nor source, so
   * whoever has seen them could take over the phone's calls. Such credentials are removed, so the registrar sends a new
   * challenge.
   */
  #isBorrowed(): boolean {
    const { flow, request } = this.#server;
    const login = loginOf(request);
    const others = login === 0 ? [] : this.#parts.registrations.ofAor(this.#account.toLowerCase());
    return others.some((known) => known.login === login && known.flow.address !== flow.address);
  }

  #hostOf(hop: Hop): string {
    const { address } = this.#parts.config.registrations;
    return address ? formatHostPort(address.address, address.port) : hop.contact;
  }

  /** The binding for a Contact that the registrar has granted. `shown` is the response for the phone. */
  #newBinding(grant: Grant, id: string, shown: MessageEdit): NewBinding {
    const { config, listeners, mesh } = this.#parts;
    const { flow, request } = this.#server;
    const { contact, phone } = grant.contact;
    return {
      id,
      pathId: config.registrations.header === 'Path' ? this.#otherToken(grant.contact, id) : '',
      shard: this.#shard,
      aor: this.#account.toLowerCase(),
      account: this.#account,
      phone,
      callId: flat(request.callId),
      login: loginOf(request),
      contact,
      flow: localFlow(flow),
      isBehindNat: isBehindNat(request, contact, flow, listeners.reachOf(flow.listener)),
      media: this.#media,
      pod: flow.via ?? mesh.pod,
      untilMs: this.#runtime.wallMs() + grant.seconds * 1000 + GRACE_MS,
      accepted: this.#accepted(grant, shown),
    };
  }

  /**
   * A second token that leads to the binding; '' for none. If two first REGISTERs of a phone were open at once, the
   * registrar may have kept the Path of either.
   */
  #otherToken(contact: RegisteredContact, id: string): string {
    const known = this.#parts.registrations.find(this.#shard, this.#account, contact);
    return [this.#pathId, known?.id].find((each) => each !== id) ?? '';
  }

  /**
   * What the pod keeps to answer refreshes itself. Undefined if the registrar has to answer each refresh: for several
   * Contacts, for a further phone in a full pod, or after a long response.
   */
  #accepted({ contact, granted, seconds }: Grant, shown: MessageEdit): AcceptedRegister | undefined {
    const { registrationRoom, registrations } = this.#parts;
    if (seconds === granted || this.#contacts.length > 1) return undefined;
    const known = registrations.find(this.#shard, this.#account, contact);
    if (known?.accepted === undefined && !registrationRoom.hasMemory()) return undefined;
    const response = shown.toString();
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
}
