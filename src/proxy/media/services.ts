import type { BaseServices } from '../base/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { TransportServices } from '../transport/services.ts';
import { AudioChecks } from './audio-checks.ts';
import type { RelayChannel } from './engines/relay-channel.ts';
import { GatewayChannel } from './gateway-channel.ts';
import { LivePackets } from './live-packets.ts';
import { MediaSessions } from './media-sessions.ts';
import { NewServers } from './new-servers.ts';
import { RemoteRelays } from './remote-relays.ts';
import { MediaRelays } from './relays.ts';

/** Media relays, and the sessions that calls have there. */
export interface MediaServices {
  readonly audioChecks: AudioChecks;
  readonly livePackets: LivePackets;
  readonly media: MediaSessions;
  readonly newServers: NewServers;
  readonly relays: MediaRelays;
}

type Given = BaseServices & TransportServices & ClusterServices;

export function buildMedia(given: Given, direct: RelayChannel): MediaServices {
  const { inbox, live, runtime } = given;
  const client = new GatewayChannel({ ...given, direct });
  inbox.on('relayCommand', client.pass.bind(client));
  inbox.on('relayReply', client.replied.bind(client));
  const remoteRelays = new RemoteRelays(given);
  const relays = new MediaRelays(runtime, { ...given, remoteRelays, client });
  const replace = (): void => {
    relays.replace(live.current.targets);
  };
  live.onChange(['targets'], replace);
  given.siteReach.onChange(replace);
  live.follow(['servers'], ({ servers }) => {
    relays.standing.setCordoned(servers?.cordoned ?? []);
  });
  const media = new MediaSessions(runtime, { ...given, relays });
  const livePackets = new LivePackets(media.commands, runtime.monotonicMs);
  const audioChecks = new AudioChecks(media.commands, runtime.wheel);
  return { audioChecks, livePackets, media, newServers: new NewServers(media, relays), relays };
}
