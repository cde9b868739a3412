import { byName } from '../../common/by-name.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { calledTargets, listenersByTarget, withoutRedirectServer } from './called-targets.ts';
import { placesCalls } from './encrypted-media.ts';
import type { DraftRoute, DraftRouting } from './routing-draft.ts';

/** Reports routes without rtpengine that carry calls to or from a target with `endpoints.offers: FirstOnly`. */
export function checkFirstOnly(routing: DraftRouting, root: DocumentPosition): void {
  const { routes = [], targets = [] } = routing;
  const agents = targets.flatMap((target) =>
    target?.endpoints?.offers === 'FirstOnly' ? (target.name ?? []) : [],
  );
  if (agents.length === 0) return;
  const [known, calledBy, senders] = [byName(targets), calledTargets(targets), listenersByTarget(routing)];
  const lacksRtpengine = ({ media }: DraftRoute): boolean =>
    media === undefined || known.get(media)?.mediaRelays?.engine === 'RTPProxy';
  const hasRtpengine = routes.some((route) => route && !lacksRtpengine(route));
  const carries = (route: DraftRoute, name: string): boolean => {
    if (calledBy(withoutRedirectServer(route)).has(name)) return true;
    // The document does not show where a target calls that is never called, or whether `source` and `account` exclude it.
    if (!senders.has(name)) return !hasRtpengine;
    return (
      senders.get(name)?.has(route.from ?? '') === true &&
      (route.match?.source ?? route.match?.account) === undefined
    );
  };
  for (const [route, at] of root.key('routes').each(routes)) {
    const name =
      hasCalls(route, agents) && lacksRtpengine(route) && agents.find(carries.bind(undefined, route));
    if (!name || at.key('media').hasProblem()) continue;
    const why = `target ${name} has endpoints.offers: FirstOnly, so its calls need rtpengine`;
    if (route.media === undefined) at.key('media').missing(`${why}: name a target with mediaRelays`);
    else at.key('media').conflict(`names RTPProxy, but ${why}`);
  }
}

/** A registrar calls its phones through the relays of their REGISTER's route. */
function hasCalls(route: DraftRoute, agents: readonly string[]): boolean {
  return (
    placesCalls(route) ||
    (route.match?.methods?.includes('REGISTER') === true && agents.includes(route.to ?? ''))
  );
}
