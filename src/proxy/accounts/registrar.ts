import { flat } from '../../common/flat.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { parseUri, H, type SipMessage, type HeaderLine } from '../../sip/index.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { localFlow } from '../cluster/peers.ts';
import { applyAccepted, type AcceptedContactsParts } from '../phones/accepted-contacts.ts';
import { isBehindNat } from '../phones/behind-nat.ts';
import { ownNewestFirst, type Binding, type NewBinding } from '../phones/binding.ts';
import { namesFlow, hasOutbound } from '../phones/outbound.ts';
import {
  expiresIn,
  instanceParameters,
  isSameBinding,
  ALL_PHONES,
  registeredContacts,
  type RegisteredContact,
} from '../phones/registered-contact.ts';
import { RETRY_AFTER, type Answer } from '../proxying/responder.ts';
import type { Flow } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';

/** The limits of a binding's lifetime, in seconds. `registrations.expires` takes the place of the upper one. */
const MIN_SECONDS = 10;
const MAX_SECONDS = 3_600;

/** A further binding of an account takes the place of the oldest one. */
const MAX_BINDINGS = 10;

const NO_ROOM: Answer = { status: 503, headers: [RETRY_AFTER], rule: 'registration_limit' };

export interface RegistrarParts extends AcceptedContactsParts {
  readonly config: ProxyConfig;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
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
    const named = before.filter((known) =>
      contacts.some((each) => each.value === ALL_PHONES || isSameBinding(each, known)),
    );
    const lastCSeq = Math.max(
      -1,
      ...named.map(({ callId, own }) => (own && callId === request.callId ? own.cseq : -1)),
    );
    const refusal = refusalOf(request, contacts, lastCSeq);
    if (refusal) return refusal;
    // After a failover, a retransmission may come without its transaction.
    if (request.cseq > lastCSeq && !this.#apply(register, contacts, before)) return NO_ROOM;
    return { status: 200, headers: [...this.#listed(account), ...outboundHeaders(register, contacts)] };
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

  #newBinding({ account, flow, request, shard }: OwnRegister, named: RegisteredContact): NewBinding {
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
      own: { cseq: request.cseq, seconds },
    };
  }

  #listed(account: string): HeaderLine[] {
    const nowMs = this.#parts.runtime.wallMs();
    return this.#bindingsOf(account).map((binding) => {
      const seconds = Math.max(1, Math.round((binding.untilMs - nowMs) / SECOND_MS));
      return [H.Contact, `<${binding.contact}>${instanceParameters(binding)};expires=${seconds}`];
    });
  }
}

function refusalOf(
  request: SipMessage,
  contacts: readonly RegisteredContact[],
  lastCSeq: number,
): Answer | undefined {
  const isAll = contacts[0]?.value === ALL_PHONES;
  const isUsable = isAll
    ? expiresIn('', request) === 0
    : contacts.every(({ contact }) => /^sips?$/.test(parseUri(contact)?.scheme ?? ''));
  if (!isUsable || contacts.length > MAX_BINDINGS)
    return { status: 400, rule: 'invalid_request', reason: 'Contact' };
  if (contacts.some(({ seconds }) => seconds > 0 && seconds < MIN_SECONDS))
    return { status: 423, headers: [[H.MinExpires, String(MIN_SECONDS)]] };
  return request.cseq < lastCSeq ? { status: 500, phrase: 'CSeq Too Low' } : undefined;
}

/** RFC 5626 §6: the pod keeps the flow of a phone that asks for that. */
function outboundHeaders({ request }: OwnRegister, contacts: readonly RegisteredContact[]): HeaderLine[] {
  const isAsked = hasOutbound(request.list(H.Supported)) && contacts.some(namesFlow);
  return isAsked ? [[H.Require, 'outbound']] : [];
}
