import type { Cdr } from './cdr.ts';

/** The RTP packets that a relay has got from each endpoint. */
export type Packets = Pick<Cdr, 'callerPackets' | 'calleePackets'>;

/** Audio may take this long to begin after the answer, in ms. */
export const AUDIO_START_MS = 3_000;

/** The audio fault that the packet counts show after a call has been up for `talkMs`; empty if there is none. */
export function audioFault({ calleePackets, callerPackets }: Packets, talkMs: number): string {
  if (talkMs < AUDIO_START_MS || (callerPackets > 0 && calleePackets > 0)) return '';
  if (callerPackets + calleePackets === 0) return 'no audio: no packets from either side';
  return `one-way audio: no packets from the ${callerPackets === 0 ? 'caller' : 'callee'}`;
}
