import { HTTP_PORT } from '../../schema/resources/pod-ports.ts';
import type { Machine } from './machine.ts';
import type { FloatingAddress } from './setup.ts';

/** The file `keepalived.conf` of one machine. `proxies` includes that machine. */
export function keepalivedFile(
  { host }: Machine,
  proxies: readonly Machine[],
  { address, device }: FloatingAddress,
): string {
  const peers = proxies.filter((each) => each.host !== host).map((each) => `    ${each.host}\n`);
  // The VRRP router id has to be unique in the subnet, like the last byte of the address.
  const id = Number(address.split('.').at(-1)) || 255;
  return `# Keeps ${address} on a machine whose proxy is ready.
global_defs {
  enable_script_security
  # No group is named, because that of this user differs between distributions.
  script_user nobody
  vrrp_version 3
}

# An unready proxy only lowers the priority of its machine. So the address stays in use even if no proxy is ready.
vrrp_script rehome_ready {
  script "/usr/bin/curl --silent --fail --noproxy ${host} --max-time 3 http://${host}:${HTTP_PORT}/readyz"
  interval 1
  timeout 4
  fall 2
  rise 2
  weight -50
}

# All machines have the same priority, so the address does not return to a machine that comes back.
vrrp_instance rehome {
  state BACKUP
  interface ${device}
  virtual_router_id ${id}
  priority 100
  advert_int 0.5
  unicast_src_ip ${host}
  unicast_peer {
${peers.join('')}  }
  virtual_ipaddress {
    ${address}/32
  }
  track_script {
    rehome_ready
  }
}
`;
}
