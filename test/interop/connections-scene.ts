/** Leaves three connections to the recipe's HAProxy alone: that of a vanished phone, one without a TLS handshake, and that of a quiet call. */
import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { Phone } from '../../workbench/phones/phone.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { pause, until } from '../../workbench/until.ts';
import { ip } from '../sipp/nat-hosts.ts';
import { Balancer } from './balancer.ts';
import { Endpoint } from './endpoint.ts';
import { createHosts, INTERNAL_ADDRESS, NAT, nft, ONE_ADDRESS, PBX } from './hosts.ts';
import { startPods, TOKEN } from './pods.ts';

const NAT_FORGETS_AFTER_SECONDS = 50;
const QUIET_MS = 70_000;
const WITHIN_MS = 35_000;

const folder = tmpdir();
createHosts(folder);
ip(
  `netns exec router sysctl -q net.netfilter.nf_conntrack_tcp_timeout_established=${NAT_FORGETS_AFTER_SECONDS}`,
);
const [vanished, quiet] = [0, 1].map((index) => new Endpoint('Sofia-SIP, TCP', 'callee', index));
const pbx = await Phone.open({ address: PBX, port: 5060, transport: 'TCP' });
const pods = await startPods([vanished, quiet], folder);
await new Balancer(folder, false).useAllPods();

async function register(endpoint) {
  endpoint.start(folder);
  await until(() => endpoint.count('registered') > 0, WITHIN_MS, 'the registration');
}

/** The ports from which the phones' NAT is connected to HAProxy. */
function portsOfPhones() {
  const command = ['netns', 'exec', 'balancer', 'ss', '-Htn', 'state', 'established', 'dst', NAT];
  return execFileSync('ip', command, { encoding: 'utf8' }).match(/\d+(?=\s*$)/gm) ?? [];
}

function outcomeOf(condition, ifTrue, ifFalse) {
  return until(condition, WITHIN_MS, ifTrue).then(
    () => ifTrue,
    () => ifFalse,
  );
}

await register(vanished);
const [vanishedPort] = portsOfPhones();
vanished.program.freeze();
const rule = `tcp sport ${vanishedPort} drop`;
nft('balancer', `table ip vanished { chain arriving { type filter hook input priority 0; ${rule}; }; }`);
const withoutHandshake = connect(5061, ONE_ADDRESS).resume();
await register(quiet);
const call = pbx.place(INTERNAL_ADDRESS, quiet.account.user);
await until(() => call.state === 'answered', WITHIN_MS, 'the call');
const portsBefore = portsOfPhones();
// The phone would otherwise hold its NAT open with keep-alives of its own.
quiet.program.freeze();
await pause(QUIET_MS);
void call.bye();
quiet.program.signal('SIGCONT');

const report = {
  quietCall: await outcomeOf(() => quiet.count('ended') > 0, 'BYE arrived', 'BYE lost'),
  hasReconnected: portsOfPhones().some((port) => !portsBefore.includes(port)),
  vanished: await outcomeOf(() => !portsOfPhones().includes(vanishedPort), 'freed', 'open'),
  withoutHandshake: await outcomeOf(() => withoutHandshake.closed, 'freed', 'open'),
  status: execFileSync(REHOME, ['status', '-o', 'wide', '--url', pods.map(({ url }) => url).join()], {
    encoding: 'utf8',
    env: { ...process.env, REHOME_TOKEN: TOKEN },
  }),
};
process.stdout.write(JSON.stringify(report), () => process.exit());
