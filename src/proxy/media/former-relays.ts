import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { MediaCall, MediaSessions } from './media-sessions.ts';
import type { RelayAddress } from '../../dialog/record/relay-address.ts';

/** How long a former relay keeps the session after the endpoints have answered, in ms, for media that is still on its way there. */
export const FORMER_MS = 5_000;

export interface FormerRelaysParts {
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly wheel: TimingWheel;
}

/** Ends the session of a call at a relay, unless the call is there or belongs to another pod. */
export function leaveRelay(
  { media, mesh }: FormerRelaysParts,
  { record }: MediaCall,
  relay: RelayAddress,
): void {
  if (!media.isAt(record, relay) && mesh.mayAct(record.shard)) media.commands.end(record, relay);
}

/** Calls {@link leaveRelay} after `FORMER_MS`, when no more media is on its way to the relay. */
export function leaveRelayLater(parts: FormerRelaysParts, call: MediaCall, relay: RelayAddress): void {
  parts.wheel.set(FORMER_MS, () => {
    leaveRelay(parts, call, relay);
  });
}
