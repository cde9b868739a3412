import type { Leg } from './record.ts';

/** The peer to which the endpoint of a leg belongs. */
export function peerOf({ listener, target }: Pick<Leg, 'listener' | 'target'>): string {
  return target === '' ? `listener ${listener}` : `target ${target}`;
}
