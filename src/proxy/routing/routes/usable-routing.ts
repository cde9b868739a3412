import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';

type Routing = Pick<ProxyConfig, 'routes' | 'targets'>;

/**
 * The part of the desired routes and targets that a pod can use. After a listener was renamed or added, pods with an
 * older template lack it. Until they are replaced, they keep the former routes of a listener if its desired routes need
 * a listener that they lack, or if it has no desired routes.
 */
export function usableRouting(desired: Routing, former: Routing, listeners: readonly string[]): Routing {
  const { routes, targets } = desired;
  const known = new Set(listeners);
  const useless = routes.filter(({ from, via = from }) => !known.has(from) || !known.has(via));
  if (useless.length === 0) return desired;
  const lacking = new Set(useless.map(({ from }) => from));
  const named = new Set(routes.map(({ from }) => from));
  const isKept = (listener: string): boolean => lacking.has(listener) || !named.has(listener);
  const targetNames = new Set(targets.map(({ name }) => name));
  return {
    routes: [
      ...routes.filter(({ from }) => !isKept(from)),
      ...former.routes.filter(({ from }) => isKept(from)),
    ],
    targets: [...targets, ...former.targets.filter(({ name }) => !targetNames.has(name))],
  };
}
