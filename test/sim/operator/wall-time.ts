/** Wall clock time at virtual time 0. */
export const EPOCH_MS = 1_800_000_000_000;

/** A virtual time as Kubernetes writes it. */
export function rfc3339(virtualMs: number): string {
  return new Date(EPOCH_MS + virtualMs).toISOString();
}
