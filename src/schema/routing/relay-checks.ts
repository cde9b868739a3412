import { byName } from '../../common/by-name.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { DraftListener, DraftRouting, DraftTarget } from './routing-draft.ts';

/** Reports what RTPProxy cannot do: flags of rtpengine, and routes with a listener for SRTP or WebRTC. */
export function checkRelays({ listeners, routes, targets }: DraftRouting, root: DocumentPosition): void {
  for (const [target, at] of root.key('targets').each(targets))
    if (isRtpProxy(target) && target.mediaRelays?.flags?.length)
      at.key('mediaRelays.flags').conflict('are only for rtpengine, but engine is RTPProxy');
  const listenersByName = byName(listeners);
  const targetsByName = byName(targets);
  for (const [{ from, media, via }, at] of root.key('routes').each(routes)) {
    if (!isRtpProxy(targetsByName.get(media))) continue;
    for (const name of new Set([from, via])) checkPlain(listenersByName.get(name), at.key('media'));
  }
}

function checkPlain(listener: DraftListener | undefined, at: DocumentPosition): void {
  const { endpoints, name = '' } = listener ?? {};
  const media = endpoints?.media ?? 'RTP';
  if (media === 'RTP') return;
  const message = `names RTPProxy, which relays only plain RTP, but listener ${name} has ${media}: use rtpengine for this route`;
  at.conflict(message);
}

function isRtpProxy(target: DraftTarget | undefined): boolean {
  return target?.mediaRelays?.engine === 'RTPProxy';
}
