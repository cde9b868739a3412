/** Puts endpoints through one failure of the pod that has their flows. The argument is a `Scene`, and the output its `Report`, both as JSON. */
import { tmpdir } from 'node:os';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { pause, until } from '../../workbench/until.ts';
import { untilReplicated } from '../sipp/replication.ts';
import { Balancer } from './balancer.ts';
import { Endpoint, type Role } from './endpoint.ts';
import { holdBy, resumeBy, type Holder, type HoldFault } from './holds.ts';
import { createHosts, INTERNAL_ADDRESS, PBX, PODS, unplug } from './hosts.ts';
import { KINDS } from './kinds.ts';
import type { Failure } from './manual.ts';
import { startPods } from './pods.ts';

export interface Scene {
  readonly kinds: readonly string[];
  readonly failure: Failure;
  /** How long nobody sends a request after the pod is gone, in ms. */
  readonly quietMs: number;
  /** Which end of each call hangs up. */
  readonly hangsUp: Role;
  /** HAProxy leads TCP to node ports, as in front of a Service. */
  readonly hasNodePorts?: true;
  /** HAProxy is reloaded before the failure. */
  readonly isReloaded?: true;
  /** The PBX holds each call just as the pod goes. */
  readonly pbxHolds?: true;
  /** This side holds each call before the failure, and resumes it after the quiet time. */
  readonly heldBy?: Holder;
}

export type Outcome = 'BYE arrived' | 'BYE lost' | 'dropped' | 'hold failed' | 'next call failed' | HoldFault;

export interface Report {
  readonly calls: { kind: string; role: Role; outcome: Outcome }[];
  /** Who has got a message that was for another endpoint. */
  readonly strays: string[];
}

const START_MS = 90_000;
/** Longer than a transaction. */
const REQUEST_MS = 35_000;

const scene = JSON.parse(process.argv[2]) as Scene;
const folder = tmpdir();
createHosts(folder);
const endpoints = scene.kinds
  .flatMap((kind) =>
    (KINDS[kind].onlyCalls ? ['caller'] : ['caller', 'callee']).map((role) => ({ kind, role })),
  )
  .map(({ kind, role }, index) => new Endpoint(kind, role, index));
/** A customer who never reconnects. The others have the same public address, and must not get its requests. */
const absent = new Endpoint('Sofia-SIP, TCP', 'callee', endpoints.length);
const all = [...endpoints, absent];
const pbx = await Phone.open({ address: PBX, port: 5060 });
const pods = await startPods(all, folder);
const [victim] = pods;
const failedHolds = new Set<PhoneCall>();

function atPbx({ account }: Endpoint): PhoneCall {
  return pbx.named(account.user);
}

async function beginCall(endpoint: Endpoint): Promise<void> {
  const { expires, user } = endpoint.account;
  endpoint.start(folder);
  await until(() => endpoint.count(expires > 0 ? 'registered' : 'ready') > 0, START_MS, `${user} to log in`);
  if (endpoint.role === 'caller') endpoint.perform('call');
  else pbx.place(INTERNAL_ADDRESS, user);
  const isUp = (): boolean => endpoint.count('up') > 0 && atPbx(endpoint)?.state === 'answered';
  await until(isUp, REQUEST_MS, `the call of ${user}`);
}

async function failPod(): Promise<void> {
  if (scene.failure === 'lost node') unplug(PODS[0]);
  victim.signal(scene.failure === 'drain' ? 'SIGTERM' : 'SIGKILL');
  await victim.ended();
  if (scene.pbxHolds) await Promise.all(endpoints.map(atPbx).map(hold));
  const hasLeft = (call: PhoneCall): boolean => call.state === 'ended' || call.ledger.reinvites().length > 0;
  await until(() => pbx.calls.every(hasLeft), START_MS, 'the PBX to be re-homed');
}

async function hold(call: PhoneCall): Promise<void> {
  if ((await call.hold()).status !== 200) failedHolds.add(call);
}

async function endCall(endpoint: Endpoint): Promise<Outcome> {
  const call = atPbx(endpoint);
  if (call.state === 'ended' || endpoint.count('ended') > 0) return 'dropped';
  if (failedHolds.has(call)) return 'hold failed';
  const fault = scene.heldBy && (await resumeBy(scene.heldBy, endpoint, call));
  if (fault) return fault;
  if (endpoint.role === scene.hangsUp) endpoint.perform('bye');
  else void call.bye();
  try {
    await until(() => call.state === 'ended' && endpoint.count('ended') > 0, REQUEST_MS, 'the BYE');
  } catch {
    return 'BYE lost';
  }
  if (endpoint.role === 'caller') return 'BYE arrived';
  const next = pbx.place(INTERNAL_ADDRESS, endpoint.account.user);
  const status = await Promise.race([next.established, pause(REQUEST_MS)]);
  return status === 200 ? 'BYE arrived' : 'next call failed';
}

/** Each stack logs the messages that it gets, and each message names its account. */
function straysAt(endpoint: Endpoint): string[] {
  return all
    .filter((other) => other !== endpoint && endpoint.program.output.includes(other.account.user))
    .map((other) => `${endpoint.account.user} got a message for ${other.account.user}`);
}

const balancer = new Balancer(folder, scene.hasNodePorts === true);
await balancer.useFirstPod();
// One at a time, since starting all stacks at once would stall the pods.
for (const endpoint of all) await beginCall(endpoint);
if (scene.heldBy) await Promise.all(endpoints.map((each) => holdBy(scene.heldBy, each, atPbx(each))));
await balancer.useAllPods();
await untilReplicated(pods);
if (scene.isReloaded) await balancer.reload();
absent.program.freeze();
await failPod();
await pause(scene.quietMs);
void atPbx(absent).bye();
pbx.place(INTERNAL_ADDRESS, absent.account.user);
const calls = await Promise.all(
  endpoints.map(async (each) => ({ kind: each.title, role: each.role, outcome: await endCall(each) })),
);
const report: Report = { calls, strays: endpoints.flatMap(straysAt) };
process.stdout.write(JSON.stringify(report), () => process.exit());
