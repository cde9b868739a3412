import { haproxyFile } from '../../src/cli/init/haproxy-file.ts';
import { natScript } from '../../src/cli/init/nat-script.ts';

const PROXIES = [0, 1, 2].map((index) => ({
  pod: `edge-${index}`,
  host: `10.0.0.1${index + 1}`,
  isWitness: false,
}));
const BALANCER = { outside: '198.51.100.1', inside: '10.0.0.1', tlsName: 'sip.example' };

/** What `rehome init --balancer` writes for the addresses of the recipe, for readers who run Kubernetes. */
export const BALANCER_FILES: Readonly<Record<string, () => string>> = {
  'examples/recipes/one-address/haproxy.cfg': () => haproxyFile(PROXIES, BALANCER),
  'examples/recipes/one-address/nat.sh': () => natScript(PROXIES, BALANCER),
};
