import { hash } from 'node:crypto';
import { digestIdentity, H, MessageEdit, parseMessage, SipMessage, withoutParam } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Flow } from '../transport/flow.ts';
import { expiresIn, GRACE_MS, registeredContact, type Binding } from './binding.ts';
import type { Registrations } from './registrations.ts';

/** Dependencies of `Refreshes`. */
export interface RefreshParts {
  readonly mesh: MeshView;
  readonly registrations: Registrations;
}

/** Answers phones that refresh a registration which lasts longer at the registrar (`registrations.expires`). */
export class Refreshes {
  readonly #runtime: Runtime;
  readonly #parts: RefreshParts;

  constructor(runtime: Runtime, parts: RefreshParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /**
   * Whether a REGISTER changes nothing: it comes over the flow of the accepted one, with its credentials, and the registrar
   * keeps the phone until after the next refresh.
   */
  covers({ accepted, flow, pod }: Binding, request: SipMessage, by: Flow): boolean {
    if (accepted === undefined || request.cseq <= accepted.cseq) return false;
    const isSameFlow =
      pod === (by.via ?? this.#parts.mesh.pod) &&
      flow.listener === by.listener &&
      flow.transport === by.transport &&
      flow.address === by.address &&
      flow.port === by.port;
    const nextMs = this.#runtime.wallMs() + accepted.seconds * 1000 + GRACE_MS;
    return isSameFlow && nextMs <= accepted.registrarUntilMs && proofOf(request) === accepted.proof;
  }

  /** Notes that the phone is there, and returns the response to its REGISTER. */
  accept(binding: Binding, request: SipMessage): string {
    const { accepted } = binding;
    const known = parseMessage(accepted?.response ?? '');
    if (accepted === undefined || !(known instanceof SipMessage)) throw new Error('no response to repeat');
    const untilMs = this.#runtime.wallMs() + accepted.seconds * 1000 + GRACE_MS;
    this.#parts.registrations.save({ ...binding, untilMs, accepted: { ...accepted, cseq: request.cseq } });
    const edit = new MessageEdit(known);
    edit.setAll(H.Via, request.all(H.Via));
    edit.set(H.From, request.from);
    edit.set(H.CSeq, request.get(H.CSeq) ?? '');
    for (const header of [H.AuthenticationInfo, H.Date]) edit.remove(header);
    return edit.toString();
  }
}

/**
 * Hash of what the refreshes of a phone have in common: Call-ID, Contact, lifetime, user and nonce. The registrar has checked
 * the password for that nonce.
 */
export function proofOf(request: SipMessage): string {
  const contact = registeredContact(request) ?? '';
  const parts = [
    request.callId,
    request.count(H.Contact),
    withoutParam(contact, 'expires'),
    expiresIn(contact, request),
    ...request.all(H.Authorization).map(digestIdentity),
  ];
  return hash('sha256', JSON.stringify(parts));
}
