// The last change to a message in a call with an agent. The agent sees no hold, PRACK, session timer or precondition, and the other
// endpoint sees the pod's support for them.

import {
  H,
  MessageEdit,
  parseMessage,
  sdpOf,
  SipMessage,
  withDescription,
  type HeaderId,
} from '../../sip/index.ts';
import { type DialogRecord, type Leg, type LegIndex, otherLeg } from '../record/record.ts';
import { mayNegotiate } from '../sdp/description-role.ts';
import { hasAgent } from './agent-legs.ts';
import { directionIn, withDirection, withStreamsOf } from './streams.ts';

/** The methods that the pod answers in an agent's place. */
export const ANSWERED_METHODS: readonly string[] = ['OPTIONS', 'PRACK', 'UPDATE', 'INFO'];

/** The option tags that the pod deals with in an agent's place. */
const OWN_TAGS = ['100rel', 'timer', 'precondition'];

/** What the other endpoint may send: what an agent has listed, what any agent takes, and what the pod answers. */
export function allowOf(listed: string): string {
  const ofAgent = listed.split(',').map((method) => method.trim());
  return [...new Set([...ofAgent, 'INVITE', 'ACK', 'CANCEL', 'BYE', ...ANSWERED_METHODS])]
    .filter(Boolean)
    .join(', ');
}

/** A finished message for the endpoint of leg `to`, adapted if the call has an agent. */
export function adaptMessage(record: DialogRecord, to: LegIndex, text: string): string {
  if (!hasAgent(record)) return text;
  const message = parseMessage(text);
  if (!(message instanceof SipMessage) || !mayNegotiate(message) || message.method === 'ACK') return text;
  return record.legs[to].firstOnly
    ? forAgent(record.legs[to], message)
    : forOtherEndpoint(record, record.legs[otherLeg(to)], message);
}

/** Whether a header of a message lists an option tag. */
export function lists(message: SipMessage, header: HeaderId, tag: string): boolean {
  return message.list(header).some((each) => each.toLowerCase() === tag);
}

function forAgent(leg: Leg, given: SipMessage): string {
  const sdp = sdpOf(given);
  const message = sdp === '' ? given : withDescription(given, shownTo(leg, sdp, given));
  const edit = new MessageEdit(message).remove(H.RSeq).remove(H.SessionExpires).remove(H.MinSE);
  for (const header of [H.Require, H.Supported]) setList(edit, header, without(message, header, ...OWN_TAGS));
  // The answer may have come in a reliable provisional response only.
  if (message.body === '' && message.method === 'INVITE' && message.status >= 200)
    edit.body('application/sdp', shownTo(leg, leg.sdpSent, message));
  return edit.toString();
}

/** A description without the other endpoint's hold, whose end the agent would never learn. */
function shownTo({ sdpOriginal }: Leg, sdp: string, { isRequest }: SipMessage): string {
  const { receives, sends } = directionIn(sdpOriginal);
  const mirrored = withDirection(sdp, { sends: receives, receives: sends });
  if (isRequest || sdpOriginal === '' || sdp === '') return mirrored;
  return withStreamsOf(mirrored, sdpOriginal);
}

function forOtherEndpoint({ state }: DialogRecord, agent: Leg, message: SipMessage): string {
  const edit = new MessageEdit(message);
  // The pod sends PRACKs only for the first INVITE, and only if they need no answer.
  const isFirst = state === 'early' && message.toTag === '' && sdpOf(message) !== '';
  const supported = without(message, H.Supported, ...OWN_TAGS);
  if (isFirst || !message.isRequest) supported.push('100rel');
  if (!message.isRequest && sdpOf(message).includes('\na=des:qos')) supported.push('precondition');
  setList(edit, H.Supported, [...supported, 'timer']);
  if (message.isRequest) setList(edit, H.Require, without(message, H.Require, '100rel', 'precondition'));
  setList(edit, H.Allow, [allowOf(message.has(H.Allow) ? message.all(H.Allow).join() : agent.allow)]);
  return edit.toString();
}

function without(message: SipMessage, header: HeaderId, ...tags: string[]): string[] {
  return message.list(header).filter((tag) => !tags.includes(tag.toLowerCase()));
}

function setList(edit: MessageEdit, header: HeaderId, values: readonly string[]): void {
  edit.setAll(header, values.length === 0 ? [] : [values.join(', ')]);
}
