import { expect, test } from '@jest/globals';
import { UnsavedChanges } from '../../../../src/mesh/protocol/unsaved-changes.ts';

test.each(['take', 'remove'] as const)(
  'after `%s`, the deleted entry of a record no longer keeps its bytes alive',
  (method) => {
    const unsaved = new UnsavedChanges(() => undefined);
    unsaved.put('call', true);
    const entry = unsaved.records.get('call');
    entry.bytes = Uint8Array.of(1);
    unsaved[method]('call');
    expect([unsaved.isEmpty, entry.bytes]).toEqual([true, undefined]);
  },
);
