import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { until } from '../../workbench/until.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { DOMAIN, nft, PODS, PODS_GATEWAY } from './hosts.ts';
import { Program } from './program.ts';

const RECIPE = 'examples/recipes/one-address';
const WITHIN_MS = 60_000;

/** HAProxy and the NAT of `rehome init --balancer`, whose files the recipe shows. The certificate of their authority is `ca.crt` in the folder. */
export class Balancer {
  readonly #haproxy: Program;
  readonly #nat: Program;

  constructor(folder: string, hasNodePorts: boolean) {
    const authority = new TestAuthority();
    const { cert, key } = pemIn(authority.issue('balancer', `DNS:${DOMAIN}`));
    const config = join(folder, 'haproxy.cfg');
    writeFileSync(join(folder, 'ca.crt'), authority.certificate);
    writeFileSync(join(folder, 'sip.pem'), cert + key);
    const text = readFile(`${RECIPE}/haproxy.cfg`).replace('/etc/haproxy', folder);
    writeFileSync(config, hasNodePorts ? useNodePorts(text) : text);
    this.#haproxy = new Program(
      'balancer',
      ['haproxy', '-W', '-db', '-f', config],
      join(folder, 'haproxy.log'),
    );
    this.#nat = new Program('balancer', ['bash', `${ROOT}${RECIPE}/nat.sh`], join(folder, 'nat.log'));
  }

  /** Lets the health checks of the other pods fail, so that the first pod gets all endpoints. */
  async useFirstPod(): Promise<void> {
    nft('pods', `add rule pods arriving ip saddr ${PODS_GATEWAY} ip daddr != ${PODS[0]} reject`);
    await this.#untilUsed(1);
  }

  async useAllPods(): Promise<void> {
    nft('pods', 'flush chain pods arriving');
    await this.#untilUsed(PODS.length);
  }

  /** Resolves when a new process takes the new connections. The open connections stay with the old process. */
  async reload(): Promise<void> {
    const loads = (): number => this.#haproxy.output.split('Loading success').length;
    const before = loads();
    this.#haproxy.signal('SIGUSR2');
    await until(() => loads() > before, WITHIN_MS, 'the reload of HAProxy');
  }

  async #untilUsed(count: number): Promise<void> {
    const isUsed = (): boolean => this.#nat.output.trim().split('\n').at(-1).includes(`${count} map`);
    await until(isUsed, WITHIN_MS, `the balancer to use ${count} pods`).catch((cause) => {
      throw new Error(this.#haproxy.output + this.#nat.output, { cause });
    });
  }
}

/** Translates the node port as kube-proxy would, and returns the config with the recipe's section for a Service. */
function useNodePorts(config: string): string {
  const section = /^listen outside\n(?: .*\n)+/m;
  nft('pods', 'add chain pods node_ports { type nat hook prerouting priority -100; }');
  for (const pod of PODS)
    nft('pods', `add rule pods node_ports ip daddr ${pod} tcp dport 30060 dnat to ${pod}:5060`);
  return config.replace(section, section.exec(readFile('docs/start/install-kubernetes.md'))[0]);
}
