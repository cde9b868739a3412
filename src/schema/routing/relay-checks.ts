import { byName } from '../../common/by-name.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { EndpointMedia, RelayEngineName } from '../config/shared-settings.ts';

type Entries<T> = readonly (T | undefined)[] | undefined;

interface Listener {
  readonly name?: string | undefined;
  readonly endpoints?: { readonly media?: EndpointMedia | undefined } | undefined;
}

interface Target {
  readonly name?: string | undefined;
  readonly mediaRelays?:
    { readonly engine?: RelayEngineName | undefined; readonly flags?: Entries<string> } | undefined;
}

interface Route {
  readonly from?: string | undefined;
  readonly via?: string | undefined;
  readonly media?: string | undefined;
}

/** What is known of a document with media relays; fields that could not be read are undefined. */
interface Relayed {
  readonly listeners?: Entries<Listener>;
  readonly targets?: Entries<Target>;
  readonly routes?: Entries<Route>;
}

/** Reports what RTPProxy cannot do: flags of rtpengine, and routes with a listener for SRTP or WebRTC. */
export function checkRelays({ listeners, routes = [], targets = [] }: Relayed, root: DocumentPosition): void {
  for (const [index, target] of targets.entries())
    checkFlags(target, root.key('targets').index(index).key('mediaRelays').key('flags'));
  const listenersByName = byName(listeners);
  const targetsByName = byName(targets);
  for (const [index, { from, media, via } = {}] of routes.entries()) {
    if (!isRtpProxy(targetsByName.get(media))) continue;
    for (const name of new Set([from, via]))
      checkPlain(listenersByName.get(name), root.key('routes').index(index).key('media'));
  }
}

function checkFlags(target: Target | undefined, at: DocumentPosition): void {
  if (isRtpProxy(target) && target?.mediaRelays?.flags?.length)
    at.problem('CONFIG_CONFLICT', 'are only for rtpengine, but engine is RTPProxy');
}

function checkPlain(listener: Listener | undefined, at: DocumentPosition): void {
  const { endpoints, name = '' } = listener ?? {};
  const media = endpoints?.media ?? 'RTP';
  if (media === 'RTP') return;
  const message = `names RTPProxy, which relays only plain RTP, but listener ${name} has ${media}: use rtpengine for this route`;
  at.problem('CONFIG_CONFLICT', message);
}

function isRtpProxy(target: Target | undefined): boolean {
  return target?.mediaRelays?.engine === 'RTPProxy';
}
