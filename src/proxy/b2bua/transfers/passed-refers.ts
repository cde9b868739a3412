import { otherLeg, type DialogRecord, type LegIndex } from '../../../dialog/record/record.ts';
import type { Transfer } from '../../../dialog/record/transfer-record.ts';
import { inviteFor, referredInvite, transferIn } from '../../../policy/replacement/referral.ts';
import { H, withUser, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Answer } from '../requests/responder.ts';
import {
  blockOfAddress,
  isClearAddress,
  namesOnlyCall,
  type Passing,
} from '../../routing/passed-addresses.ts';
import type { Recipient, Route, RouteTable } from '../../routing/routes/routes.ts';
import type { TargetChooser } from '../../routing/routes/target-chooser.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';

// A REFER that the pod passes on makes its recipient dial, so the blocks of its sender apply to it. With
// `transfers: Handle`, it also has to pass the routes as that call would.

/**
 * The status of each refusal. A route's own status may be 404 or 604, which would end the dialog of the REFER
 * (RFC 5057 §5.1).
 */
const FORBIDDEN = 403;

export interface PassedRefersParts {
  readonly chooser: TargetChooser;
  readonly knownTargets: KnownTargets;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
}

/** The refusal of a REFER that names a number which its sender may not dial; undefined for any other REFER. */
export function blockOfRefer(routes: RouteTable, passing: Passing): Answer | undefined {
  for (const address of passing.request.list(H.ReferTo)) {
    const block = blockOfAddress(routes, address, passing);
    if (block) return forbidden(block);
  }
  return undefined;
}

/** Calls `use` once, with the refusal of a REFER in a call, or with undefined if it may be passed on. The services of its route are asked. */
export function judgeRefer(
  parts: PassedRefersParts,
  { from, record, refer }: { from: LegIndex; record: DialogRecord; refer: SipMessage },
  use: (refusal: Answer | undefined) => void,
): void {
  const transfer = clearTransferIn(refer, from);
  const flow = flowTo(record.legs[from]);
  const invite =
    typeof transfer === 'number'
      ? transfer
      : (referredInvite(record, transfer, { offer: '', tag: parts.runtime.random.hex(16) }) ?? 400);
  const found = verdictOn(parts, invite, flow, record.legs[otherLeg(from)]);
  if (typeof invite === 'number' || !found || 'status' in found) {
    use(found && 'status' in found ? found : undefined);
    return;
  }
  let isChosen = false;
  parts.chooser.choose(found, invite, flow, (choice) => {
    if (isChosen) return;
    isChosen = true;
    use(choice.kind === 'refusal' ? forbidden(choice.answer) : undefined);
  });
}

/**
 * The refusal of a REFER outside dialogs; undefined if it may be passed on. Such a REFER cannot wait for a hook, so it
 * is refused if its route has one.
 */
export function refusalOfNewRefer(
  parts: PassedRefersParts,
  { flow, request }: ServerHandle,
  recipient: Recipient = { listener: '' },
): Answer | undefined {
  if (parts.knownTargets.senderOf(request, flow)?.transfers !== 'Handle')
    return blockOfRefer(parts.routes, { request, sender: flow, recipient });
  const transfer = clearTransferIn(request, 0);
  const invite = typeof transfer === 'number' ? transfer : (inviteFor(request, transfer.referTo) ?? 400);
  const found = verdictOn(parts, invite, flow, recipient);
  if (!found || 'status' in found) return found;
  return found.origin.config.hook && forbidden({ rule: 'service_failure', chosenBy: found.chosenBy });
}

/** The route of the call that a REFER asks for, or its refusal; undefined if it needs no route. `invite` is a status if there is no such call. */
function verdictOn(
  { routes }: PassedRefersParts,
  invite: SipMessage | number,
  flow: Flow,
  recipient: Recipient,
): Route | Answer | undefined {
  if (typeof invite === 'number') return { status: invite, rule: 'invalid_request', reason: 'Refer-To' };
  const found = routes.find(invite, flow);
  if (!found || 'status' in found) {
    const refusal = forbidden(found ?? { rule: 'no_route' });
    return namesOnlyCall(invite) && refusal.chosenBy === chooserWithoutUser(routes, invite, flow)
      ? undefined
      : refusal;
  }
  const block = routes.blockOfPassed(invite, flow, recipient);
  if (block) return forbidden(block);
  return namesOnlyCall(invite) ? undefined : found;
}

/**
 * The transfer in a REFER, or the status that refuses it. An ambiguous Refer-To gets 400, since its recipient must not
 * find another URI in it than the pod does.
 */
export function clearTransferIn(refer: SipMessage, from: LegIndex): Transfer | number {
  return isClearAddress(refer.get(H.ReferTo) ?? '') ? transferIn(refer, from) : 400;
}

/** The name of the route that would judge this INVITE whatever its user, if there is one. */
function chooserWithoutUser(routes: RouteTable, invite: SipMessage, flow: Flow): string | undefined {
  const anyone = inviteFor(invite, withUser(invite.requestUri, 'anyone'));
  return anyone && routes.find(anyone, flow)?.chosenBy;
}

function forbidden({ chosenBy, rule = 'route_reject' }: Partial<Answer>): Answer {
  return { status: FORBIDDEN, rule, ...(chosenBy !== undefined && { chosenBy }) };
}
