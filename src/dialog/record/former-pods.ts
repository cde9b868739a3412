import type { EditableRecord } from './record.ts';

/**
 * Adds the pods that acted for a call before `pod` to its record. `previous`, the former owner of the shard, may have changed
 * nothing in the record, so the caller names it. The pods to which the endpoints last sent are read from the legs.
 */
export function noteFormerPods(
  record: EditableRecord,
  { pod, previous }: { pod: string; previous: string },
): void {
  const [caller, callee] = record.legs;
  const pods = [caller.home.pod, callee.home.pod, previous].filter((each) => each !== '' && each !== pod);
  const added = new Set(pods.filter((each) => !record.formerPods.includes(each)));
  record.formerPods = [...record.formerPods, ...added];
}
