import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { SIP_PORT } from '../../common/transport.ts';
import { HTTP_PORT, MESH_PORT } from '../../schema/resources/pod-ports.ts';
import { LOCAL_CONFIG } from '../pods/find-pods.ts';
import { LOGIN_FOLDER } from './config-files.ts';
import { BROWSER_PORT, CERTIFICATE_FILE } from './haproxy-file.ts';
import { NAT_PROGRAM } from './nat-script.ts';
import { RELAY_CONFIG, RTP_PORTS } from './rtpengine-file.ts';
import { INSIDE_PORT, SECURE_PORT, type Setup } from './setup.ts';

/** What is left to do by hand, as paragraphs. */
export function nextSteps(setup: Setup): string {
  const paragraphs = [
    systemdSteps(setup),
    relaySteps(setup),
    composeSteps(setup),
    floatingSteps(setup),
    balancerSteps(setup),
    innerSteps(setup),
    relayPorts(setup),
    ports(setup),
    ...notes(setup),
  ];
  return paragraphs.filter((each) => each !== '').join('\n');
}

function systemdSteps({ balancer, login, machines, relays }: Setup): string {
  const onlyProxies = machines.some(({ isWitness }) => isWitness) ? ' # not on the witness' : '';
  const folder = `${dirname(LOCAL_CONFIG)}/${LOGIN_FOLDER}`;
  return `Copy ${balancer || relays.length > 0 ? "each pod's folder" : 'each folder'} to its machine, where rehome has to be installed for all users. Run this in it, as root:

  useradd --system --user-group rehome
  install -D -m 640 -g rehome -t ${dirname(LOCAL_CONFIG)} config.yaml environment
${login ? `  install -D -m 640 -g rehome -t ${folder} ${LOGIN_FOLDER}/*${onlyProxies}\n` : ''}  install -m 644 rehome.service /etc/systemd/system/
  systemctl enable --now rehome
`;
}

function relaySteps({ image, relays }: Setup): string {
  const folders = relays.flatMap(({ folder, interfaces }) => (interfaces ? folder : []));
  const unknown = relays.flatMap(({ control, interfaces }) => (interfaces ? [] : control));
  const steps = `For the media relays, run this in ${folders.join(', ')} on their machines, as root${image === undefined ? '' : ', unless you use Docker Compose'}:

  apt-get install --no-install-recommends rtpengine-daemon    # Debian 13 has version 12.5, which is recommended
  install -m 644 rtpengine.conf ${RELAY_CONFIG}
  systemctl enable rtpengine-daemon
  systemctl restart rtpengine-daemon
`;
  const hint = `No rtpengine.conf was written for ${unknown.join(', ')}. To get one, name one relay for each machine by its IP address.
If it runs on no pod's machine, add its public address to --public, after those of the machines.
`;
  return [folders.length > 0 && steps, unknown.length > 0 && hint].filter(Boolean).join('\n');
}

function relayPorts({ relays }: Setup): string {
  if (relays.length === 0) return '';
  const controls = [...new Set(relays.map(({ port }) => port))].join(' or ');
  return `On each relay, open ${RTP_PORTS.min} to ${RTP_PORTS.max} (UDP) for the audio of the trunk and the servers. Open ${controls} (UDP) only for the proxies.\n`;
}

function innerSteps({ floating, innerContact }: Setup): string {
  if (innerContact === undefined) return '';
  const balancing = `Have your load balancer lead ${innerContact}:${INSIDE_PORT} (UDP and TCP) to that port of each proxy whose /readyz on port ${HTTP_PORT} answers 200.
It must keep the addresses of the senders.\n`;
  return `${floating ? '' : balancing}Have the servers send their calls to ${innerContact}, and accept requests from it and from each machine.
Have the trunk send its calls to the public addresses of the machines.
`;
}

function composeSteps({ image }: Setup): string {
  if (image === undefined) return '';
  return `To use Docker Compose instead, put the image ${image} on each machine, and run this in the folder, as root:

  chown -R 1000:1000 .
  docker compose up -d

Then run each command as "docker compose exec rehome rehome status".
`;
}

function floatingSteps({ floating, innerContact }: Setup): string {
  if (!floating) return '';
  const peers = `\nHave the trunk and the servers send their calls to ${floating.address}, and accept requests from it and from each machine.\n`;
  return `On the machine of each proxy, check that its subnet is on the interface ${floating.device}, and run:

  apt-get install keepalived curl    # on Red Hat: dnf install keepalived && setsebool -P keepalived_connect_any 1
  install -m 644 keepalived.conf /etc/keepalived/
  systemctl enable keepalived
  systemctl restart keepalived
${innerContact === undefined ? peers : ''}`;
}

function balancerSteps({ balancer, cluster }: Setup): string {
  if (!balancer) return '';
  const { inside, outside, tlsName } = balancer;
  const certificate = `  install -m 600 sip.pem ${CERTIFICATE_FILE}    # your certificate for ${tlsName ?? ''}, followed by its key\n`;
  const secure = `, and ${SECURE_PORT} and ${BROWSER_PORT} (TCP); also open ${SECURE_PORT} (TCP) on the proxies`;
  return `Copy ${cluster}-balancer to the machine that has ${[...new Set([outside, inside])].join(' and ')}. Run this in it, as root:

  apt-get install haproxy nftables curl    # on Red Hat: dnf install haproxy nftables && setsebool -P haproxy_connect_any 1
  install -m 644 haproxy.cfg /etc/haproxy/
${tlsName === undefined ? '' : certificate}  install -m 755 nat.sh ${NAT_PROGRAM}
  install -m 644 rehome-nat.service /etc/systemd/system/
  systemctl enable haproxy rehome-nat
  systemctl restart haproxy rehome-nat

Make ${inside} the default gateway of each proxy's machine, and let the balancer's firewall forward packets to and from them.
On the balancer, open ${SIP_PORT} and ${INSIDE_PORT} (UDP and TCP)${tlsName === undefined ? '' : secure}.
Have the trunk send its calls to ${outside}:${SIP_PORT}, and accept requests from that address.
Have the servers send theirs to ${inside}:${INSIDE_PORT}, and accept requests from the balancer and from each machine.
`;
}

function ports({ balancer, floating }: Setup): string {
  return `Open these ports: ${SIP_PORT} for the trunk, ${INSIDE_PORT} for the servers and ${MESH_PORT} between the machines (UDP and TCP),
and ${HTTP_PORT} (TCP) between the machines and for those who run commands.${balancer ? ' Open the SIP ports and that port for the balancer too.' : ''}${floating ? ' Also allow VRRP (IP protocol number 112) between the machines.' : ''}
Then "sudo rehome status" on any of them shows the cluster.
`;
}

function notes({ balancer, floating, innerContact, trunk, trunkSources }: Setup): string[] {
  const guessesSources = trunkSources.length === 0 && trunk.some(({ address }) => isIP(address) === 0);
  return [
    guessesSources
      ? 'Only the addresses of the name of the trunk may call. If the carrier publishes further networks, use --trunk-sources.\n'
      : '',
    (floating ?? balancer ?? innerContact)
      ? ''
      : 'Live calls survive the loss of a machine, but a hold or BYE that is sent to it in that moment can be lost. For machines in\none subnet, --floating or --balancer prevents that.\n',
  ];
}
