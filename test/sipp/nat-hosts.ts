import { execFileSync, spawnSync } from 'node:child_process';
import process from 'node:process';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';

/** The addresses on the outside of the router. */
export const ROUTER = '198.51.100.1';
export const POD_HOSTS: readonly string[] = ['198.51.100.11', '198.51.100.12', '198.51.100.13'];
export const RELAY: SocketAddress = { address: '198.51.100.31', port: 2223 };
export const NAME_SERVER: SocketAddress = { address: '198.51.100.53', port: 53 };
/** The address of the phone behind the router. */
export const PHONE = '192.168.77.2';
const GATEWAY = '192.168.77.1';

/** Whether this process can make network namespaces with a NAT. */
export function canMakeNat(): boolean {
  const canMake = spawnSync('unshare', ['--net', 'nft', 'list', 'ruleset']).status === 0;
  if (!canMake)
    process.stderr.write('SKIPPED: a NAT needs root, and the Debian packages iproute2 and nftables\n');
  return canMake;
}

/** Three network namespaces in a row: servers, a router that masquerades with the kernel's default timeouts, and a phone. */
export class NatHosts {
  readonly servers: string = `rehome-servers-${String(process.pid)}`;
  readonly phone: string = `rehome-phone-${String(process.pid)}`;
  readonly #router = `rehome-router-${String(process.pid)}`;

  /** The router lets in only answers, and TCP to `controlPort` of the phone. */
  create(controlPort: number): void {
    const { phone, servers } = this;
    const router = this.#router;
    for (const name of [servers, router, phone]) ip(`netns add ${name}`, `-n ${name} link set lo up`);
    link(
      [router, 'outside', [ROUTER]],
      [servers, 'eth0', [...POD_HOSTS, RELAY.address, NAME_SERVER.address]],
    );
    link([router, 'inside', [GATEWAY]], [phone, 'eth0', [PHONE]]);
    ip(
      `-n ${phone} route add default via ${GATEWAY}`,
      `netns exec ${router} sysctl -q net.ipv4.ip_forward=1`,
    );
    const rules = `table ip router {
      chain to_phone { type nat hook prerouting priority -100; tcp dport ${String(controlPort)} dnat to ${PHONE}; }
      chain from_phone { type nat hook postrouting priority 100; oifname "outside" masquerade; }
      chain to_router { type filter hook input priority 0; iifname "outside" drop; }
    }`;
    execFileSync('ip', ['netns', 'exec', router, 'nft', rules]);
  }

  remove(): void {
    for (const name of [this.servers, this.#router, this.phone]) spawnSync('ip', ['netns', 'delete', name]);
  }
}

type LinkEnd = readonly [namespace: string, device: string, addresses: readonly string[]];

export function link(one: LinkEnd, other: LinkEnd): void {
  ip(`-n ${one[0]} link add ${one[1]} type veth peer name ${other[1]} netns ${other[0]}`);
  for (const [namespace, device, addresses] of [one, other]) {
    for (const address of addresses) ip(`-n ${namespace} address add ${address}/24 dev ${device}`);
    ip(`-n ${namespace} link set ${device} up`);
  }
}

export function ip(...commands: readonly string[]): void {
  for (const command of commands) execFileSync('ip', command.split(' '));
}
