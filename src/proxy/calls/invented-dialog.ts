import type { EditableRecord, LegIndex } from '../../dialog/record.ts';
import { editableOf, type Dialog } from '../base/edit-key.ts';
import type { Runtime } from '../base/runtime.ts';

/** A dialog along the route of this leg, which its endpoint cannot know. */
export function inventedDialog(dialog: Dialog, leg: LegIndex, random: Runtime['random']): EditableRecord {
  const record = editableOf(dialog);
  const legs: EditableRecord['legs'] = [...record.legs];
  legs[leg] = { ...legs[leg], callId: random.hex(32), localTag: random.hex(16), remoteTag: random.hex(16) };
  return { ...record, legs };
}
