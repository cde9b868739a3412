// Three machines in one subnet, each a network namespace, that run the files of `rehome init`. The peers are phones in this process.
import { execFileSync, spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../../scripts/repository.ts';
import { openTcp, openUdp } from '../../workbench/phones/phone-socket.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { ip, link } from '../sipp/nat-hosts.ts';
import { PODS, UNSHARE_OPTIONS } from './hosts.ts';
import { Program } from './program.ts';

export const PBX = '10.0.0.21';
export const WITHIN_MS = 90_000;
export const MACHINES = PODS.map((_address, index) => `edge-${index}`);
const REHOME = join(ROOT, 'bin/rehome');
const processes = new Map();

/** Makes the subnet, in which this process has these addresses. */
export function createMachines(ownAddresses) {
  if (process.pid !== 1) throw new Error(`this program needs unshare ${UNSHARE_OPTIONS.join(' ')}`);
  for (const path of ['/run', '/var/lib']) execFileSync('mount', ['-t', 'tmpfs', 'none', path]);
  ip('netns attach peers 1', 'link set lo up', 'link add lan type bridge', 'link set lan up');
  for (const address of ownAddresses) ip(`address add ${address}/24 dev lan`);
  for (const [index, name] of MACHINES.entries()) addMachine(name, PODS[index]);
}

export function addMachine(name, address) {
  ip(`netns add ${name}`, `-n ${name} link set lo up`);
  link(['peers', name, []], [name, 'eth0', [address]]);
  ip(`link set ${name} master lan`);
}

/** Runs `rehome init`, and returns what it prints. */
export function init(trunk, transport, ...options) {
  const suffix = `:5060;transport=${transport.toLowerCase()}`;
  const peers = ['--trunk', trunk + suffix, '--servers', PBX + suffix];
  const words = ['init', '--machines', PODS.join(), ...peers, ...options, '--dir', tmpdir()];
  return execFileSync(REHOME, words, { encoding: 'utf8' });
}

export function fileOf(machine, name) {
  return join(tmpdir(), machine, name);
}

export function startPod(machine) {
  const command = [REHOME, 'proxy', '--config', fileOf(machine, 'config.yaml')];
  processes.set(machine, new Program(machine, command, fileOf(machine, 'pod.log')));
}

export function killPod(machine) {
  processes.get(machine).stop();
}

export function switchOff(machine) {
  ip(`link set ${machine} nomaster`);
  killPod(machine);
}

export function status(machine, ...options) {
  const words = ['status', '--config', fileOf(machine, 'config.yaml'), ...options];
  return spawnSync(REHOME, words, { encoding: 'utf8' }).stdout;
}

export async function areSettled() {
  const isSettled = async (pod) => (await fetch(`http://${pod}:9090/settledz`).catch(() => undefined))?.ok;
  return (await Promise.all(PODS.map(isSettled))).every(Boolean);
}

/** A phone that sends its calls to `entrance`. Its `responders` are the sources of the responses to the requests that it sent there. */
export async function openPeer(address, transport, entrance) {
  const [asked, responders] = [new Set(), new Set()];
  const branchOf = (text) => /;branch=([^;\s,]+)/.exec(text)?.[1];
  const openSocket = async (at, use) => {
    const receive = (text, from) => {
      if (text.startsWith('SIP/') && asked.has(branchOf(text))) responders.add(from.address);
      use.receive(text, from);
    };
    const socket = await (transport === 'TCP' ? openTcp : openUdp)(at, { ...use, receive });
    const send = (text, to) => {
      if (to.address === entrance.address && !text.startsWith('SIP/')) asked.add(branchOf(text));
      socket.send(text, to);
    };
    return { ...socket, send };
  };
  return {
    entrance,
    phone: await Phone.open({ address, port: 5060, openSocket, keepMessages: true }),
    responders,
  };
}

/** Resolves to the status of the INVITE, and the two ends of the call. */
export async function place(from, to, name) {
  const caller = from.phone.place(from.entrance, name);
  return { status: await caller.established, caller, callee: to.phone.named(name) };
}

export async function hangUp(end, other) {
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

/** Sets up five calls, runs `fail` with them, and returns the status of each request that the peers send in that second and afterwards. */
export async function playFailure(carrier, pbx, fail) {
  const inbound = (name) => place(carrier, pbx, name);
  const outbound = (name) => place(pbx, carrier, name);
  const calls = [];
  for (const [index, begin] of [inbound, outbound, inbound, outbound, inbound].entries())
    calls.push(await begin(`call-${index}`));
  await fail(calls);
  const inThatSecond = await resultsOf({
    'hold of the carrier': async () => (await calls[0].caller.hold()).status,
    'hold of the PBX': async () => (await calls[1].caller.hold()).status,
    'BYE of the carrier': () => hangUp(calls[2].caller, calls[2].callee),
    'BYE of the PBX': () => hangUp(calls[3].caller, calls[3].callee),
    'new call of the carrier': async () => (await inbound('first-inbound')).status,
    'new call of the PBX': async () => (await outbound('first-outbound')).status,
  });
  const afterwards = await resultsOf({
    'BYE in a quiet call': () => hangUp(calls[4].caller, calls[4].callee),
    'new call of the carrier': async () => (await inbound('next-inbound')).status,
    'new call of the PBX': async () => (await outbound('next-outbound')).status,
  });
  return { inThatSecond, afterwards };
}
