import { printable } from '../../../common/printable.ts';
import { unknownPlaceholders } from '../../../dialog/rewriting/placeholders.ts';
import {
  hiddenByBlock,
  type ListenerConfig,
  type RouteConfig,
  type TargetConfig,
} from '../../../schema/config/proxy-config.ts';
import { blockedRewrites } from './blocked-rewrites.ts';
import {
  contactWarnings,
  firstOnlyWarnings,
  registerWarnings,
  type ListenerContact,
} from './contact-warnings.ts';
import { sourceWarnings } from './source-warnings.ts';

/** What a config file and a SipCluster have in common. */
interface Routing {
  readonly listeners: readonly (Pick<ListenerConfig, 'sources'> & ListenerContact)[];
  readonly routes: readonly RouteConfig[];
  readonly targets: readonly Pick<
    TargetConfig,
    'addresses' | 'contact' | 'endpoints' | 'name' | 'register' | 'rewrite' | 'sources'
  >[];
}

/** One line for each valid setting that probably treats calls otherwise than its author expects. */
export function routingWarnings({ listeners, routes, targets }: Routing): string[] {
  return [
    ...listeners.flatMap(contactWarnings),
    ...targets.flatMap((target) => registerWarnings(target, listeners)),
    ...firstOnlyWarnings({ listeners, routes, targets }),
    ...sourceWarnings({ listeners, routes, targets }),
    ...hiddenByBlock({ listeners, routes, targets }),
    ...blockedRewrites(routes, targets),
    ...routes.flatMap(({ rewrite }, index) => placeholderWarnings(rewrite, `routes[${index}]`)),
    ...targets.flatMap(({ rewrite }, index) => placeholderWarnings(rewrite, `targets[${index}]`)),
  ].map((line) => printable(line));
}

function placeholderWarnings(rewrite: RouteConfig['rewrite'], path: string): string[] {
  return (rewrite?.setHeaders ?? []).flatMap(({ value }, index) =>
    unknownPlaceholders(value).map(
      (unknown) =>
        `${path}.rewrite.setHeaders[${index}]: ${unknown} is not a placeholder, and is sent as it is written: the placeholders are {caller}, {called}, {account} and {header:Name}`,
    ),
  );
}
