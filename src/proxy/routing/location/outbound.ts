import { H, headerParam, parseDeltaSeconds, uriOf, uriParam } from '../../../sip/index.ts';
import type { MessageEdit, SipMessage } from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';
import { instanceOf, type RegisteredContact } from './registered-contact.ts';

/** How often a phone is asked to send keep-alives, in seconds (RFC 5626 §4.4.1, §4.4.2). */
const FLOW_TIMER_SECONDS = { datagrams: 25, connection: 120 };

/** Whether the phone itself has sent this request to the pod (RFC 5626 §5.1). */
export function isFirstHop(request: SipMessage): boolean {
  return request.vias.length === 1;
}

/** Whether a Contact registers a flow. A reg-id without an instance means nothing (RFC 5626 §6). */
export function namesFlow(contact: RegisteredContact): boolean {
  return instanceOf(contact) !== undefined && headerParam(contact.value, 'reg-id') !== undefined;
}

/**
 * Whether a phone wants its flow kept, but the proxy that it has sent the REGISTER to does not do that (RFC 5626 §6). The registrar
 * cannot tell, because it sees only the Via of the pod.
 */
export function lacksOutboundHop(register: SipMessage, contacts: readonly RegisteredContact[]): boolean {
  if (isFirstHop(register) || !hasOutbound(register.list(H.Supported))) return false;
  return contacts.some((each) => each.seconds > 0 && namesFlow(each)) && !hasOb(register.list(H.Path).at(-1));
}

/** Whether a request of the registrar is for one flow of a phone: it has the `ob` of the pod's Path in its Route. */
export function isForFlow(request: SipMessage): boolean {
  return hasOb(request.list(H.Route)[0]);
}

/**
 * Tells a phone whose flow the registrar has accepted how often to send keep-alives. A shorter Flow-Timer stays (RFC
 * 5626 §5.4).
 */
export function setFlowTimer(edit: MessageEdit, success: SipMessage, { transport }: Flow): void {
  if (!hasOutbound(success.list(H.Require))) return;
  const own = transport === 'UDP' ? FLOW_TIMER_SECONDS.datagrams : FLOW_TIMER_SECONDS.connection;
  const given = parseDeltaSeconds(success.named('Flow-Timer') ?? '') ?? 0;
  if (given === 0 || given > own) edit.setNamed('Flow-Timer', String(own));
}

export function hasOutbound(optionTags: readonly string[]): boolean {
  return optionTags.some((tag) => tag.toLowerCase() === 'outbound');
}

function hasOb(address = ''): boolean {
  return uriParam(uriOf(address), 'ob') !== undefined;
}
