/**
 * Runs the recipe for phones behind NAT in the namespace of the servers, and kills a pod in each of three calls of baresip. Its arguments are
 * the namespace of the phone and its transport. It prints a `NatCall` for each call, one a line.
 */
import process from 'node:process';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { MediaRelay } from '../../workbench/static/media-relay.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { ConfigDocument, PodPlace } from '../../workbench/static/static-config.ts';
import { pause, until } from '../../workbench/until.ts';
import { DnsServer } from '../dns-server.ts';
import { Baresip } from './baresip.ts';
import { Kamailio, PASSWORD } from './kamailio.ts';
import { NAME_SERVER, PHONE, POD_HOSTS, RELAY, ROUTER } from './nat-hosts.ts';
import { PhoneRegistration } from './phone-registration.ts';
import { specOfRecipe } from '../recipe-files.ts';

/** What became of a call. */
export interface NatCall {
  name: string;
  /** From the kill until baresip has a re-INVITE, in ms: that of the call's next owner, or else the hold of the other end. */
  reachedMs: number;
  /** The responses to the hold and the BYE of the other end afterwards. */
  statuses: number[];
}

const [namespace = '', transport = ''] = process.argv.slice(2);
const NETWORK = 1;
const DOMAIN = 'example.com';
const PODS_NAME = 'sip.example.com';
const REGISTRAR = at(NETWORK, 2, 5060);
/** Longer than the 30 s after which Linux forgets an idle flow over UDP. */
const IDLE_MS = 35_000;
const TALK_MS = 2_000;
const WITHIN_MS = 120_000;
const STARTS = 4;
/** The phone registers at the first pod and calls through the second. The third stands in for the load balancer. */
const [PHONES_POD, CALLS_POD, BALANCER] = [0, 1, 2];

function configure(config: ConfigDocument, place: PodPlace): void {
  const { listeners, registrations, routes, targets } = specOfRecipe('phones-behind-nat');
  const binds = [POD_HOSTS[Number(place.pod.at(-1))], place.internal.address];
  const addresses = [hostPort(REGISTRAR), hostPort(RELAY)];
  const balancer = hostPort(at(NETWORK, 11 + BALANCER, 5070));
  config['listeners'] = listeners.map((listener, index) => ({
    ...listener,
    bind: binds[index],
    ...('contact' in listener && { contact: balancer }),
  }));
  config['routes'] = routes;
  config['targets'] = targets.map((each, index) => ({
    ...each,
    service: undefined,
    addresses: [addresses[index]],
  }));
  config['registrations'] = registrations;
  // Other tests share the cores. The end of a process is noticed at once anyway.
  config['failover'] = { suspectAfter: '4s', warmUp: false };
}

/** A pod that starts late gets no shards, and would leave its calls to the others. */
async function startPods(): Promise<StaticCluster> {
  for (let start = 1; start <= STARTS; start++) {
    const cluster = await StaticCluster.start({ callees: [], network: NETWORK, configure });
    await pause(TALK_MS);
    const reports = await Promise.all(cluster.pods.map((pod) => pod.status()));
    if (reports.every((each) => each?.shards.some(({ role }) => role === 'owner'))) return cluster;
    await cluster.stop();
  }
  throw new Error('a pod has no shard');
}

function resolveTo(...pods: readonly number[]): void {
  dns.zone = { [`${PODS_NAME} A`]: pods.map((pod) => POD_HOSTS[pod] ?? '') };
}

/** Each phone has a port of its own, so that the NAT has no flows of an earlier one. */
async function registeredPhone(): Promise<Baresip> {
  resolveTo(PHONES_POD);
  const proxy = `outbound="sip:${PODS_NAME}:5060;transport=${transport}"`;
  phones++;
  const account = `<sip:home${String(phones)}@${DOMAIN}>;auth_pass=${PASSWORD};${proxy};answermode=auto`;
  const nat = { namespace, router: ROUTER, nameServer: NAME_SERVER };
  const baresip = await Baresip.start({ address: PHONE, port: 5060 + phones }, { account, nat });
  await until(() => baresip.output.includes('200 OK'), WITHIN_MS, 'baresip to register');
  return baresip;
}

async function callBaresip(): Promise<PhoneCall> {
  if (transport === 'udp') await pause(IDLE_MS);
  const call = desk.place(REGISTRAR, `home${String(phones)}`);
  const status = await call.established;
  if (status !== 200) throw new Error(`the call to baresip got ${String(status)}`);
  return call;
}

async function callDesk(baresip: Baresip): Promise<PhoneCall> {
  await pause(TALK_MS);
  const before = desk.calls.length;
  resolveTo(CALLS_POD);
  await baresip.command('dial', `sip:desk@${DOMAIN}`);
  await until(() => desk.calls[before]?.state === 'answered', WITHIN_MS, 'the call of baresip');
  resolveTo(PHONES_POD);
  return desk.calls[before];
}

async function run(
  name: string,
  begin: (baresip: Baresip) => Promise<PhoneCall>,
  victim: number,
): Promise<void> {
  const cluster = await startPods();
  const baresip = await registeredPhone();
  try {
    const call = await begin(baresip);
    await pause(TALK_MS);
    resolveTo(PHONES_POD, CALLS_POD, BALANCER);
    const killedMs = performance.now();
    await cluster.pods[victim].kill();
    const ownerLives = begin === callDesk && victim === PHONES_POD;
    const earlyHold = ownerLives ? call.hold() : undefined;
    await until(() => baresip.output.includes('re-INVITE'), WITHIN_MS, 'a re-INVITE');
    const reachedMs = Math.round(performance.now() - killedMs);
    await pause(TALK_MS);
    const statuses = [(await (earlyHold ?? call.hold())).status, (await call.bye()).status];
    await until(() => baresip.output.includes('terminated'), WITHIN_MS, 'the BYE to reach baresip');
    process.stdout.write(`${JSON.stringify({ name, reachedMs, statuses } satisfies NatCall)}\n`);
  } catch (error) {
    throw new Error(`${name}\n${baresip.output}`, { cause: error });
  } finally {
    await baresip.stop();
    await cluster.stop();
  }
}

let phones = 0;
const dns = await DnsServer.open({}, NAME_SERVER);
const desk = await Phone.open({ address: at(NETWORK, 1, 0).address });
const kamailio = new Kamailio(REGISTRAR);
const relay = new MediaRelay(RELAY);
try {
  await new PhoneRegistration(desk, { user: 'desk', domain: DOMAIN, password: PASSWORD }).register(REGISTRAR);
  await run("to the phone, the phone's pod dies", callBaresip, PHONES_POD);
  await run("from the phone, the call's pod dies", callDesk, CALLS_POD);
  await run("from the phone, the phone's pod dies", callDesk, PHONES_POD);
} finally {
  await Promise.all([kamailio.stop(), relay.kill(), desk.close()]);
  dns.close();
}
