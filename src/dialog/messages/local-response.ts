import {
  H,
  headerName,
  MessageEdit,
  parseMessage,
  SipMessage,
  withTag,
  type HeaderLine,
} from '../../sip/index.ts';
import { anonymousMessage } from '../privacy/anonymous-message.ts';
import { contactOf, type LegHop } from '../addresses/hop.ts';
import type { DialogRecord, EditableRecord, OpenRequest } from '../record/record.ts';
import { noteWithheld } from '../privacy/withheld-identity.ts';

/** A final response by the pod itself to a request that a dead owner left unfinished. */
export interface LegResponse {
  status: number;
  reason: string;
  extraHeaders?: readonly HeaderLine[];
}

/** Writes a response to an open request; it returns along the stored Via values. */
export function buildLegResponse(record: DialogRecord, open: OpenRequest, response: LegResponse): string {
  const leg = record.legs[open.from];
  const headers: HeaderLine[] = [
    ...open.vias.map((via): HeaderLine => [H.Via, via]),
    [H.From, withTag(leg.remote, leg.remoteTag)],
    [H.To, withTag(leg.local, leg.localTag)],
    [H.CallId, leg.callId],
    [H.CSeq, `${String(open.cseqIn)} ${open.method}`],
    ...(response.extraHeaders ?? []),
    [H.ContentLength, '0'],
  ];
  const lines = headers.map(
    ([name, value]) => `${typeof name === 'string' ? name : headerName(name)}: ${value}\r\n`,
  );
  return `SIP/2.0 ${String(response.status)} ${response.reason}\r\n${lines.join('')}\r\n`;
}

/** The 2xx to an open INVITE as the dead owner sent it, but with this pod's Contact; undefined when there was none. */
export function repeatAnswer(record: EditableRecord, open: OpenRequest, hop: LegHop): string | undefined {
  const answer = parseMessage(open.answer);
  if (!(answer instanceof SipMessage)) return undefined;
  const edit = new MessageEdit(answer);
  edit.setAll(H.Contact, [contactOf(record, open.from, hop, answer)]);
  return anonymousMessage(edit.toString(), noteWithheld(record, open.from, hop));
}
