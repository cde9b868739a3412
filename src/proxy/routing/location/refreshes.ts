import { hash } from 'node:crypto';
import { H, MessageEdit, parseMessage, SipMessage, withoutParam } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Flow } from '../../transport/flow.ts';
import { GRACE_MS, hasFlow, loginOf, type Binding } from './binding.ts';
import { registeredContacts } from './registered-contact.ts';
import type { Registrations } from './registrations.ts';

export interface RefreshesParts {
  readonly mesh: MeshView;
  readonly registrations: Registrations;
  readonly runtime: Runtime;
}

/** Answers phones that refresh a registration which lasts longer at the registrar (`registrations.expires`). */
export class Refreshes {
  readonly #parts: RefreshesParts;

  constructor(parts: RefreshesParts) {
    this.#parts = parts;
  }

  /**
   * Whether a REGISTER changes nothing: it repeats the accepted one over the same flow, and the registrar keeps the
   * phone until after the next refresh. It gains nothing that the registrar has not granted to that flow, so it needs
   * no credentials. New credentials are for the registrar to judge.
   */
  covers(binding: Binding, request: SipMessage, by: Flow): boolean {
    const { accepted, flow, login } = binding;
    if (accepted === undefined || request.cseq <= accepted.cseq) return false;
    if (request.has(H.Authorization) && loginOf(request) !== login) return false;
    const isSameFlow =
      flow.listener === by.listener && hasFlow(binding, { via: this.#parts.mesh.pod, ...by });
    const nextMs = this.#parts.runtime.wallMs() + accepted.seconds * 1000 + GRACE_MS;
    return isSameFlow && nextMs <= accepted.registrarUntilMs && proofOf(request) === accepted.proof;
  }

  /** Lets the next refresh through to the registrar, which forgets a flow when it is told of its failure (RFC 5626 §7). */
  flowFailed(binding: Binding | undefined): void {
    if (binding?.accepted) this.#parts.registrations.save({ ...binding, accepted: undefined });
  }

  /** Notes that the phone is there, and returns the response to its REGISTER. */
  accept(binding: Binding, request: SipMessage): string {
    const { accepted } = binding;
    const known = parseMessage(accepted?.response ?? '');
    if (accepted === undefined || !(known instanceof SipMessage)) throw new Error('no response to repeat');
    const untilMs = this.#parts.runtime.wallMs() + accepted.seconds * 1000 + GRACE_MS;
    this.#parts.registrations.save({ ...binding, untilMs, accepted: { ...accepted, cseq: request.cseq } });
    const edit = new MessageEdit(known);
    edit.setAll(H.Via, request.all(H.Via));
    edit.set(H.From, request.from);
    edit.set(H.CSeq, request.get(H.CSeq) ?? '');
    for (const header of [H.AuthenticationInfo, H.Date]) edit.remove(header);
    return edit.toString();
  }
}

/** Hash of what the refreshes of a phone have in common: Call-ID, Contact and lifetime. */
export function proofOf(request: SipMessage): string {
  const contacts = registeredContacts(request).map(({ seconds, value }) => [
    withoutParam(value, 'expires'),
    seconds,
  ]);
  return hash('sha256', JSON.stringify([request.callId, contacts]));
}
