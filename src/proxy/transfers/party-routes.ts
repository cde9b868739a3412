import { findReplaced } from '../../dialog/replaces.ts';
import { decodeRecord, encodeRecord } from '../../dialog/snapshot.ts';
import { tokenOfUri } from '../../dialog/token.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import { H, parseMessage, SipMessage } from '../../sip/index.ts';
import type { CallLimits } from '../admission/call-limits.ts';
import type { CallRoom } from '../admission/call-room.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { Calls } from '../calls/call-table.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { ShardTable } from '../cluster/placement.ts';
import type { PodMessage } from '../cluster/pod-message.ts';
import { decodeBinding, encodeBinding } from '../phones/binding.ts';
import { phoneToken, type Phones } from '../phones/phones.ts';
import type { Answer } from '../proxying/responder.ts';
import type { TargetChoices } from '../proxying/target-choices.ts';
import type { Addressee } from '../routes/destinations.ts';
import type { Route, RouteTable } from '../routes/routes.ts';
import type { TargetChooser } from '../routes/target-chooser.ts';
import type { Flow } from '../transport/flow.ts';

/** The other pods are asked so often for a call or a phone, whose shard may be changing its owner. */
const MAX_QUESTIONS = 4;
const QUESTION_PAUSE_MS = 700;

/** The way to a new party, within the limits until `left` is called. */
export interface PartyRoute {
  readonly addressee: Addressee;
  readonly left?: () => void;
}

/** The INVITE of a transfer, the flow of its referrer, and who is told where it goes or why it does not. */
export interface PartyQuestion {
  readonly invite: SipMessage;
  readonly flow: Flow;
  readonly use: (outcome: PartyRoute | Answer) => void;
}

export interface PartyRoutesParts {
  readonly callLimits: CallLimits;
  readonly calls: Calls;
  readonly choices: TargetChoices;
  readonly chooser: TargetChooser;
  readonly limitReports: LimitReports;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly phones: Phones;
  readonly room: CallRoom;
  readonly routes: RouteTable;
  readonly shards: ShardTable;
  readonly wheel: TimingWheel;
}

/** Finds a new party. Only the endpoint of a replaced call and a registered phone are reached without a route, as by any INVITE. */
export function findParty(parts: PartyRoutesParts, question: PartyQuestion, asked = 1): void {
  const { invite, use } = question;
  const isPhone = phoneToken(invite) !== undefined;
  const found = (bytes?: Uint8Array): void => {
    const addressee = bytes && addresseeIn(parts, invite, bytes);
    if (addressee) use({ addressee });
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
  else if (isPhone || invite.has(H.Replaces)) parts.peers.findParty(invite.text, found);
  else route(parts, question);
}

/** Answers the same question of another pod. */
export function answerForParty(
  parts: PartyRoutesParts,
  from: string,
  { invite, offerId }: PodMessage & { kind: 'party' },
): void {
  const request = parseMessage(invite);
  const record = request instanceof SipMessage && partyHere(parts, request);
  parts.peers.send(from, record ? { kind: 'accept', offerId, record } : { kind: 'decline', offerId });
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

function addresseeIn(
  { mesh, routes }: PartyRoutesParts,
  invite: SipMessage,
  bytes: Uint8Array,
): Addressee | undefined {
  if (phoneToken(invite)) {
    const binding = decodeBinding(bytes);
    if (!binding || binding.pod === mesh.pod) return binding && { kind: 'phone', binding };
    return { kind: 'phone', binding: { ...binding, flow: { ...binding.flow, via: binding.pod } } };
  }
  const record = decodeRecord(bytes);
  const replaced = record && findReplaced(invite.get(H.Replaces) ?? '', record);
  if (!record || !replaced) return undefined;
  routes.completeRewrites(record);
  return { kind: 'endpoint', record, leg: replaced.leg };
}

function route(parts: PartyRoutesParts, question: PartyQuestion): void {
  const found = parts.routes.find(question.invite, question.flow);
  if (!found || 'status' in found) question.use(found ?? { status: 404, rule: 'no_route' });
  else enter(parts, question, found);
}

function enter(parts: PartyRoutesParts, question: PartyQuestion, own: Route): void {
  const { callLimits, choices, chooser, limitReports, room } = parts;
  const { flow, invite, use } = question;
  const left = room.hasMemory() ? callLimits.enter('INVITE', flow, own.meters) : 'dialog_limit';
  if (left === 'target_call_limit' && own.next) {
    enter(parts, question, own.next);
  } else if (typeof left === 'string') {
    limitReports.add(left, flow.address);
    use({ status: 503, rule: left, chosenBy: own.chosenBy });
  } else {
    let isChosen = false;
    chooser.choose(own, invite, flow, (choice) => {
      if (isChosen) return;
      isChosen = true;
      const chosen = choice.kind === 'refusal' ? choice.answer : choices.withRoom(invite, own, choice.route);
      if ('status' in chosen) left();
      use('status' in chosen ? chosen : { addressee: { kind: 'route', route: chosen }, left });
    });
  }
}
