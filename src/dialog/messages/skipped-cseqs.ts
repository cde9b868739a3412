import type { EditableLeg, Leg } from '../record/record.ts';

/**
 * How far back skipped numbers are remembered. No endpoint has more requests pending, and the bits fit a V8 small
 * integer.
 */
const WINDOW = 30;
const ALL = 2 ** WINDOW - 1;

/**
 * Notes a request of a leg's endpoint that is passed on. RFC 3261 §12.2.2 rejects lower CSeq numbers, but a request may wait at one pod
 * while the next one reaches another. So the numbers in between are kept, and each is accepted once. A callee may begin with any number.
 */
export function noteRemoteCSeq(leg: EditableLeg, cseq: number): void {
  const ahead = cseq - leg.remoteCSeq;
  if (ahead <= 0) {
    leg.skippedCSeqs &= ~bitOf(leg, cseq);
    return;
  }
  const earlier = ahead > WINDOW ? 0 : leg.skippedCSeqs << ahead;
  leg.skippedCSeqs = (earlier | (2 ** Math.min(ahead - 1, WINDOW) - 1)) & ALL;
  leg.remoteCSeq = cseq;
}

/** Whether a number below the last one of the endpoint has not been used yet. */
export function isSkipped(leg: Leg, cseq: number): boolean {
  return (leg.skippedCSeqs & bitOf(leg, cseq)) !== 0;
}

/** Accepts a number once more, because its request may not have reached the other endpoint. */
export function skipAgain(leg: EditableLeg, cseq: number): void {
  leg.skippedCSeqs |= bitOf(leg, cseq);
}

function bitOf({ remoteCSeq }: Leg, cseq: number): number {
  const behind = remoteCSeq - cseq;
  return behind >= 1 && behind <= WINDOW ? 1 << (behind - 1) : 0;
}
