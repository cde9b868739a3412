import type { RoutesLayer } from '../routes/layer.ts';
import type { RelayChannel } from './engines/relay-channel.ts';
import { GatewayChannel } from './gateway-channel.ts';
import { MediaSessions } from './media-sessions.ts';
import { NewServers } from './new-servers.ts';
import { RelaysAbroad } from './relays-abroad.ts';
import { MediaRelays } from './relays.ts';

/** Media relays, and the sessions that calls have there. */
export interface MediaLayer extends RoutesLayer {
  readonly newServers: NewServers;
  readonly relays: MediaRelays;
  readonly media: MediaSessions;
}

export function newMediaLayer(below: RoutesLayer, direct: RelayChannel): MediaLayer {
  const { inbox, live, runtime } = below;
  const client = new GatewayChannel({ ...below, direct });
  inbox.on('relayCommand', client.pass.bind(client));
  inbox.on('relayReply', client.replied.bind(client));
  const abroad = new RelaysAbroad(below);
  inbox.on('relays', (from, { notes }) => {
    abroad.learn(from, notes);
  });
  const relays = new MediaRelays(runtime, { ...below, abroad, client });
  const replace = (): void => {
    relays.replace(live.current.targets);
  };
  live.onChange(['targets'], replace);
  below.ways.onChange(replace);
  const media = new MediaSessions(runtime, { ...below, relays });
  return { ...below, media, newServers: new NewServers(media, relays), relays };
}
