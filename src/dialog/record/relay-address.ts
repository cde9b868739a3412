import type { MediaSession, PeerAddress } from './record.ts';

/** The control port of a media relay. The same private address may belong to another relay in each site. */
export interface RelayAddress extends PeerAddress {
  readonly site?: string | undefined;
  /** The host name under which the config lists it. */
  readonly name?: string | undefined;
}

/** The relay of a session. */
export function relayOf({ name, relay, site }: MediaSession): RelayAddress {
  const sited = site === undefined ? relay : { ...relay, site };
  return name === undefined ? sited : { ...sited, name };
}
