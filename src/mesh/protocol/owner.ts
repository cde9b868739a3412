/** The process, (pod, boot id), that owns a shard in an epoch. An epoch never has another owner. */
export interface Owner {
  epoch: number;
  pod: string;
  boot: string;
}

/** Why a shard is claimed (protocol §3). */
export type ClaimReason = 'dead' | 'handover' | 'renew' | 'vacant';

/** Whether both are the same process in the same epoch. */
export function sameOwner(a: Owner | undefined, b: Owner | undefined): boolean {
  return a === b || (a?.epoch === b?.epoch && a?.pod === b?.pod && a?.boot === b?.boot);
}
