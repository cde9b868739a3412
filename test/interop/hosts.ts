// The network of a scene, with the addresses of the recipe:
//   pods and PBX (this process) -- balancer -- router, with the trunks -- phones
// Nothing outside has a route to the pods.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ip, link } from '../sipp/nat-hosts.ts';

export const PODS = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];
export const PBX = '10.0.0.9';
export const ONE_ADDRESS = '198.51.100.1';
export const DOMAIN = 'sip.example';
export const PHONES = '192.168.7.2';
export const PODS_GATEWAY = '10.0.0.1';
/** Where the PBX sends its requests. */
export const INTERNAL_ADDRESS = { address: PODS_GATEWAY, port: 5070 };
const PHONES_GATEWAY = '192.168.7.1';
export const NAT = '198.51.100.200';

/** Runs a program with its own network, mounts and processes, all of which end with it. */
export const UNSHARE_OPTIONS = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];

export type Host = 'balancer' | 'phones' | 'pods' | 'router';

export function createHosts(folder: string): void {
  if (process.pid !== 1) throw new Error(`this program needs unshare ${UNSHARE_OPTIONS.join(' ')}`);
  execFileSync('mount', ['-t', 'tmpfs', 'none', '/run']);
  replaceFile(folder, 'hosts', `127.0.0.1 localhost\n${ONE_ADDRESS} ${DOMAIN}\n`);
  replaceFile(folder, 'resolv.conf', 'nameserver 127.0.0.1\n');
  ip('netns attach pods 1', 'link set lo up');
  for (const host of ['balancer', 'router', 'phones']) ip(`netns add ${host}`, `-n ${host} link set lo up`);
  link(['pods', 'eth0', [PBX, ...PODS]], ['balancer', 'inside', [PODS_GATEWAY]]);
  link(['balancer', 'outside', [ONE_ADDRESS]], ['router', 'outside', [NAT]]);
  link(['router', 'inside', [PHONES_GATEWAY]], ['phones', 'eth0', [PHONES]]);
  ip(
    `route add default via ${PODS_GATEWAY}`,
    `-n balancer route add default via ${NAT}`,
    `-n phones route add default via ${PHONES_GATEWAY}`,
    '-n router route add blackhole default',
    'netns exec router sysctl -q net.ipv4.ip_forward=1',
    // The PBX shares this host with the pods, so its datagrams come back from the balancer with a local source.
    'netns exec pods sysctl -q net.ipv4.conf.eth0.accept_local=1',
  );
  nft(
    'router',
    `table ip router {
      chain from_phones { type nat hook postrouting priority 100; ip saddr ${PHONES} snat to ${NAT} random; }
      chain to_phones { type filter hook forward priority 0; iifname "outside" ct state new drop; }
      chain arriving { type filter hook input priority 0; ip daddr ${NAT} drop; ip saddr != ${ONE_ADDRESS} drop; }
    }`,
  );
  nft(
    'pods',
    `table ip pods {
      chain arriving { type filter hook input priority 0; }
      chain leaving { type filter hook output priority 0; }
    }`,
  );
}

/** Returns the address of a new trunk, whose firewall admits only the one address. */
export function addTrunk(index: number, acceptsConnections: boolean): string {
  const address = `198.51.100.${100 + index}`;
  ip(`-n router address add ${address}/24 dev outside`);
  if (!acceptsConnections) nft('router', `add rule router arriving ip daddr ${address} ct state new drop`);
  return address;
}

/** Drops all packets to and from a pod, as if its node were switched off. */
export function unplug(pod: string): void {
  nft('pods', `add rule pods arriving ip daddr ${pod} drop; add rule pods leaving ip saddr ${pod} drop`);
}

export function nft(host: Host, rules: string): void {
  execFileSync('ip', ['netns', 'exec', host, 'nft', rules]);
}

export function replaceFile(folder: string, name: string, text: string): void {
  writeFileSync(join(folder, name), text);
  execFileSync('mount', ['--bind', join(folder, name), join('/etc', name)]);
}
