import type { EditableLeg, EditableRecord, LegIndex } from '../../../dialog/record/record.ts';
import { editableOf, type Dialog } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';

/** A dialog along the route of this leg, which its endpoint cannot know. */
export function inventedDialog(dialog: Dialog, leg: LegIndex, random: Runtime['random']): EditableRecord {
  const ids = { callId: random.hex(32), localTag: random.hex(16), remoteTag: random.hex(16) };
  return withChangedLeg(editableOf(dialog), leg, ids);
}

export function withChangedLeg(
  record: EditableRecord,
  leg: LegIndex,
  changes: Partial<EditableLeg>,
): EditableRecord {
  const legs: EditableRecord['legs'] = [...record.legs];
  legs[leg] = { ...legs[leg], ...changes };
  return { ...record, legs };
}
