import { replacementAt } from '../../../dialog/record/either-leg.ts';
import { isInDialog } from '../../../dialog/messages/in-dialog-check.ts';
import type { DialogRecord, Leg, LegIndex } from '../../../dialog/record/record.ts';
import { referrerOf } from '../../../policy/replacement/transfer-steps.ts';
import { H, headerParam, parseDeltaSeconds, withoutParam, type HeaderLine } from '../../../sip/index.ts';
import { LONGEST_TRANSFER_MS } from '../../calls/operations/operation-rules.ts';
import type { ReceivedRequest } from '../requests/request-takers.ts';
import type { Responder } from '../requests/responder.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { RunningTransfer } from './running-transfer.ts';
import { type TransferReports } from './transfer-reports.ts';

const LONGEST_SECONDS = LONGEST_TRANSFER_MS / 1_000;

export interface ReferSubscriptionParts {
  readonly reports: TransferReports;
  readonly responder: Responder;
}

/** Answers a SUBSCRIBE about a REFER that a pod has accepted, and of which it is the notifier (RFC 3515 §2.4.4). False for other requests. */
export function answerSubscribe(
  parts: ReferSubscriptionParts,
  { call, from, server }: ReceivedRequest,
  running: RunningTransfer | undefined,
): boolean {
  const [{ record }, { request }] = [call, server];
  const event = request.get(H.Event) ?? '';
  if (request.method !== 'SUBSCRIBE' || withoutParam(event, 'id').trim() !== 'refer') return false;
  const referrer = running && referrerOf(record, running.transfer);
  const isReferrer = referrer !== undefined && isInDialog(request, referrer);
  if (!isReferrer && !hasHandledRefer(record, from)) return false;
  if (running && isReferrer && isOpen(running, headerParam(event, 'id')))
    renew(parts, server, running, referrer);
  else parts.responder.respond(server, 403);
  return true;
}

function hasHandledRefer(record: DialogRecord, from: LegIndex | undefined): boolean {
  if (from === undefined || record.refers.some((passed) => passed.from === from)) return false;
  return replacementAt(record, from)?.lastRefer !== undefined;
}

function renew(
  { reports, responder }: ReferSubscriptionParts,
  server: ServerHandle,
  running: RunningTransfer,
  referrer: Leg,
): void {
  const [{ call }, { request }] = [running, server];
  const seconds = Math.min(LONGEST_SECONDS, parseDeltaSeconds(request.get(H.Expires) ?? '') ?? Infinity);
  const headers: HeaderLine[] = [
    [H.Contact, reports.contactFor(call, running.transfer.leg, referrer)],
    [H.Expires, String(seconds)],
  ];
  responder.respond(server, 200, headers);
  reports.renew(running, seconds);
}

function isOpen({ transfer: { cseq, isUnreported, status } }: RunningTransfer, id = String(cseq)): boolean {
  return status === 0 && !isUnreported && id === String(cseq);
}
