import { isSecure } from '../../../common/transport.ts';
import { contactUser } from '../../../dialog/addresses/contact-uri.ts';
import { endpointParameters } from '../../../dialog/addresses/endpoint-parameters.ts';
import { namesOtherAgents } from '../../../dialog/messages/forward-response.ts';
import { transportParameter, type LegHop } from '../../../dialog/addresses/hop.ts';
import { H, isSips, type MessageEdit, type SipMessage } from '../../../sip/index.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';
import type { Translation } from './standalone-request.ts';

/** Methods that get a Contact even if their sender has written none: RFC 6665 requires it, and trunks refuse an OPTIONS without. */
const ALWAYS_WITH_CONTACT: ReadonlySet<string> = new Set(['NOTIFY', 'OPTIONS']);

/** Puts the pod into the Contact of a request outside dialogs and of its response, so that neither side sees the address of the other. */
export class ContactTranslation implements Translation {
  readonly #request: SipMessage;
  readonly #senderHop: LegHop | undefined;

  /** `senderHop`: this pod's address as the sender sees it; undefined if only another pod has that listener. */
  constructor(request: SipMessage, senderHop: LegHop | undefined) {
    this.#request = request;
    this.#senderHop = senderHop;
  }

  request(edit: MessageEdit, hop: LegHop, { stableContact = '' }: Destination): void {
    const request = this.#request;
    if (request.has(H.Contact) || ALWAYS_WITH_CONTACT.has(request.method))
      edit.set(H.Contact, this.#contactFor(request, { ...hop, contact: stableContact || hop.contact }));
  }

  response(edit: MessageEdit, response: SipMessage): void {
    if (!response.has(H.Contact) || namesOtherAgents(response)) return;
    if (this.#senderHop) edit.set(H.Contact, this.#contactFor(response, this.#senderHop));
    else edit.remove(H.Contact);
  }

  /** The user and the parameters of the message's Contact, at this pod. No dialog exists that a token could name. */
  #contactFor(message: SipMessage, { contact, transport }: LegHop): string {
    const user = contactUser(message) ?? '';
    // RFC 3261 §8.1.1.8: a request for a SIPS URI has one in Contact, too.
    const isSecured = isSecure(transport) && isSips(this.#request.requestUri);
    const parameter = isSecured && transport === 'TLS' ? '' : transportParameter(transport);
    const uri = `${isSecured ? 'sips' : 'sip'}:${user && `${user}@`}${contact}${parameter}`;
    return `<${uri}${endpointParameters(message.contact?.uri ?? '')}>${message.contactParams}`;
  }
}
