import { patternsIn } from '../../schema/routing/match-settings.ts';
import type { Problem } from '../../schema/base/problem.ts';
import type { ProxyConfig, RouteConfig } from '../../schema/config/proxy-config.ts';

/** The bytes of heap that a running pod takes for each such item, with its indexes; measured with Node 24. */
const BYTES = {
  route: 1_400,
  pattern: 2_500,
  asterisk: 300,
  source: 450,
  target: 600,
  address: 1_400,
} as const;

/** A problem at the first target or route that does not fit into `heapBytes`. They take up to a hundred times the size of their text. */
export function checkRoutingMemory({ routes, targets }: ProxyConfig, heapBytes: number): Problem | undefined {
  // Each change of a number table builds the routes anew, beside those in force.
  const copies = routes.some(({ numbers }) => numbers) ? 2 : 1;
  const sizes = {
    targets: targets.map(({ addresses }) => BYTES.target + addresses.length * BYTES.address),
    routes: routes.map((route) => copies * bytesOf(route)),
  };
  let sum = 0;
  for (const [list, each] of Object.entries(sizes)) {
    const index = each.findIndex((bytes) => (sum += bytes) > heapBytes);
    if (index < 0) continue;
    const message = `does not fit into the ${Math.floor(heapBytes / 2 ** 20)} MiB that are left for routes and targets: use a number table, or add memory`;
    return { path: `${list}[${index}]`, code: 'CONFIG_VALUE', message };
  }
  return undefined;
}

function bytesOf({ match = {} }: RouteConfig): number {
  const { assertedIdentity, from, headers = {}, requestUri, requestUris, source = [], to } = match;
  return [assertedIdentity, from, requestUri, requestUris, to, ...Object.values(headers)]
    .flatMap((given) => patternsIn(given))
    .reduce(
      (sum, text) => sum + BYTES.pattern + (text.split('*').length - 1) * BYTES.asterisk,
      BYTES.route + source.length * BYTES.source,
    );
}
