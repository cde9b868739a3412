import type { DialogRecord, EditableRecord } from '../../dialog/record/record.ts';

/** The key to the editable record of a call. Only the files of the core that `.dependency-cruiser.mjs` names may import it. */
export const EDIT: unique symbol = Symbol('edit');

/** The key to the method that changes the phase of a call. */
export const ENTER: unique symbol = Symbol('enter');

/** An object with a call's record, which only code that has the `EDIT` key may change. */
export interface RecordHolder {
  readonly record: DialogRecord;
  readonly [EDIT]: EditableRecord;
}

/** A call of this pod, or a record that is not in its table. Sending in a dialog changes the leg: its CSeq, or its flow. */
export type Dialog = RecordHolder | EditableRecord;

export function editableOf(dialog: Dialog): EditableRecord {
  return EDIT in dialog ? dialog[EDIT] : dialog;
}
