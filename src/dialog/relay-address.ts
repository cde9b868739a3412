import type { MediaSession, PeerAddress } from './record.ts';

/** The control port of a media relay. A private address may be that of one relay in each site. */
export interface RelayAddress extends PeerAddress {
  readonly site?: string | undefined;
}

/** The relay of a session. */
export function relayOf({ relay, site }: MediaSession): RelayAddress {
  return site === undefined ? relay : { ...relay, site };
}
