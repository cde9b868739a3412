import { flat, H, type SipMessage } from '../../sip/index.ts';
import { contactUri, contactUser } from '../addresses/contact-uri.ts';
import type { Editable } from './editable.ts';
import type { DialogRecord, EditableRecord, LegIndex, OpenRequest } from './record.ts';

/** One early dialog of a ringing call. A forking callee creates several, each with its own To tag. */
export interface EarlyDialog {
  remoteTag: string;
  /** The To tag that the caller sees. */
  shownTag: string;
  remoteTarget: string;
  /** The last CSeq number of the callee in this dialog. */
  remoteCSeq: number;
  routeSet: string[];
  contactUser: string;
  /** Session descriptions sent to, and received from, the caller and the callee. */
  sdpSent: [string, string];
  sdpReceived: [string, string];
  /** What the endpoints themselves sent if a media relay is between them. */
  sdpOriginal: [string, string];
  /** How far the offer and answer of the INVITE are in this dialog. */
  exchange: Pick<OpenRequest, 'offer' | 'settled'>;
  /** The pod has cancelled its INVITE, and has gone on to another callee. */
  isOver: boolean;
}

/** The early dialogs of one call. Its record describes one of them at a time. They are not replicated. */
export type EarlyDialogs = EarlyDialog[];

/** A bound on memory, far above the number of phones that ring for a real call. */
export const MAX_EARLY_DIALOGS = 50;

/**
 * Switches the record to the early dialog of a callee's response, which is created if it is new. Does nothing when the call
 * is no longer ringing, or for a provisional response without a To tag. False if there are too many early dialogs for another one.
 */
export function noteEarlyDialog(
  dialogs: EarlyDialogs,
  record: EditableRecord,
  response: SipMessage,
): boolean {
  const { toTag } = response;
  if (record.state !== 'early' || (toTag === '' && !isSuccess(response))) return true;
  const known = dialogs.find((dialog) => dialog.remoteTag === toTag);
  if (!known && dialogs.length >= MAX_EARLY_DIALOGS && !isSuccess(response)) return false;
  saveDescriptions(dialogs, record);
  const dialog = known ?? newEarlyDialog(dialogs, record, flat(toTag));
  // A dialog that was over is opened again, since the next callee may have chosen the same tag.
  dialog.isOver = false;
  dialog.remoteTarget = contactUri(response, dialog.remoteTarget);
  // RFC 3261 §12.1.2: for a UAC, the route set is Record-Route reversed.
  if (known === undefined || isSuccess(response)) dialog.routeSet = reversedRoutes(response);
  if (known === undefined) dialog.contactUser = contactUser(response) ?? '';
  switchTo(record, dialog);
  return true;
}

/** Switches the record to the early dialog that the endpoint of leg `from` names by `tag`; false when there is none. */
export function enterEarlyDialog(
  dialogs: EarlyDialogs,
  record: EditableRecord,
  from: LegIndex,
  tag: string,
): boolean {
  const dialog = dialogs.find((known) => (from === 0 ? known.shownTag : known.remoteTag) === tag);
  if (dialog === undefined || dialog.isOver) return false;
  saveDescriptions(dialogs, record);
  switchTo(record, dialog);
  return true;
}

/** Ends all early dialogs, so that the next response of the callee begins a new one, whatever its tag. */
export function leaveEarlyDialogs(dialogs: EarlyDialogs, record: EditableRecord): void {
  // No tag has a space.
  for (const dialog of dialogs) Object.assign(dialog, { remoteTag: `${dialog.remoteTag} `, isOver: true });
  record.legs[1].remoteTag = '';
}

/** Kind of a 2xx to the initial INVITE: the first one, a retransmission, or one from another branch of a fork. */
export type CalleeAnswer = 'answer' | 'repeat' | 'fork';

/** Switches the record to the dialog of the first 2xx (RFC 3261 §13.2.2.4). The pod ends a `fork` itself: {@link forkOf}. */
export function confirmCallee(
  dialogs: EarlyDialogs,
  record: EditableRecord,
  response: SipMessage,
): CalleeAnswer {
  if (record.state !== 'early') {
    return response.toTag === record.legs[1].remoteTag ? 'repeat' : 'fork';
  }
  noteEarlyDialog(dialogs, record, response);
  return 'answer';
}

/** A record of the dialog with another branch, for the ACK and BYE that the pod sends to it. */
export function forkOf(record: EditableRecord, response: SipMessage): EditableRecord {
  const callee = {
    ...record.legs[1],
    remoteTag: flat(response.toTag),
    remoteTarget: contactUri(response, record.legs[1].remoteTarget),
    routeSet: reversedRoutes(response),
  };
  return { ...record, legs: [record.legs[0], callee], open: [] };
}

/** The tag under which the caller knows the callee's dialog with this number, counted from 1. */
export function shownTagOf(
  { legs: [caller, callee] }: DialogRecord,
  remoteTag: string,
  number: number,
): string {
  // A callee of RFC 2543 sends no tag (RFC 3261 §12.1.2), but the caller needs one.
  const isOwnTag = caller.callId !== callee.callId || remoteTag === '';
  return isOwnTag ? `${callee.localTag}.${String(number)}` : remoteTag;
}

function newEarlyDialog(dialogs: EarlyDialogs, record: EditableRecord, remoteTag: string): EarlyDialog {
  const [caller, callee] = record.legs;
  const invite = openInvite(record);
  const dialog: EarlyDialog = {
    remoteTag,
    shownTag: shownTagOf(record, remoteTag, dialogs.length + 1),
    remoteTarget: callee.remoteTarget,
    remoteCSeq: 0,
    routeSet: [],
    contactUser: '',
    sdpSent: ['', ''],
    sdpReceived: ['', ''],
    // The offer of the caller is the same for all branches.
    sdpOriginal: [caller.sdpOriginal, ''],
    exchange: { offer: invite?.lateOffer === false ? invite.offer : '', settled: false },
    isOver: false,
  };
  dialogs.push(dialog);
  return dialog;
}

function saveDescriptions(dialogs: EarlyDialogs, record: EditableRecord): void {
  const [caller, callee] = record.legs;
  const current = dialogs.find((dialog) => dialog.remoteTag === callee.remoteTag);
  if (current === undefined) return;
  current.sdpSent = [caller.sdpSent, callee.sdpSent];
  current.sdpReceived = [caller.sdpReceived, callee.sdpReceived];
  current.sdpOriginal = [caller.sdpOriginal, callee.sdpOriginal];
  current.contactUser = caller.contactUser;
  current.remoteTarget = callee.remoteTarget;
  current.remoteCSeq = callee.remoteCSeq;
  const { offer, settled } = openInvite(record) ?? current.exchange;
  current.exchange = { offer, settled };
}

/** The INVITE that all early dialogs belong to. */
function openInvite({ open }: EditableRecord): Editable<OpenRequest> | undefined {
  return open.find(({ method }) => method === 'INVITE');
}

function switchTo(record: EditableRecord, dialog: EarlyDialog): void {
  const [caller, callee] = record.legs;
  caller.localTag = dialog.shownTag;
  caller.contactUser = dialog.contactUser;
  if (callee.remoteTag !== dialog.remoteTag) callee.skippedCSeqs = 0;
  callee.remoteTag = dialog.remoteTag;
  callee.remoteCSeq = dialog.remoteCSeq;
  callee.remoteTarget = dialog.remoteTarget;
  callee.routeSet = dialog.routeSet;
  for (const leg of [0, 1] as const) {
    record.legs[leg].sdpSent = dialog.sdpSent[leg];
    record.legs[leg].sdpReceived = dialog.sdpReceived[leg];
    record.legs[leg].sdpOriginal = dialog.sdpOriginal[leg];
  }
  const invite = openInvite(record);
  if (!invite) return;
  invite.offer = dialog.exchange.offer;
  invite.settled = dialog.exchange.settled;
}

function reversedRoutes(response: SipMessage): string[] {
  return response.list(H.RecordRoute).map(flat).reverse();
}

function isSuccess(response: SipMessage): boolean {
  return response.status >= 200 && response.status < 300;
}
