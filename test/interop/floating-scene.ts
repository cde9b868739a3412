/** Runs the files of `rehome init --floating` on three machines, and fails the one with the address. The argument is JSON, as in floating.test.ts. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { pause, until } from '../../workbench/until.ts';
import { nft, replaceFile } from './hosts.ts';
import {
  areSettled,
  createMachines,
  fileOf,
  hangUp,
  init,
  killPod,
  MACHINES,
  openPeer,
  PBX,
  place,
  playFailure,
  startPod,
  status,
  switchOff,
  WITHIN_MS,
} from './init-machines.ts';
import { Program } from './program.ts';

const [FLOATING, CARRIER, BEHIND_FIREWALL] = ['10.0.0.10', '10.0.0.9', '10.0.0.8'];
const [OUTSIDE, INSIDE] = [5060, 5070].map((port) => ({ address: FLOATING, port }));

const { failure, groupOfNobody, transport } = JSON.parse(process.argv[2]);

function startMachine(name) {
  const at = (file) => fileOf(name, file);
  const config = readFileSync(at('config.yaml'), 'utf8');
  // A caller that is no trunk, and pods that share their cores with other tests.
  const edited = config.replace('sources: [', `sources: ["${BEHIND_FIREWALL}",`);
  writeFileSync(at('config.yaml'), `${edited}failover: { suspectAfter: 4s, warmUp: false }\n`);
  const options = [
    '--dont-fork',
    '--log-console',
    '--vrrp',
    '--pid',
    at('pid'),
    '--vrrp_pid',
    at('vrrp-pid'),
  ];
  new Program(name, ['keepalived', ...options, '--use-file', at('keepalived.conf')], at('keepalived.log'));
  startPod(name);
}

function holders() {
  const addressesOf = (name) => execFileSync('ip', ['-n', name, 'address'], { encoding: 'utf8' });
  return MACHINES.filter((name) => addressesOf(name).includes(`${FLOATING}/`));
}

async function untilSettled() {
  await until(
    async () => (await areSettled()) && holders().length === 1,
    WITHIN_MS,
    'the pods and the address',
  );
}

createMachines([CARRIER, PBX, BEHIND_FIREWALL]);
const rule = `ip daddr ${BEHIND_FIREWALL} ct state new drop`;
nft('peers', `table ip firewall { chain arriving { type filter hook input priority 0; ${rule}; }; }`);
replaceFile(tmpdir(), 'group', `root:x:0:\n${groupOfNobody}:x:65534:\n`);
// The module of systemd would supply the group of the real machine.
replaceFile(tmpdir(), 'nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files\n');
init(CARRIER, transport, '--floating', FLOATING);
const carrier = await openPeer(CARRIER, transport, OUTSIDE);
const pbx = await openPeer(PBX, transport, INSIDE);
const shielded = await openPeer(BEHIND_FIREWALL, transport, OUTSIDE);
MACHINES.forEach(startMachine);
await untilSettled();
// The pods rebalance once, and the address follows the first ready pod.
await pause(10_000);
await untilSettled();

const { callee, caller } = await place(shielded, pbx, 'shielded');
const before = {
  throughFirewall: await hangUp(callee, caller),
  healthChecks: MACHINES.map((name) =>
    readFileSync(fileOf(name, 'keepalived.log'), 'utf8').includes('(rehome_ready) succeeded'),
  ),
  status: status('edge-0', '-o', 'wide'),
  reportedHolders: /"holders": *\[[^\]]*\]/.exec(status('edge-0', '-o', 'json'))?.[0].match(/edge-\d/g),
  holders: holders(),
};
const results = await playFailure(carrier, pbx, () => {
  before.responders = [...new Set([carrier, pbx, shielded].flatMap(({ responders }) => [...responders]))];
  (failure === 'proxy' ? killPod : switchOff)(holders()[0]);
});
process.stdout.write(JSON.stringify({ ...before, ...results }), () => process.exit());
