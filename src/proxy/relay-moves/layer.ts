import type { RehomingLayer } from '../rehoming/layer.ts';
import { MediaMoves } from './media-moves.ts';

/** Moves the media of calls to other relays. */
export interface RelayMovesLayer extends RehomingLayer {
  readonly mediaMoves: MediaMoves;
}

export function newRelayMovesLayer(below: RehomingLayer): RelayMovesLayer {
  const { placement, relays } = below;
  const mediaMoves = new MediaMoves(below);
  relays.onChecked(() => {
    mediaMoves.check(placement.isHandingOver());
  });
  return { ...below, mediaMoves };
}
