/** Runs the unchanged files of `rehome init --balancer`, and switches off the machine that gets the carrier's calls. The argument is the transport. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { pause, until } from '../../workbench/until.ts';
import { ip, link } from '../sipp/nat-hosts.ts';
import { nft, ONE_ADDRESS, PODS, PODS_GATEWAY } from './hosts.ts';
import {
  addMachine,
  areSettled,
  createMachines,
  fileOf,
  init,
  MACHINES,
  openPeer,
  PBX,
  playFailure,
  startPod,
  status,
  switchOff,
  WITHIN_MS,
} from './init-machines.ts';
import { Program } from './program.ts';

const CARRIER = '198.51.100.9';
const transport = process.argv[2];
const at = (file) => fileOf('edge-balancer', file);

function createNetwork() {
  createMachines([PBX]);
  addMachine('balancer', PODS_GATEWAY);
  link(['peers', 'wan', [CARRIER]], ['balancer', 'wan', [ONE_ADDRESS]]);
  for (const name of MACHINES) ip(`-n ${name} route add default via ${PODS_GATEWAY}`);
  nft(
    'peers',
    `table ip carrier {
      chain arriving { type filter hook input priority 0; ip daddr ${CARRIER} ip saddr != ${ONE_ADDRESS} drop; }
      chain leaving { type filter hook output priority 0; ip saddr ${CARRIER} ip daddr != ${ONE_ADDRESS} drop; }
    }`,
  );
}

/** Runs the printed commands that install the balancer's files, and starts what the units would start. Returns the script for UDP. */
function startBalancer(printed) {
  for (const path of ['/etc/haproxy', '/etc/systemd', '/usr/local/sbin'])
    execFileSync('mount', ['-t', 'tmpfs', 'none', path]);
  const installs = printed.slice(printed.indexOf('Copy edge-balancer')).match(/^ +install .*/gm);
  execFileSync('sh', ['-ec', ['mkdir /etc/systemd/system', ...installs].join('\n')], { cwd: at('') });
  new Program('balancer', ['haproxy', '-W', '-db', '-f', '/etc/haproxy/haproxy.cfg'], at('haproxy.log'));
  const [, command] = /^ExecStart=(.*)/m.exec(readFileSync('/etc/systemd/system/rehome-nat.service', 'utf8'));
  return new Program('balancer', command.split(' '), at('nat.log'));
}

createNetwork();
const nat = startBalancer(init(CARRIER, transport, '--balancer', `${ONE_ADDRESS},${PODS_GATEWAY}`));
const carrier = await openPeer(CARRIER, transport, { address: ONE_ADDRESS, port: 5060 });
const pbx = await openPeer(PBX, transport, { address: PODS_GATEWAY, port: 5070 });
MACHINES.forEach(startPod);
const usesAllPods = () => /3 map .*\n$/.test(nat.output);
await until(async () => (await areSettled()) && usesAllPods(), WITHIN_MS, 'the pods and the balancer');

// A reload of the machine's firewall does this.
const before = nat.output;
nft('balancer', 'flush ruleset');
await until(() => nat.output !== before && usesAllPods(), WITHIN_MS, 'the rules to return');
const hasTested = async () => {
  await pause(1_000);
  return status('edge-0', '-o', 'wide').includes('198.51.100.1:5060 over UDP, TCP (leads');
};
await until(hasTested, WITHIN_MS, 'the test of the contact');
await until(areSettled, WITHIN_MS, 'the pods');
const verdict = status('edge-0', '--check');

const results = await playFailure(carrier, pbx, ([{ callee }]) => {
  const [, sender] = /^Via: \S+ ([\d.]+)/m.exec(callee.ledger.entries[0].text);
  switchOff(MACHINES[PODS.indexOf(sender)]);
});
process.stdout.write(JSON.stringify({ verdict, ...results }), () => process.exit());
