import { bytes, decode, encode, list, optional, record, text, type MessageType } from '../../common/codec.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import { decodeRecord, encodeRecord } from '../../dialog/snapshot.ts';
import { flowType } from '../cluster/pod-message.ts';
import { triedServer, type TriedServer } from '../cluster/server-messages.ts';
import type { Flow } from '../transport/flow.ts';

/** How the keys of the copies of ringing calls start; no token does. */
export const RINGING_KEY_PREFIX = 'ringing:';

/** The key of the copy that the owner of this epoch makes of a call. */
export function ringingKey(id: string, epoch: number): string {
  return `${RINGING_KEY_PREFIX}${id}:${String(epoch)}`;
}

/** What another pod needs to go on with a call that nobody has answered yet. */
export interface RingingCall {
  /** The caller's INVITE, with its source in the top Via, and where the responses to it go. */
  invite: string;
  caller: Flow;
  /** The CANCEL of the INVITE to the callee; '' while the call waits for the choice of its target. */
  cancel: string;
  record: DialogRecord;
  /** With `timeouts`, the servers that have got the INVITE. The limits of the last one count from the start of the call. */
  tried?: TriedServer[] | undefined;
}

interface EncodedCall extends Omit<RingingCall, 'record'> {
  record: Uint8Array;
}

const ringingCall: MessageType<EncodedCall> = record<EncodedCall>({
  invite: [1, text],
  caller: [2, flowType],
  cancel: [3, text],
  record: [4, bytes],
  tried: [5, optional(list(triedServer))],
});

/** Encodes a ringing call for standbys. */
export function encodeRingingCall(call: RingingCall): Uint8Array {
  // The offer is in the INVITE.
  return encode(ringingCall, { ...call, record: encodeRecord({ ...call.record, open: [] }) });
}

/** Decodes the copy of a ringing call; undefined if it is malformed. */
export function decodeRingingCall(copy: Uint8Array): RingingCall | undefined {
  const value = decode(ringingCall, copy);
  const dialog = typeof value === 'string' ? undefined : decodeRecord(value.record);
  return typeof value === 'string' || dialog === undefined ? undefined : { ...value, record: dialog };
}
