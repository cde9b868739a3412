/** Runs the files of `rehome init --floating` on three machines, and switches off the one with the address. The argument is the transport. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../../scripts/repository.ts';
import { openTcp, openUdp } from '../../workbench/phones/phone-socket.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { pause, until } from '../../workbench/until.ts';
import { ip, link } from '../sipp/nat-hosts.ts';
import { nft, PODS, UNSHARE_OPTIONS } from './hosts.ts';
import { Program } from './program.ts';

const [FLOATING, CARRIER, PBX, BEHIND_FIREWALL] = ['10.0.0.10', '10.0.0.9', '10.0.0.21', '10.0.0.8'];
const [OUTSIDE, INSIDE] = [5060, 5070].map((port) => ({ address: FLOATING, port }));
const WITHIN_MS = 90_000;
const REHOME = join(ROOT, 'bin/rehome');

const transport = process.argv[2];
const folder = tmpdir();
const machines = PODS.map((_address, index) => `edge-${index}`);
/** The sources of the responses to requests that went to the floating address. */
const responders = new Set();

function createHosts() {
  if (process.pid !== 1) throw new Error(`this program needs unshare ${UNSHARE_OPTIONS.join(' ')}`);
  execFileSync('mount', ['-t', 'tmpfs', 'none', '/run']);
  execFileSync('mount', ['-t', 'tmpfs', 'none', '/var/lib']);
  ip('netns attach peers 1', 'link set lo up', 'link add lan type bridge', 'link set lan up');
  for (const address of [CARRIER, PBX, BEHIND_FIREWALL]) ip(`address add ${address}/24 dev lan`);
  for (const [index, name] of machines.entries()) {
    ip(`netns add ${name}`, `-n ${name} link set lo up`);
    link(['peers', name, []], [name, 'eth0', [PODS[index]]]);
    ip(`link set ${name} master lan`);
  }
  const rule = `ip daddr ${BEHIND_FIREWALL} ct state new drop`;
  nft('peers', `table ip firewall { chain arriving { type filter hook input priority 0; ${rule}; }; }`);
}

function startMachine(name) {
  const at = (file) => join(folder, name, file);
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
  return new Program(name, [REHOME, 'proxy', '--config', at('config.yaml')], at('pod.log'));
}

function holders() {
  const addressesOf = (name) => execFileSync('ip', ['-n', name, 'address'], { encoding: 'utf8' });
  return machines.filter((name) => addressesOf(name).includes(`${FLOATING}/`));
}

async function untilSettled() {
  const isSettled = async (pod) => (await fetch(`http://${pod}:9090/settledz`).catch(() => undefined))?.ok;
  const areSettled = async () => (await Promise.all(PODS.map(isSettled))).every(Boolean);
  await until(
    async () => (await areSettled()) && holders().length === 1,
    WITHIN_MS,
    'the pods and the address',
  );
}

function openPhone(address) {
  const asked = new Set();
  const branchOf = (text) => /;branch=([^;\s,]+)/.exec(text)?.[1];
  const openSocket = async (at, use) => {
    const receive = (text, from) => {
      if (text.startsWith('SIP/') && asked.has(branchOf(text))) responders.add(from.address);
      use.receive(text, from);
    };
    const socket = await (transport === 'TCP' ? openTcp : openUdp)(at, { ...use, receive });
    const send = (text, to) => {
      if (to.address === FLOATING && !text.startsWith('SIP/')) asked.add(branchOf(text));
      socket.send(text, to);
    };
    return { ...socket, send };
  };
  return Phone.open({ address, port: 5060, openSocket });
}

/** Resolves to the status of the INVITE, and the two ends of the call. */
async function place(from, name) {
  const [to, address] = from === pbx ? [carrier, INSIDE] : [pbx, OUTSIDE];
  const caller = from.place(address, name);
  return { status: await caller.established, caller, callee: to.named(name) };
}

async function hangUp(end, other) {
  const { status } = await end.bye();
  await until(() => other.state === 'ended', 5_000, 'the BYE').catch(() => undefined);
  return other.state === 'ended' ? status : 'BYE lost';
}

/** Starts all acts at once. */
async function resultsOf(acts) {
  return Object.fromEntries(
    await Promise.all(Object.entries(acts).map(async ([name, act]) => [name, await act()])),
  );
}

createHosts();
const suffix = `:5060;transport=${transport.toLowerCase()}`;
const peers = ['--trunk', CARRIER + suffix, '--servers', PBX + suffix];
execFileSync(REHOME, ['init', '--machines', PODS.join(), ...peers, '--floating', FLOATING, '--dir', folder]);
const [carrier, pbx, shielded] = await Promise.all([CARRIER, PBX, BEHIND_FIREWALL].map(openPhone));
const pods = machines.map(startMachine);
await untilSettled();
// The pods rebalance once, and the address follows the first ready pod.
await pause(10_000);
await untilSettled();

const calls = [];
for (const [index, from] of [carrier, pbx, carrier, pbx, carrier, shielded].entries())
  calls.push(await place(from, `call-${index}`));
const throughFirewall = await hangUp(calls[5].callee, calls[5].caller);
const status = execFileSync(
  REHOME,
  ['status', '-o', 'wide', '--config', join(folder, 'edge-0/config.yaml')],
  {
    encoding: 'utf8',
  },
);
const respondersBefore = [...responders];

const [holder] = holders();
ip(`link set ${holder} nomaster`);
pods[machines.indexOf(holder)].stop();
const inThatSecond = await resultsOf({
  'hold of the carrier': async () => (await calls[0].caller.hold()).status,
  'hold of the PBX': async () => (await calls[1].caller.hold()).status,
  'BYE of the carrier': () => hangUp(calls[2].caller, calls[2].callee),
  'BYE of the PBX': () => hangUp(calls[3].caller, calls[3].callee),
  'new call of the carrier': async () => (await place(carrier, 'first-inbound')).status,
  'new call of the PBX': async () => (await place(pbx, 'first-outbound')).status,
});
const afterwards = await resultsOf({
  'BYE in a quiet call': () => hangUp(calls[4].caller, calls[4].callee),
  'new call of the carrier': async () => (await place(carrier, 'next-inbound')).status,
  'new call of the PBX': async () => (await place(pbx, 'next-outbound')).status,
});
const report = { throughFirewall, status, responders: respondersBefore, inThatSecond, afterwards };
process.stdout.write(JSON.stringify(report), () => process.exit());
