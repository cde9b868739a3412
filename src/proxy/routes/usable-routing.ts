import type { ProxyConfig } from '../../schema/proxy-config.ts';

type Routing = Pick<ProxyConfig, 'routes' | 'targets'>;

/**
 * The part of the desired routes and targets that a pod can use. After a listener was renamed or added, pods with an older template lack it. Until
 * they are replaced, they keep the former routes from each listener for which the desired ones need another listener, or which these do not name.
 */
export function usableRouting(desired: Routing, former: Routing, listeners: readonly string[]): Routing {
  const { routes, targets } = desired;
  const useless = routes.filter(({ from, via }) => !listeners.includes(from) || !listeners.includes(via));
  if (useless.length === 0) return desired;
  const isKept = (listener: string): boolean =>
    useless.some(({ from }) => from === listener) || routes.every(({ from }) => from !== listener);
  return {
    routes: [
      ...routes.filter(({ from }) => !isKept(from)),
      ...former.routes.filter(({ from }) => isKept(from)),
    ],
    targets: [
      ...targets,
      ...former.targets.filter(({ name }) => targets.every((each) => each.name !== name)),
    ],
  };
}
