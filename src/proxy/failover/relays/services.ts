import type { Core } from '../../calls/core.ts';
import { PeerOutcomes } from '../../calls/rehoming/peer-outcomes.ts';
import type { RehomingServices } from '../../calls/rehoming/services.ts';
import { MediaMoves } from './media-moves.ts';
import { MuteCalls } from './mute-calls.ts';
import { PlannedMoves } from './planned-moves.ts';
import { RelaySwitches } from './relay-switch.ts';

/** Moves the media of calls to other relays. */
export interface RelayMovesServices {
  readonly mediaMoves: MediaMoves;
  readonly muteCalls: MuteCalls;
  readonly plannedMoves: PlannedMoves;
  readonly relayOutcomes: PeerOutcomes;
}

type Given = Core & RehomingServices;

export function buildRelayMoves(given: Given): RelayMovesServices {
  const { placement, relays } = given;
  const muteCalls = new MuteCalls(given);
  const relayOutcomes = new PeerOutcomes(given, 'relayOutcomes');
  const parts = { ...given, muteCalls, relayOutcomes, switches: new RelaySwitches(given) };
  const plannedMoves = new PlannedMoves(parts);
  const mediaMoves = new MediaMoves({ ...parts, plannedMoves });
  relays.onChecked(() => {
    mediaMoves.check(placement.isHandingOver());
  });
  return { mediaMoves, muteCalls, plannedMoves, relayOutcomes };
}
