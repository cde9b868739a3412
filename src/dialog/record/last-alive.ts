import type { DialogRecord, EditableLeg } from './record.ts';

/** An endpoint repeats a request for this long, in ms (RFC 3261 §17.1.2.2). */
const REPEATS_MS = 32_000;

/** The endpoint of a leg has shown that it is in the call. */
export function noteInCall(leg: EditableLeg, atMs: number): void {
  leg.aliveMs = atMs;
  leg.isUnconfirmed = false;
}

/**
 * Notes that a request of this endpoint has been answered. The request may be a retransmission that a BYE has followed,
 * so it only proves that the endpoint was in the call `REPEATS_MS` earlier.
 */
export function noteSender(leg: EditableLeg, answeredMs: number): void {
  leg.aliveMs = Math.max(leg.aliveMs, answeredMs - REPEATS_MS);
}

/**
 * Whether a response shows that its sender is in the call. An endpoint that has hung up answers 481, or sometimes 5xx.
 */
export function provesAlive(status: number): boolean {
  return status >= 200 && status < 500 && status !== 481 && status !== 408;
}

/** Notes that a BYE of this endpoint may have reached no pod since `sinceMs`. That is no proof of life until then. */
export function noteUnattended(leg: EditableLeg, sinceMs: number): void {
  if (leg.isUnconfirmed) return;
  leg.attendedMs = sinceMs;
  leg.isUnconfirmed = true;
}

/**
 * When both endpoints were last known to be in a call that ends at `endMs`. `isFound` is true if the pod has found the
 * call to be over without seeing a hang-up. Only proofs count then, since an endpoint may vanish without a BYE.
 */
export function lastAliveOf(
  { answeredMs, hangUp, legs }: DialogRecord,
  endMs: number,
  isFound: boolean,
): number {
  let aliveMs = endMs;
  for (const leg of legs) {
    if (!leg.isUnconfirmed && !isFound) continue;
    const hasHungUp = !isFound && hangUp !== undefined && leg === legs[hangUp.by];
    const attendedMs = isFound ? 0 : leg.attendedMs;
    aliveMs = Math.min(aliveMs, Math.max(leg.aliveMs, attendedMs, hasHungUp ? endMs - REPEATS_MS : 0));
  }
  return Math.max(answeredMs, aliveMs);
}
