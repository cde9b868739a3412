import { isUtf8 } from 'node:buffer';
import type { LadderMessage } from '../../schema/reports/ladder.ts';

/** The text of bytes that a pod reports as one character each. */
export function decoded(latin1: string): Pick<LadderMessage, 'encoding' | 'text'> {
  const bytes = Buffer.from(latin1, 'latin1');
  return isUtf8(bytes) ? { text: bytes.toString(), encoding: 'utf8' } : { text: latin1, encoding: 'latin1' };
}

/** The decoded text alone, for display. */
export function shown(latin1: string): string {
  return decoded(latin1).text;
}
