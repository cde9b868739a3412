import {
  bytes,
  decode,
  encode,
  list,
  optional,
  record,
  struct,
  text,
  uint,
  type FieldType,
  type MessageType,
} from '../../../common/codec.ts';
import type { DialogRecord, EditableRecord } from '../../../dialog/record/record.ts';
import { decodeRecord, encodeRecord } from '../../../dialog/record/snapshot.ts';
import type { KindKey } from '../../cluster/record-kinds.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import { flowType } from '../../cluster/pod-message.ts';
import { triedServer, type TriedServer } from '../../cluster/server-messages.ts';
import type { Flow } from '../../transport/flow.ts';

/** The prefix of the keys of the replicas of ringing calls. No token of a call begins with it. */
export const RINGING_KEY_PREFIX = 'ringing:';

/** The key of the copy that the owner of this epoch makes of a call. */
export function ringingKey(id: string, epoch: number): KindKey {
  return `${RINGING_KEY_PREFIX}${id}:${String(epoch)}`;
}

/** The key whose tombstone says that the next owner has answered a call. */
export function resumedKey(id: string): KindKey {
  return `${RINGING_KEY_PREFIX}${id}`;
}

/** A final response of 300 or more, which is replicated until its ACK comes. */
export interface CopiedRefusal {
  readonly status: number;
  readonly text: string;
  /** What the CDR is to say; undefined if the CDR has been written. */
  readonly end?: Pick<CallEnd, 'calleeStatusLine' | 'cause' | 'reason' | 'rule'> | undefined;
}

/** What another pod needs to go on with a call that nobody has answered yet. */
export interface RingingCall<Record extends DialogRecord = DialogRecord> {
  /** The caller's INVITE, with its source in the top Via, and where the responses to it go. */
  invite: string;
  caller: Flow;
  /** The CANCEL of the INVITE to the callee; '' while the call waits for its target or a relay. */
  cancel: string;
  record: Record;
  /** With `timeouts`, the servers that have got the INVITE. The limits of the last one count from the start of the call. */
  tried?: TriedServer[] | undefined;
  refusal?: CopiedRefusal | undefined;
}

interface EncodedCall extends Omit<RingingCall, 'record'> {
  record: Uint8Array;
  /** The INVITE of a refused call. `invite` is stored only for a call that still rings. */
  refusedInvite?: string | undefined;
}

/** The end of a call with plain text in its fields, so that a cause or rule of a later release can be decoded. */
type EndText = Record<keyof NonNullable<CopiedRefusal['end']>, string | undefined>;

const end = struct<EndText>({
  cause: [1, optional(text)],
  rule: [2, optional(text)],
  reason: [3, optional(text)],
  calleeStatusLine: [4, optional(text)],
}) as FieldType<unknown> as FieldType<NonNullable<CopiedRefusal['end']>>;

const ringingCall: MessageType<EncodedCall> = record<EncodedCall>({
  invite: [1, text],
  caller: [2, flowType],
  cancel: [3, text],
  record: [4, bytes],
  tried: [5, optional(list(triedServer))],
  refusedInvite: [6, optional(text)],
  refusal: [
    7,
    optional(struct<CopiedRefusal>({ status: [1, uint], text: [2, text], end: [3, optional(end)] })),
  ],
});

/** Encodes a ringing call for standbys. */
export function encodeRingingCall(call: RingingCall): Uint8Array {
  const { invite, record: dialog, refusal } = call;
  const [first] = dialog.open;
  // The offer is left out of the record, since the INVITE has it, unless a relay has changed it or it came later.
  const open = first ? [dialog.media || first.lateOffer ? first : { ...first, offer: '' }] : [];
  return encode(ringingCall, {
    ...call,
    invite: refusal ? '' : invite,
    refusedInvite: refusal && invite,
    record: encodeRecord({ ...dialog, open }),
  });
}

/** Decodes the copy of a ringing call; undefined if it is malformed. */
export function decodeRingingCall(copy: Uint8Array): RingingCall<EditableRecord> | undefined {
  const value = decode(ringingCall, copy);
  const dialog = typeof value === 'string' ? undefined : decodeRecord(value.record);
  if (typeof value === 'string' || dialog === undefined) return undefined;
  const { refusedInvite, ...call } = value;
  return { ...call, invite: refusedInvite ?? call.invite, record: dialog };
}
