import { findReplaced } from '../../../dialog/messages/replaces.ts';
import { decodeRecord, encodeRecord } from '../../../dialog/record/snapshot.ts';
import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import { H, parseMessage, SipMessage } from '../../../sip/index.ts';
import type { Admission, Admitted, Counted } from '../admission/admission.ts';
import type { CallRoom } from '../admission/call-room.ts';
import { permitEndpoint, permitPhone, type Permitted } from '../admission/permits.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';
import { decodeBinding, encodeBinding, flowOf } from '../../routing/location/binding.ts';
import type { PasswordStamps } from '../../routing/location/password-stamps.ts';
import { phoneToken, type Phones } from '../../routing/location/phones.ts';
import type { Answer } from '../requests/responder.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';

/** How many times the other pods are asked for a call or a phone, whose shard may be changing its owner. */
const MAX_QUESTIONS = 4;
const QUESTION_PAUSE_MS = 700;

const NO_ROUTE: Answer = { status: 404, rule: 'no_route' };

/** An admitted call to a new party, which counts towards its limits until `left` is called. */
export interface PartyRoute {
  readonly admitted: Admitted;
  readonly left: () => void;
}

/** The INVITE of a transfer, the flow of its referrer, and who is told where it goes or why it does not. */
export interface PartyQuestion {
  readonly invite: SipMessage;
  readonly flow: Flow;
  readonly use: (outcome: PartyRoute | Answer) => void;
}

export interface PartyRoutesParts {
  readonly admission: Admission;
  readonly calls: Calls;
  readonly limitReports: LimitReports;
  readonly mesh: MeshView;
  readonly passwordStamps: PasswordStamps;
  readonly messenger: PodMessenger;
  readonly phones: Phones;
  readonly room: CallRoom;
  readonly routes: RouteTable;
  readonly shards: ShardTable;
  readonly wheel: TimingWheel;
}

/** Finds a new party, and has the call to it admitted like any INVITE of the referrer. */
export function findParty(parts: PartyRoutesParts, question: PartyQuestion, asked = 1): void {
  const { invite, use } = question;
  const isPhone = phoneToken(invite) !== undefined;
  const found = (bytes?: Uint8Array): void => {
    const named = bytes && permitIn(parts, question, bytes);
    if (named) admit(parts, question, named);
    else if (!tokenOfUri(invite.requestUri)) route(parts, question);
    else if (asked === MAX_QUESTIONS)
      use(isPhone ? { status: 480, rule: 'unregistered' } : { status: 481, rule: 'unknown_call' });
    else
      parts.wheel.set(QUESTION_PAUSE_MS, () => {
        findParty(parts, question, asked + 1);
      });
  };
  const here = partyHere(parts, invite);
  if (here) found(here);
  else if (isPhone || invite.has(H.Replaces)) parts.messenger.findParty(invite.text, found);
  else route(parts, question);
}

/** Answers another pod's search for a new party, with the binding or call record if this pod has it. */
export function answerForParty(
  parts: PartyRoutesParts,
  from: string,
  { invite, offerId }: PodMessage & { kind: 'party' },
): void {
  const request = parseMessage(invite);
  const record = request instanceof SipMessage && partyHere(parts, request);
  parts.messenger.send(from, record ? { kind: 'accept', offerId, record } : { kind: 'decline', offerId });
}

function partyHere({ calls, phones, shards }: PartyRoutesParts, invite: SipMessage): Uint8Array | undefined {
  const phone = phoneToken(invite);
  if (phone) {
    const location = phones.find(invite, phone.id, shards.find(phone.shardHash) ?? '');
    return location.kind === 'here' || location.kind === 'pod' ? encodeBinding(location.binding) : undefined;
  }
  const record = calls.findReplaced(invite.get(H.Replaces) ?? '')?.record;
  return record && calls.get(record.id)?.phase.name !== 'relayed' ? encodeRecord(record) : undefined;
}

function permitIn(
  { mesh, routes }: PartyRoutesParts,
  { flow, invite }: PartyQuestion,
  bytes: Uint8Array,
): Permitted | Answer | undefined {
  const sending = { request: invite, flow, isTransfer: true };
  if (phoneToken(invite)) {
    const binding = decodeBinding(bytes);
    if (!binding) return undefined;
    return permitPhone(
      routes,
      binding.pod === mesh.pod ? binding : { ...binding, flow: flowOf(binding) },
      sending,
    );
  }
  const record = decodeRecord(bytes);
  const replaced = record && findReplaced(invite.get(H.Replaces) ?? '', record);
  if (!record || !replaced) return undefined;
  routes.completeRewrites(record);
  return permitEndpoint(routes, { record, leg: replaced.leg }, sending);
}

function route(parts: PartyRoutesParts, question: PartyQuestion): void {
  const found = parts.routes.find(question.invite, question.flow) ?? NO_ROUTE;
  admit(parts, question, 'status' in found ? found : { kind: 'route', route: found });
}

function admit(parts: PartyRoutesParts, question: PartyQuestion, addressee: Permitted | Answer): void {
  const counted = 'status' in addressee ? addressee : count(parts, question, addressee);
  if ('status' in counted) {
    question.use(counted);
    return;
  }
  parts.admission.ask(counted, (verdict) => {
    const admitted = verdict();
    if ('status' in admitted) counted.left();
    question.use('status' in admitted ? admitted : { admitted, left: counted.left });
  });
}

function count(
  { admission, limitReports, passwordStamps, room }: PartyRoutesParts,
  { flow, invite }: PartyQuestion,
  addressee: Permitted,
): Counted | Answer {
  // The referrer logged in when its call began, so its password may have changed since.
  if (!passwordStamps.isCurrent(flow)) return { status: 403, rule: 'wrong_password' };
  const counted = room.hasMemory() ? admission.count({ addressee, request: invite, flow }) : 'dialog_limit';
  if (typeof counted === 'object') return counted;
  if (counted === 'dialog_limit') limitReports.add(counted, flow.address);
  return { status: 503, rule: counted, chosenBy: addressee.route?.chosenBy ?? '' };
}
