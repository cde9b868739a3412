import { randomBytes } from 'node:crypto';
import { formatHostPort } from '../common/host-port.ts';
import { SIP_PORT } from '../common/transport.ts';
import { HTTP_PORT, MESH_PORT } from '../schema/resources/pod-ports.ts';
import { formatTarget, type TargetAddress } from '../schema/routing/target-address.ts';
import { LOCAL_CONFIG } from './find-pods.ts';

const INSIDE_PORT = 5070;

/** What `rehome init` is told. */
export interface Setup {
  cluster: string;
  machines: { pod: string; address: string; advertised: string | undefined }[];
  trunk: TargetAddress[];
  /** The addresses and networks from which the trunk may call. */
  trunkSources: string[];
  servers: TargetAddress[];
}

export const UNIT = `[Unit]
Description=Rehome SIP proxy
Wants=network-online.target
After=network-online.target
# At boot, its address may come late.
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/env rehome proxy --config ${LOCAL_CONFIG}
# The check lets "systemctl reload" fail if the file has problems.
ExecReload=/usr/bin/env rehome proxy --config ${LOCAL_CONFIG} --check
ExecReload=/bin/kill -HUP $MAINPID
User=rehome
StateDirectory=rehome
WorkingDirectory=/var/lib/rehome
Restart=on-failure
RestartSec=1
# The config has problems, or the cluster has given this proxy up.
RestartPreventExitStatus=2 3
# Time for a drain with the default settings.
TimeoutStopSec=143
LimitNOFILE=65536
# The journal must not drop CDRs.
LogRateLimitIntervalSec=0

# It can write only to its StateDirectory. For a port below 1024, name CAP_NET_BIND_SERVICE here and in AmbientCapabilities.
CapabilityBoundingSet=
NoNewPrivileges=yes
StateDirectoryMode=0700
UMask=0077
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
RemoveIPC=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM

[Install]
WantedBy=multi-user.target
`;

/** The config of each machine by the name of its pod, with a fresh key and fresh tokens. */
export function configsOf({ cluster, machines, servers, trunk, trunkSources }: Setup): Map<string, string> {
  const [key, token, adminToken] = [newSecret(), newSecret(), newSecret()];
  const members = machines.map(
    ({ address, pod }) => `    - { pod: ${pod}, mesh: '${formatHostPort(address, MESH_PORT)}' }`,
  );
  const configOf = ({ address, advertised, pod }: Setup['machines'][number]): string => `cluster: '${cluster}'
pod: ${pod}
dataDir: /var/lib/rehome/${pod}
roster:
  members:
${members.join('\n')}
mesh:
  keys: # whoever knows this key can read and take over calls
    - { id: first, secret: '${key}' }
http:
  bind: '${formatHostPort(address, HTTP_PORT)}'
  token: '${token}' # REHOME_TOKEN for all commands but hangup and restart
  adminToken: '${adminToken}' # also for those
listeners:
  - name: outside
    bind: '${address}'
    port: ${SIP_PORT}
    transports: [UDP, TCP]
    sources: ${listOf(trunkSources)} # who may call
    advertise: { address: '${advertised ?? address}' } # behind NAT, the public address
  - name: inside
    bind: '${address}'
    port: ${INSIDE_PORT}
    transports: [UDP, TCP]
    sources: ${listOf(servers.map((server) => server.address))}
routes:
  - { from: outside, to: servers, via: inside }
  - { from: inside, to: trunk, via: outside }
targets:
  - name: servers
    addresses: ${listOf(servers.map(formatTarget))}
    balance: LeastCalls
    probe: {}
  - name: trunk
    addresses: ${listOf(trunk.map(formatTarget))}
`;
  return new Map(machines.map((machine) => [machine.pod, configOf(machine)]));
}

/** What is left to do by hand. */
export const STEPS = `Copy each folder to its machine, where rehome has to be installed for all users. Run this in it, as root:

  useradd --system --user-group rehome
  install -D -m 640 -g rehome config.yaml ${LOCAL_CONFIG}
  install -m 644 rehome.service /etc/systemd/system/
  systemctl enable --now rehome

Open these ports: ${SIP_PORT} for the trunk, ${INSIDE_PORT} for the servers and ${MESH_PORT} between the machines (UDP and TCP),
and ${HTTP_PORT} (TCP) between the machines and for those who run commands.
Then "sudo rehome status" on any of them shows the cluster.
`;

function newSecret(): string {
  return randomBytes(24).toString('hex');
}

function listOf(texts: readonly string[]): string {
  return JSON.stringify([...new Set(texts)]);
}
