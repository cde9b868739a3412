import { isSecure, type Transport } from '../../common/transport.ts';
import { H, isSips, MessageEdit, parseMessage, SipMessage, type NameAddr } from '../../sip/index.ts';
import { endpointParameters } from './endpoint-parameters.ts';
import {
  otherLeg,
  type AddedCredentials,
  type DialogRecord,
  type Leg,
  type LegIndex,
} from '../record/record.ts';

/** The pod's addresses on one listener, as an endpoint sees them. */
export interface LegHop {
  transport: Transport;
  /** host:port in Via. */
  sentBy: string;
  /** host:port in Contact: the listener's `contact`, or the same as in Via. */
  contact: string;
  /** The endpoints there are outside the trust domain (RFC 3325 §2.3). */
  isUntrusted?: boolean | undefined;
}

/** A {@link LegHop} for one request. */
export interface Hop extends LegHop {
  /** Branch in Via, including the magic cookie. */
  branch: string;
  /** Credentials that the pod adds to a relayed request. */
  credentials?: AddedCredentials | undefined;
  /** The pod may have to send the request again with credentials. */
  mayRepeat?: boolean | undefined;
}

/** The hop of a request with this branch. All members are set, so that V8 gives every hop the same layout. */
export function withBranch({ contact, isUntrusted, sentBy, transport }: LegHop, branch: string): Hop {
  return { transport, sentBy, contact, isUntrusted, branch, credentials: undefined, mayRepeat: undefined };
}

/** The only Via of a request that the pod sends; it requests rport (RFC 3581) and, over TLS, that the connection is reused (RFC 5923 §5). */
export function viaOf(hop: Hop): string {
  const alias = hop.transport === 'TLS' ? ';alias' : '';
  return `SIP/2.0/${hop.transport} ${hop.sentBy};branch=${hop.branch};rport${alias}`;
}

const TRANSPORT_PARAMETERS: Readonly<Record<Transport, string>> = {
  UDP: '',
  TCP: ';transport=tcp',
  TLS: ';transport=tls',
  // RFC 7118 §5.2: WS and WSS have the same parameter.
  WS: ';transport=ws',
  WSS: ';transport=ws',
};

/** How a SIP URI names a transport: a parameter with its semicolon, '' for UDP. */
export function transportParameter(transport: Transport): string {
  return TRANSPORT_PARAMETERS[transport];
}

/** A request of the pod with this transport in its Via (RFC 3261 §18.1.1). */
export function viaOver(request: string, transport: Transport): string {
  // Via is the first header of what the pod writes, and almost always right.
  if (request.startsWith(`Via: SIP/2.0/${transport} `, request.indexOf('\r\n') + 2)) return request;
  const message = parseMessage(request);
  if (!(message instanceof SipMessage)) return request;
  const vias = message.vias.map((via) => via.replace(/^SIP\/2\.0\/\w+/, `SIP/2.0/${transport}`));
  return new MessageEdit(message).setAll(H.Via, vias).toString();
}

/** The `contactUser` of a leg whose endpoint must not see who the other one is. */
export const WITHHELD_USER = 'withheld';

/** The Contact of an endpoint: in a message, or as its leg has it. */
export interface FarContact {
  readonly contact?: NameAddr | undefined;
  readonly contactParams: string;
}

/**
 * The pod's Contact towards the endpoint of leg `shownTo`: the user of the far endpoint at this pod's address or the
 * leg's stable one, with the token of the dialog and the parameters of the far endpoint's Contact.
 */
export function contactOf(record: DialogRecord, shownTo: LegIndex, hop: LegHop, far: FarContact): string {
  const { contactUser, stableContact } = record.legs[shownTo];
  const user = contactUser === '' || contactUser === WITHHELD_USER ? '' : `${contactUser}@`;
  const token = tokenFor(record.id, shownTo, record.legs[otherLeg(shownTo)].secret);
  // RFC 5630 §5.1.1: an endpoint with a SIPS Contact expects a SIPS Contact in return, which implies TLS.
  const isSecured = isSecure(hop.transport) && isSips(record.legs[shownTo].remoteTarget);
  const scheme = isSecured ? 'sips' : 'sip';
  const transport = isSecured && hop.transport === 'TLS' ? '' : transportParameter(hop.transport);
  const parameters = endpointParameters(far.contact?.uri ?? record.legs[otherLeg(shownTo)].remoteTarget);
  return `<${scheme}:${user}${stableContact || hop.contact}${transport}${parameters};rh=${token}>${far.contactParams}`;
}

/**
 * Whether the endpoint of a leg has a Contact that leads to the owner of the call, whichever pod that is. A gateway's
 * Contact does not.
 */
export function hasStableContact({ gateway, listenerContact, stableContact }: Leg): boolean {
  return stableContact !== '' || (listenerContact !== '' && gateway === '');
}

/**
 * Swaps the token in a request that was written for the callee of the temporary record `draft`. The new token is the
 * one that this endpoint needs once it has become leg `leg` of the call `id`.
 */
export function withTokenOf(request: string, draft: DialogRecord, id: string, leg: LegIndex): string {
  const [{ secret }] = draft.legs;
  return request.replace(tokenFor(draft.id, 1, secret), tokenFor(id, leg, secret));
}

function tokenFor(id: string, shownTo: LegIndex, secret: string): string {
  return id + (shownTo === 0 ? 'b' : 'a') + secret;
}
