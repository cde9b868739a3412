import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Finding } from './problem-list.ts';

/** The problem of an overloaded pod. `refused` counts the requests that it has refused in its current overload. */
export function loadProblems(pod: string, refused: number): Finding[] {
  const subject = podNameOf(pod);
  const what = `${subject} has had too little CPU time within the last minute; new requests that it has refused: ${refused}`;
  return refused === 0 ? [] : [{ kind: 'Overloaded', subject, what }];
}

/** The note of a pod that has lately `passed` new calls on to others. */
export function sharingNotes(pod: string, passed: number): Finding[] {
  const subject = podNameOf(pod);
  const what = `${subject} has been busy within the last minute; new calls that it has passed on to other pods: ${passed}`;
  return passed === 0 ? [] : [{ kind: 'CallsPassedOn', subject, what, isNote: true }];
}
