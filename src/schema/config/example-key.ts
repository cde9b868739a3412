import type { Problem } from '../base/problem.ts';
import type { ProxyConfig } from './proxy-config.ts';

const EXAMPLE_KEY = 'an-example-that-everyone-knows';
const MESSAGE =
  'is the public key of the examples, which lets anybody read and take over calls unless the pod has only loopback addresses: make your own with "openssl rand -hex 32"';

/** One problem for each setting that has the key of the examples, if other machines can reach the pod. */
export function exampleKeyProblems({ http, listeners, mesh, tokens }: ProxyConfig): Problem[] {
  const bound = [mesh.bind.address, http.bind.address, ...listeners.map(({ bind }) => bind)];
  if (bound.every((address) => address.startsWith('127.') || address === '::1')) return [];
  const secrets = {
    'mesh.keys': mesh.keys.map(({ secret }) => secret),
    'tokens.keys': tokens.keys?.map(({ secret }) => secret) ?? [],
    'http.token': [http.token],
    'http.adminToken': [http.adminToken],
  };
  return Object.entries(secrets)
    .filter(([, values]) => values.some((each) => each === EXAMPLE_KEY))
    .map(([path]) => ({ path, code: 'CONFIG_VALUE', message: MESSAGE }));
}
