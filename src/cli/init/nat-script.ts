import { SIP_PORT } from '../../common/transport.ts';
import { STATS_ADDRESS } from './haproxy-file.ts';
import type { Machine } from './machine.ts';
import { INSIDE_PORT, type Balancer } from './setup.ts';

/** Where the script is installed. */
export const NAT_PROGRAM = '/usr/local/sbin/rehome-nat';

/** The file `rehome-nat.service`. */
export const NAT_UNIT = `[Unit]
Description=UDP and source NAT for the Rehome SIP proxies
After=network.target nftables.service
StartLimitIntervalSec=0

[Service]
ExecStart=${NAT_PROGRAM}
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;

const BODY = String.raw`# Prints the addresses on its input as the end of a rule, such as "2 map { 0: 10.0.0.11, 1: 10.0.0.13, }".
as_map() {
  awk '{ map = map sprintf(" %d: %s,", count++, $1) } END { if (count) print count " map {" map " }" }'
}

# In the statistics of HAProxy, column 18 is the status and column 74 the address.
ready_pods() {
  curl --silent --noproxy '*' --max-time 1 'http://${STATS_ADDRESS}/;csv' |
    awk -F, '$1 == "pods" && $18 ~ /^UP/ && sub(/:.*/, "", $74) { print $74 }' | as_map
}

# SIP over UDP is translated without connection tracking. So every pod can send from the one port, and no entry outlives a pod.
load_rules() {
  nft -f - <<RULES
table ip rehome
delete table ip rehome
table ip rehome {
  chain to_pods {
    ip daddr set jhash ip saddr . udp sport mod $1
  }
  chain arriving {
    type filter hook prerouting priority raw
    ip daddr $outside udp dport { $outside_ports } notrack jump to_pods
    ip daddr $inside udp dport { $inside_ports } notrack jump to_pods
    ip saddr { $pods } udp sport { $outside_ports, $inside_ports } notrack
  }
  chain datagrams {
    type filter hook postrouting priority mangle
    ip saddr { $pods } udp sport { $outside_ports } ip saddr set $outside
    ip saddr { $pods } udp sport { $inside_ports } ip saddr set $inside
  }
  chain connections {
    type nat hook postrouting priority srcnat
    ip saddr { $pods } snat to $outside
  }
}
RULES
  echo 1 >/proc/sys/net/ipv4/ip_forward
  echo "loaded the rules"
  applied=
}

# Until HAProxy answers, all pods count as ready.
map=$(ready_pods) || true
[[ -n $map ]] || map=$(tr , '\n' <<<"$pods" | as_map)
load_rules "$map"
while sleep 0.5; do
  # A reload of the firewall may have removed all rules.
  nft list chain ip rehome to_pods >/dev/null 2>&1 || load_rules "$map"
  ready=$(ready_pods) || continue
  if [[ -z $ready || $ready == "$applied" ]]; then continue; fi
  map=$ready
  nft "flush chain ip rehome to_pods; add rule ip rehome to_pods ip daddr set jhash ip saddr . udp sport mod $map" || continue
  echo "UDP goes to $map"
  applied=$map
done
`;

/** The file `nat.sh` of the balancer. */
export function natScript(proxies: readonly Machine[], { inside, outside }: Balancer): string {
  return `#!/usr/bin/env bash
# Leads UDP to the pods that HAProxy finds ready, and gives all that they send the balancer's address. Written by "rehome init".
# It runs as root beside HAProxy, on the machine that is the pods' gateway, and must keep running. It needs nftables and curl.
set -euo pipefail

# Separate several pods or ports by commas.
pods=${proxies.map(({ host }) => host).join(',')}
outside=${outside}
outside_ports=${SIP_PORT}
inside=${inside}
inside_ports=${INSIDE_PORT}

${BODY}`;
}
