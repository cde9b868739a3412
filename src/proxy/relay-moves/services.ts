import type { Core } from '../calls/core.ts';
import type { RehomingServices } from '../rehoming/services.ts';
import { MediaMoves } from './media-moves.ts';

/** Moves the media of calls to other relays. */
export interface RelayMovesServices {
  readonly mediaMoves: MediaMoves;
}

type Given = Core & RehomingServices;

export function buildRelayMoves(given: Given): RelayMovesServices {
  const { placement, relays } = given;
  const mediaMoves = new MediaMoves(given);
  relays.onChecked(() => {
    mediaMoves.check(placement.isHandingOver());
  });
  return { mediaMoves };
}
