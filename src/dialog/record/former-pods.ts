import type { EditableRecord } from './record.ts';

/**
 * Adds the pods that acted for a call before `pod` to its record. `previous`, the former owner of the shard, may have changed
 * nothing in the record, so the caller names it. The pods to which the endpoints last sent are read from the legs.
 */
export function noteFormerPods(
  record: EditableRecord,
  { pod, previous }: { pod: string; previous: string },
): void {
  const { legs } = record;
  for (const each of [legs[0].home.pod, legs[1].home.pod, previous])
    if (each !== '' && each !== pod && !record.formerPods.includes(each))
      record.formerPods = [...record.formerPods, each];
}
