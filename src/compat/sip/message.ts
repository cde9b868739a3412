import { firstOfList } from '../../sip/header-list.ts';
import * as current from '../../sip/index.ts';
import { nameAddrOf, type NameAddr } from './name-addr.ts';
import { parseUri, type SipUri } from './uri.ts';
import { parseVia, type Via } from './via.ts';

/** A SIP message as received. Header values are extracted and parsed on first use. */
export class SipMessage extends current.SipMessage {
  #via: Via | undefined;
  #contact: NameAddr | undefined;
  #target: SipUri | undefined;

  override get via(): Via | undefined {
    return (this.#via ??= parseVia(firstOfList(this.get(current.H.Via) ?? '')));
  }

  override get contact(): NameAddr | undefined {
    const uri = super.contact?.uri;
    if (uri === undefined) return undefined;
    return (this.#contact ??= nameAddrOf(firstOfList(this.get(current.H.Contact) ?? ''), uri));
  }

  override get target(): SipUri | undefined {
    return (this.#target ??= parseUri(this.requestUri));
  }
}

/**
 * Parses a latin1 text, one character a byte, as a SIP message; never throws. Given a `source`, it also notes the source
 * address of a request in its top Via (RFC 3261 §18.2.1, RFC 3581 §4).
 */
export function parseMessage(
  text: string,
  source?: current.MessageSource,
): SipMessage | current.ParseFailure {
  const message = current.parseMessage(text, source);
  return message instanceof current.SipMessage ? extended(message) : message;
}

/** The message with another session description. */
export function withDescription(message: current.SipMessage, sdp: string): SipMessage {
  return extended(current.withDescription(message, sdp));
}

/** Removes header fields by their names. */
export class HeaderFilter extends current.HeaderFilter {
  override apply(message: current.SipMessage): SipMessage {
    return extended(super.apply(message));
  }
}

/** An effect that the caller of a transaction performs, in the order given. */
export type Effect =
  Exclude<current.Effect, { type: 'deliver' }> | { readonly type: 'deliver'; readonly message: SipMessage };

/** Applies one input to a transaction, in place, and returns the effects that the caller has to perform in order. */
export function step(tx: current.Transaction, input: current.Input, nowMs: number): readonly Effect[] {
  return current
    .step(tx, input, nowMs)
    .map((effect) => (effect.type === 'deliver' ? { ...effect, message: extended(effect.message) } : effect));
}

function extended(message: current.SipMessage): SipMessage {
  return message instanceof SipMessage
    ? message
    : new SipMessage(message.text, message.startLine, message.headers);
}
