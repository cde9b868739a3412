import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { PodPlace } from '../../workbench/static/static-config.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { configsOfInit, withRecipe } from '../init-files.ts';
import type { Endpoint } from './endpoint.ts';
import { DOMAIN, ONE_ADDRESS, PBX, PODS, PODS_GATEWAY } from './hosts.ts';

/** Requests of this host leave from the PBX's address, so the pods do not take them for local. */
export const TOKEN = 'the-token-of-the-pods-in-a-scene';

/** Starts the pods of `rehome init --balancer` and the recipe for its phones, with these endpoints as their accounts and trunks. */
export async function startPods(
  endpoints: readonly Endpoint[],
  folder: string,
): Promise<readonly StaticPod[]> {
  const table = join(folder, 'accounts.csv');
  const trunks = endpoints.filter(({ kind }) => kind.trunk).map(({ account }) => account);
  const rows = endpoints
    .filter(({ kind }) => !kind.trunk)
    .map(({ account }) => `${account.user},${account.password}\n`);
  writeFileSync(table, `username,password\n${rows.join('')}`, { mode: 0o600 });
  const recipe = readFile('examples/recipes/one-address.yaml').replaceAll('accounts.csv', table);
  const configs = configsOfInit({
    machines: PODS.join(),
    servers: PBX,
    balancer: `${ONE_ADDRESS},${PODS_GATEWAY}`,
    'balancer-tls': DOMAIN,
  });
  const { pods } = await StaticCluster.start({
    callees: [],
    network: 0,
    places: PODS.map(placeAt),
    configure: (config, place) => {
      const { listeners, routes, targets } = withRecipe(
        configs.find(({ pod }) => pod === place.pod),
        parse(recipe),
      );
      for (const { host, port, transport, user } of trunks) {
        routes.unshift({ from: 'inside', match: { requestUri: user }, to: user, via: 'outside' });
        listeners[0].sources.push(host);
        targets.push({ name: user, addresses: [`${host}:${port};transport=${transport}`] });
      }
      // The pods share the cores with all stacks.
      const failover = { suspectAfter: '4s', warmUp: false };
      Object.assign(config, { listeners, routes, targets, failover });
      Object.assign(config['http'], { token: TOKEN });
    },
  });
  for (const { files, name } of pods) symlinkSync(files.log, join(folder, `${name}.log`));
  return pods;
}

function placeAt(address: string, index: number): PodPlace {
  return {
    pod: `edge-${index}`,
    public: { address, port: 5060 },
    internal: { address, port: 5070 },
    mesh: { address, port: 7946 },
    http: { address, port: 9090 },
  };
}
