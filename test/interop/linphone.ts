import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Account, Driver } from './drivers.ts';
import { DOMAIN } from './hosts.ts';

/** linphonec needs no program of ours: it has commands, and its log shows the events. */
export function linphone(account: Account, folder: string): Driver {
  const { server, transport, user } = account;
  const home = join(folder, user);
  mkdirSync(join(home, '.local/share/linphone'), { recursive: true });
  writeFileSync(join(home, 'rc'), configOf(account, folder));
  return {
    command: ['stdbuf', '-oL', 'linphonec', '-a', '-d', '5', '-c', join(home, 'rc')],
    env: { HOME: home },
    firstLine: 'soundcard use files',
    lines: { call: `call sip:${user}@${server};transport=${transport}`, bye: 'terminate', hold: 'pause' },
    events: {
      registered: /to \[?LinphoneRegistrationOk/,
      up: /to LinphoneCallConnected/,
      ended: /to LinphoneCall(?:End|Error)/,
    },
  };
}

function configOf({ expires, password, port, server, transport, user }: Account, folder: string): string {
  const portFor = (each: string): number => (each === transport ? port : 0);
  return `[sip]
sip_port=${portFor('udp')}
sip_tcp_port=${portFor('tcp')}
sip_tls_port=${portFor('tls')}
use_ipv6=0
default_proxy=0
root_ca=${join(folder, 'ca.crt')}
[rtp]
audio_rtp_port=-1
nortp_timeout=3600
[sound]
echocancellation=0
[storage]
uri=null
[lime]
enabled=0
[net]
dns_srv_enabled=0
[proxy_0]
reg_proxy=<sip:${server};transport=${transport}>
reg_identity=sip:${user}@${DOMAIN}
reg_expires=${expires}
reg_sendregister=1
[auth_info_0]
username=${user}
passwd=${password}
`;
}
