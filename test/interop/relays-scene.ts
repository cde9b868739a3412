/** Runs the unchanged files of `rehome init --public --relays` behind a 1:1 NAT, and switches off the machine with a call's relay. */
import { pause, until } from '../../workbench/until.ts';
import { Voice } from '../../workbench/phones/voice.ts';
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
  place,
  startPod,
  status,
  switchOff,
  WITHIN_MS,
} from './init-machines.ts';
import { Program } from './program.ts';

const CARRIER = '198.51.100.9';
const PUBLIC = PODS.map((address) => address.replace('10.0.0', '203.0.113'));
const PACKETS = 25;

/** The carrier reaches only the public addresses, and only the ports that the command has printed. */
function createNetwork(printed) {
  const [, first, last] = /open (\d+) to (\d+) \(UDP\)/.exec(printed);
  const mapOf = (from, to) =>
    `map { ${from.map((address, index) => `${address}: ${to[index]}`).join(', ')} }`;
  createMachines([PBX]);
  addMachine('gateway', PODS_GATEWAY);
  link(['peers', 'wan', [CARRIER]], ['gateway', 'wan', [ONE_ADDRESS]]);
  ip(`route add 203.0.113.0/24 via ${ONE_ADDRESS}`, 'netns exec gateway sysctl -q net.ipv4.ip_forward=1');
  for (const name of MACHINES) ip(`-n ${name} route add default via ${PODS_GATEWAY}`);
  nft(
    'gateway',
    `table ip cloud {
      chain arriving { type nat hook prerouting priority dstnat; iifname wan dnat to ip daddr ${mapOf(PUBLIC, PODS)}; }
      chain firewall { type filter hook forward priority 0; iifname wan udp dport != { 5060, ${first}-${last} } drop; }
      chain leaving { type nat hook postrouting priority srcnat; oifname wan snat to ip saddr ${mapOf(PODS, PUBLIC)}; }
    }`,
  );
  nft(
    'peers',
    `table ip peers {
      chain leaving {
        type filter hook output priority 0;
        ip saddr ${CARRIER} ip daddr != 203.0.113.0/24 drop; ip saddr ${PBX} ip daddr != 10.0.0.0/24 drop;
      }
    }`,
  );
}

function startRelay(machine) {
  const command = [
    'rtpengine',
    '--foreground',
    '--log-stderr',
    '--config-file',
    fileOf(machine, 'rtpengine.conf'),
  ];
  return new Program(machine, command, fileOf(machine, 'relay.log'));
}

/** Resolves to whether each of these ends goes on to hear the other one. */
function hear(voices) {
  const hears = (voice) => {
    const wanted = voice.heard + PACKETS;
    return until(() => voice.heard >= wanted, 30_000, 'audio').then(
      () => true,
      () => false,
    );
  };
  return Promise.all(voices.map(hears));
}

createNetwork(
  init(CARRIER, 'UDP', '--public', PUBLIC.join(), '--relays', PODS.map((pod) => `${pod}:2223`).join()),
);
const carrier = await openPeer(CARRIER, 'UDP', { address: PUBLIC[0], port: 5060 });
const pbx = await openPeer(PBX, 'UDP', { address: PODS[1], port: 5070 });
const relays = MACHINES.map(startRelay);
MACHINES.forEach(startPod);
await until(areSettled, WITHIN_MS, 'the pods');
await until(
  () => pause(500).then(() => status('edge-0', '--check').startsWith('OK')),
  WITHIN_MS,
  'a sound status',
);

const calls = [await place(carrier, pbx, 'inbound'), await place(pbx, carrier, 'outbound')];
const voices = await Promise.all(
  calls.flatMap(({ callee, caller }) => [Voice.start(caller), Voice.start(callee)]),
);
const before = await hear(voices);
const lost = PUBLIC.findIndex((address) => voices[0].destination.startsWith(`${address}:`));
switchOff(MACHINES[lost]);
relays[lost].stop();
await pause(200);
const after = await hear(voices);
const networks = voices.map(({ destination }) => destination.replace(/\.\d+:\d+$/, ''));
process.stdout.write(JSON.stringify({ before, after, networks }), () => process.exit());
