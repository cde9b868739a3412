import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { SIP_PORT } from '../../common/transport.ts';
import { HTTP_PORT, MESH_PORT } from '../../schema/resources/pod-ports.ts';
import { LOCAL_CONFIG } from '../pods/find-pods.ts';
import { LOGIN_FOLDER } from './config-files.ts';
import { BROWSER_PORT, CERTIFICATE_FILE } from './haproxy-file.ts';
import { NAT_PROGRAM } from './nat-script.ts';
import { INSIDE_PORT, SECURE_PORT, type Setup } from './setup.ts';

/** What is left to do by hand, as paragraphs. */
export function nextSteps(setup: Setup): string {
  const paragraphs = [
    systemdSteps(setup),
    composeSteps(setup),
    floatingSteps(setup),
    balancerSteps(setup),
    ports(setup),
    ...notes(setup),
  ];
  return paragraphs.filter((each) => each !== '').join('\n');
}

function systemdSteps({ balancer, login, machines }: Setup): string {
  const onlyProxies = machines.some(({ isWitness }) => isWitness) ? ' # not on the witness' : '';
  const folder = `${dirname(LOCAL_CONFIG)}/${LOGIN_FOLDER}`;
  return `Copy ${balancer ? "each pod's folder" : 'each folder'} to its machine, where rehome has to be installed for all users. Run this in it, as root:

  useradd --system --user-group rehome
  install -D -m 640 -g rehome -t ${dirname(LOCAL_CONFIG)} config.yaml environment
${login ? `  install -D -m 640 -g rehome -t ${folder} ${LOGIN_FOLDER}/*${onlyProxies}\n` : ''}  install -m 644 rehome.service /etc/systemd/system/
  systemctl enable --now rehome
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

function floatingSteps({ floating }: Setup): string {
  if (!floating) return '';
  return `On the machine of each proxy, check that its subnet is on the interface ${floating.device}, and run:

  apt-get install keepalived curl    # on Red Hat: dnf install keepalived && setsebool -P keepalived_connect_any 1
  install -m 644 keepalived.conf /etc/keepalived/
  systemctl enable keepalived
  systemctl restart keepalived

Have the trunk and the servers send their calls to ${floating.address}, and accept requests from it and from each machine.
`;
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

function notes({ balancer, floating, trunk, trunkSources }: Setup): string[] {
  const guessesSources = trunkSources.length === 0 && trunk.some(({ address }) => isIP(address) === 0);
  return [
    guessesSources
      ? 'Only the addresses of the name of the trunk may call. If the carrier publishes further networks, use --trunk-sources.\n'
      : '',
    (floating ?? balancer)
      ? ''
      : 'Live calls survive the loss of a machine, but a hold or BYE that is sent to it in that moment can be lost. For machines in\none subnet, --floating or --balancer prevents that.\n',
  ];
}
