import { flat } from '../../../common/flat.ts';
import { SECOND_MS } from '../../../common/time-units.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { parseUri, H, uriOf, type SipMessage, type HeaderLine } from '../../../sip/index.ts';
import { numberKey } from '../../base/accounts/account-numbers.ts';
import { accountKeyIn } from '../../base/accounts/accounts.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { localFlow } from '../../cluster/pod-messenger.ts';
import { applyAccepted, type AcceptedContactsParts } from '../../routing/location/accepted-contacts.ts';
import { isBehindNat } from '../../routing/location/behind-nat.ts';
import { ownNewestFirst, type Binding, type NewBinding } from '../../routing/location/binding.ts';
import { namesFlow, hasOutbound } from '../../routing/location/outbound.ts';
import type { PasswordStamps } from '../../routing/location/password-stamps.ts';
import {
  expiresIn,
  instanceParameters,
  isSameBinding,
  ALL_PHONES,
  registeredContacts,
  type RegisteredContact,
} from '../../routing/location/registered-contact.ts';
import { RETRY_AFTER, type Answer } from '../requests/responder.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';

/** The limits of a binding's lifetime, in seconds. `registrations.expires` takes the place of the upper one. */
const MIN_SECONDS = 10;
const MAX_SECONDS = 3_600;

/** The limit on the bindings of an account. A further binding takes the place of the oldest one. */
const MAX_BINDINGS = 10;

/** The option tags that Require may name (RFC 3261 §10.3, step 2). */
const EXTENSIONS: readonly string[] = ['outbound', 'path'];
const MAX_PATH_BYTES = 1_024;

const NO_ROOM: Answer = { status: 503, headers: [RETRY_AFTER], rule: 'registration_limit' };

export interface RegistrarParts extends AcceptedContactsParts {
  readonly config: ProxyConfig;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly passwordStamps: PasswordStamps;
  readonly runtime: Runtime;
  readonly tokens: TokenKeys;
}

/** A REGISTER of an account, at the owner of its shard. */
export interface OwnRegister {
  readonly account: string;
  readonly flow: Flow;
  readonly request: SipMessage;
  readonly shard: string;
}

/** Keeps the bindings of accounts (RFC 3261 §10.3). */
export class Registrar {
  readonly #parts: RegistrarParts;

  constructor(parts: RegistrarParts) {
    this.#parts = parts;
  }

  /** Changes the bindings, and returns the response. */
  register(register: OwnRegister): Answer {
    const { account, request } = register;
    const contacts = registeredContacts(request);
    const before = this.#bindingsOf(account);
    const number = numberOf(register);
    const named = before.filter((known) =>
      contacts.some((each) =>
        each.value === ALL_PHONES ? known.own?.number === number : isSameBinding(each, known),
      ),
    );
    const lastCSeq = Math.max(
      -1,
      ...named.map(({ callId, own }) => (own && callId === request.callId ? own.cseq : -1)),
    );
    const refusal = unsupportedIn(request) ?? refusalOf(request, contacts, lastCSeq);
    if (refusal) return refusal;
    // `*` removes the bindings of one number, and leaves those of the account's other numbers.
    const changes = contacts[0]?.value === ALL_PHONES ? named.map(removalOf) : contacts;
    // A REGISTER with a known CSeq changes nothing and gets 200, since after a failover a retransmission may come
    // without its transaction.
    if (request.cseq > lastCSeq && !this.#apply(register, changes, before)) return NO_ROOM;
    const path = request.list(H.Path).map((value): HeaderLine => [H.Path, value]);
    return {
      status: 200,
      headers: [...this.#listed(register), ...path, ...outboundHeaders(register, contacts)],
    };
  }

  #bindingsOf(account: string): Binding[] {
    const { registrations, runtime } = this.#parts;
    return ownNewestFirst(registrations.ofAor(account.toLowerCase()), runtime.wallMs());
  }

  #apply(register: OwnRegister, contacts: readonly RegisteredContact[], before: readonly Binding[]): boolean {
    const { account } = register;
    const all = contacts.map((each) => this.#newBinding(register, each));
    const removed = all.filter(({ own }) => own?.seconds === 0);
    const added = all.filter((each) => !removed.includes(each));
    const listed = before
      .filter((known) => !removed.some((each) => isSameBinding(each, known)))
      .map(({ contact }) => `<${contact}>`);
    const hasRoom = applyAccepted(this.#parts, { account, added, removed, listed });
    for (const oldest of this.#bindingsOf(account).slice(MAX_BINDINGS)) this.#parts.registrations.end(oldest);
    return hasRoom;
  }

  #newBinding(register: OwnRegister, named: RegisteredContact): NewBinding {
    const { account, flow, request, shard } = register;
    const { config, listeners, mesh, registrations, runtime, tokens } = this.#parts;
    const { contact, phone } = named;
    const longest = Math.round((config.registrations.expiresMs ?? MAX_SECONDS * SECOND_MS) / SECOND_MS);
    const seconds = Math.min(named.seconds, longest);
    const known = registrations.find(shard, account, named);
    return {
      id: known?.id ?? flat(tokens.mint(shard, (digits) => runtime.random.hex(digits))),
      pathId: '',
      shard,
      aor: account.toLowerCase(),
      account,
      phone,
      callId: flat(request.callId),
      login: 0,
      contact,
      flow: localFlow(flow),
      isBehindNat: isBehindNat(request, contact, flow, listeners.reachOf(flow.listener)),
      media: '',
      pod: flow.via ?? mesh.pod,
      untilMs: runtime.wallMs() + seconds * SECOND_MS,
      accepted: undefined,
      own: {
        cseq: request.cseq,
        seconds,
        number: numberOf(register),
        path: request.has(H.Path) ? request.list(H.Path).map(flat) : undefined,
      },
    };
  }

  /**
   * The Contact headers of the 200, which list the current bindings. The sender's own bindings are listed even if this
   * pod does not have its new password yet.
   */
  #listed(register: OwnRegister): HeaderLine[] {
    const { passwordStamps, runtime } = this.#parts;
    const nowMs = runtime.wallMs();
    const number = numberOf(register);
    const isListed = ({ flow, own }: Binding): boolean =>
      own?.number === number &&
      (flow.passwordStamp === register.flow.passwordStamp || passwordStamps.isCurrent(flow));
    return this.#bindingsOf(register.account)
      .filter(isListed)
      .map((binding) => {
        const seconds = Math.max(1, Math.round((binding.untilMs - nowMs) / SECOND_MS));
        return [H.Contact, `<${binding.contact}>${instanceParameters(binding)};expires=${seconds}`];
      });
  }
}

function numberOf({ account, request }: OwnRegister): string | undefined {
  const user = accountKeyIn(uriOf(request.to));
  return user === account.toLowerCase() ? undefined : flat(numberKey(user));
}

function removalOf({ contact, phone }: Binding): RegisteredContact {
  return { contact, phone, seconds: 0, value: contact };
}

function unsupportedIn(request: SipMessage): Answer | undefined {
  const tags = request.list(H.Require).filter((tag) => !EXTENSIONS.includes(tag.toLowerCase()));
  if (tags.length > 0)
    return {
      status: 420,
      headers: [[H.Unsupported, tags.join(', ')]],
      rule: 'invalid_request',
      reason: 'Require',
    };
  const path = request.list(H.Path);
  const isUsable = path.join().length <= MAX_PATH_BYTES && path.map(uriOf).every(isSipUri);
  return isUsable ? undefined : { status: 400, rule: 'invalid_request', reason: 'Path' };
}

function isSipUri(uri: string): boolean {
  return /^sips?$/.test(parseUri(uri)?.scheme ?? '');
}

function refusalOf(
  request: SipMessage,
  contacts: readonly RegisteredContact[],
  lastCSeq: number,
): Answer | undefined {
  const isAll = contacts[0]?.value === ALL_PHONES;
  const isUsable = isAll ? expiresIn('', request) === 0 : contacts.every(({ contact }) => isSipUri(contact));
  if (!isUsable || contacts.length > MAX_BINDINGS)
    return { status: 400, rule: 'invalid_request', reason: 'Contact' };
  if (contacts.some(({ seconds }) => seconds > 0 && seconds < MIN_SECONDS))
    return { status: 423, headers: [[H.MinExpires, String(MIN_SECONDS)]] };
  return request.cseq < lastCSeq ? { status: 500, phrase: 'CSeq Too Low' } : undefined;
}

/**
 * The `Require: outbound` by which the pod confirms that it keeps the flow, if the phone asks for that (RFC 5626 §6).
 */
function outboundHeaders({ request }: OwnRegister, contacts: readonly RegisteredContact[]): HeaderLine[] {
  const isAsked = hasOutbound(request.list(H.Supported)) && contacts.some(namesFlow);
  return isAsked ? [[H.Require, 'outbound']] : [];
}
