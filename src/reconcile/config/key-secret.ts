import type { KeyRingName } from '../views/observed.ts';

/**
 * Secret with the keys of all SipClusters of its namespace. The name is fixed, so that the permissions of the operator can name it. Each
 * cluster has an entry for each ring, and its pods mount only these.
 */
export const KEY_SECRET = 'rehome-keys';

/** All key rings of a cluster. */
export const KEY_RINGS: readonly KeyRingName[] = ['mesh', 'tokens'];

/** The entry of the Secret with the keys of a ring: one "id secret" per line. */
export function keyEntry(cluster: string, ring: KeyRingName): string {
  return `${cluster}.${ring}`;
}
