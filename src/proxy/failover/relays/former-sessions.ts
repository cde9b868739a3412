import type { RelayAddress } from '../../../dialog/record/relay-address.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { AudioChecks } from '../../media/audio-checks.ts';
import { FORMER_MS, leaveRelay, type FormerRelaysParts } from '../../media/former-relays.ts';
import type { MediaRelays } from '../../media/relays.ts';

export interface FormerSessionsParts extends FormerRelaysParts {
  readonly audioChecks: AudioChecks;
  readonly relays: MediaRelays;
}

/**
 * Ends the session at a relay that a call has left, once no endpoint sends there or has yet to accept the next relay.
 * `hasMoved` says that both endpoints have followed. If the relay has also been removed from the config, the session is
 * then ended directly: no later owner of the call would use that relay again, or know that it has a session to end.
 */
export function leaveWhenUnused(
  parts: FormerSessionsParts,
  call: Call,
  relay: RelayAddress,
  hasMoved = false,
): void {
  const { audioChecks, media, relays, wheel } = parts;
  const { record, slot } = call;
  const decide = (isUsed: boolean): void => {
    if (media.isAt(record, relay)) return;
    if (isUsed) leaveWhenUnused(parts, call, relay, hasMoved);
    else if (hasMoved && !relays.isListed(record.media?.target ?? '', relay))
      media.commands.end(record, relay);
    else leaveRelay(parts, call, relay);
  };
  wheel.set(FORMER_MS, () => {
    if (call.phase.name !== 'up' || media.isAt(record, relay)) decide(false);
    else if (slot.change ?? BOTH_LEGS.some((leg) => slot.offers?.isDue(leg))) decide(true);
    else
      audioChecks.listen(record, relay, (receptions) => {
        decide(receptions?.some(({ gets }) => gets === 'audio') === true);
      });
  });
}
