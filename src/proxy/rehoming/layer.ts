import type { CaptureLayer } from '../capture/layer.ts';
import { MediaMoves } from './media-moves.ts';
import { Rehoming } from './rehoming.ts';

/** Directs the endpoints of a call to this pod, or to another media relay. */
export interface RehomingLayer extends CaptureLayer {
  readonly rehoming: Rehoming;
  readonly mediaMoves: MediaMoves;
}

export function newRehomingLayer(below: CaptureLayer): RehomingLayer {
  const { live, placement, relays, runtime } = below;
  const rehoming = new Rehoming(runtime, below);
  live.onChange(['rehoming', 'sip'], (config) => {
    rehoming.adjust(config.rehoming);
  });
  const mediaMoves = new MediaMoves(runtime, { ...below, rehoming });
  relays.onChecked(() => {
    mediaMoves.check(placement.isHandingOver());
  });
  return { ...below, mediaMoves, rehoming };
}
