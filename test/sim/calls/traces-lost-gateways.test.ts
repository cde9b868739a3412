import { describe, expect, it } from '@jest/globals';
import { ACCOUNT_TABLE, WITH_ACCOUNTS } from './all/accounts.ts';
import { CallWorld } from './call-world.ts';
import { LOGIN } from './endpoints/login.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { alongPath } from './endpoints/phones.ts';
import { expectCleanEnd, expectDigits } from './path-world.ts';
import { fieldFor, targetOf } from './peers/peer-plan.ts';
import { PeerWorld } from './peers/peer-world.ts';
import { REGISTERS } from './peers/registrars.ts';
import { addressOf, PBX, PHONES, podAt } from './sip-network.ts';
import { SiteWorld } from './sites/site-world.ts';

const RINGS = { status: 200, provisional: [100, 180], isQuiet: true };

/** A new call goes to the pod with the flow of its first target, so only a later target needs a gateway. */
const SILENT = { name: 'silent', addresses: ['198.51.100.77:5060'] };
const SILENT_MS = 4_000;

/** Each of these returns a world, and a function that places a call whose INVITE leaves through a gateway. */
async function registeredPod(habits, usesTcp) {
  const plan = { id: 1, habits, usesTcp };
  const targets = [
    { name: 'pbx', addresses: [PBX] },
    { ...targetOf(plan), ...REGISTERS },
  ];
  const run = await PeerWorld.with([plan], { settings: { targets } });
  await run.run(10_000);
  const owner = run.calls.pods.find((pod) => !run.calls.proxy(pod).pod.targetRegistrations.reports[0]);
  return toPeer(run, owner);
}

async function brokenPath(usesTcp) {
  const run = await PeerWorld.with([
    { id: 1, habits: ['admitsSomePods'], pods: ['B', 'C'], usesTcp },
    { id: 2, habits: ['admitsSomePods'], pods: ['A'], usesTcp },
  ]);
  await run.run(10_000);
  const fields = [fieldFor(run.peers[0].plan)];
  const place = (wishes) =>
    run.calls.people.call(
      { ...RINGS, to: addressOf('A', PHONES), fields, ...wishes },
      run.peers[1].running[0],
    );
  return { place, run, world: run.calls };
}

function toPeer(run, owner) {
  const fields = [fieldFor(run.peers[0].plan)];
  const { people } = run.calls;
  const place = (wishes) =>
    people.call({ ...RINGS, to: addressOf(owner, PBX), fields, ...wishes }, people.pbx);
  return { place, run, world: run.calls };
}

async function otherSite() {
  const routes = [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['INVITE', 'REGISTER'] } }];
  const run = await SiteWorld.start({ settings: { routes, targets: [{ name: 'pbx', addresses: [PBX] }] } });
  const { people } = run.calls;
  people.phones.register('alice', addressOf('A', PHONES));
  await run.run(1_000);
  const value = JSON.stringify({ reason: 'test', to: 'ams' });
  await run.steered.order('A', { kind: 'cordonSite', name: 'fra', value });
  await run.run(15_000);
  const toPhone = { ...RINGS, ...alongPath(people.pbx.paths.get('alice')), to: addressOf('C', PBX) };
  return { place: (wishes) => people.call({ ...toPhone, ...wishes }, people.pbx), run, world: run.calls };
}

async function phoneFlow(usesTcp) {
  const routes = [{ from: 'trunk', to: 'silent', overflow: ['phones'], via: 'public' }];
  const targets = [{ name: 'pbx', addresses: [PBX] }, SILENT, { name: 'phones', account: LOGIN.username }];
  const habits = { ...PLAIN_HABITS, usesTcp };
  const layout = { transports: ['UDP', 'TCP'], habits, forPhones: WITH_ACCOUNTS };
  const world = new CallWorld(1, 3, { routes, targets }, { ...layout, accountTables: () => ACCOUNT_TABLE });
  const { people } = world;
  world.sip.addMiddleboxes(
    (endpoint) => (endpoint === PHONES ? { admitsOnlyFlows: true, correctsContact: true } : undefined),
    () => world.pods,
  );
  await world.run(4_000);
  const registerAt = (pod) => people.phones.register(LOGIN.username, addressOf(pod, PHONES), 'pods.test');
  registerAt('B');
  await world.run(1_000);
  const place = (wishes) => people.call({ ...RINGS, to: addressOf('A', PBX), ...wishes }, people.pbx);
  const afterLoss = () => world.world.network.after(2_500, () => registerAt('C'));
  return { afterLoss, delayMs: SILENT_MS, place, run: world, world };
}

const GATEWAYS = [
  ['the registered pod, over UDP', () => registeredPod(['registersSlowly'], false)],
  ['the registered pod of a strict carrier, over UDP', () => registeredPod(['forbidsUnregistered'], false)],
  [
    'the registered pod of a strict carrier, over TCP',
    () => registeredPod(['trustsRegisteredConnection'], true),
  ],
  ['the gateway around a broken path, over UDP', () => brokenPath(false)],
  ['the gateway around a broken path, over TCP', () => brokenPath(true)],
  ["the pod of another site that has a phone's flow", otherSite],
  ["the pod with a phone's flow, over UDP", () => phoneFlow(false)],
  ["the pod with a phone's flow, over TCP", () => phoneFlow(true)],
];

/** The INVITEs that have begun a dialog at the callee, without their retransmissions. */
function invitesOf({ sip }, { name }) {
  const invites = sip.tap.filter(
    ({ isSent, message }) => !isSent && message.isRequest && message.isInitial && message.call === name,
  );
  const toCallee = invites.filter(({ endpoint }) => endpoint !== SILENT.addresses[0]);
  return [...new Map(toCallee.map((each) => [each.message.branch, each])).values()];
}

/** Places a call, and ends its gateway after half a second. A lost machine closes no connection. */
async function loseGateway(start, wishes, isMachineLost) {
  const { afterLoss, delayMs = 0, place, run, world } = await start();
  const call = place({ ...wishes, cancelAfterMs: delayMs + (wishes.cancelAfterMs ?? 60_000) });
  await run.run(delayMs + 500);
  const gateway = podAt(invitesOf(world, call)[0].pod);
  expect(world.proxy(gateway).pod.calls.size).toBe(0);
  world.world.node(gateway).crash(isMachineLost);
  afterLoss?.();
  await run.run(22_000);
  return { call, world };
}

describe.each(GATEWAYS)('Trace 180: a call rings through %s, and that pod is lost:', (_name, start) => {
  it('a callee who picks up meanwhile is connected, and not called again', async () => {
    const { call, world } = await loseGateway(start, { ringMs: 2_000 }, true);
    expect(invitesOf(world, call).length).toBe(1);
    await expectDigits(world, [call]);
    await world.run(35_000);
    await expectDigits(world, [call]);
    await expectCleanEnd(world, [call]);
  });

  it('a callee who has not picked up is called once more', async () => {
    const { call, world } = await loseGateway(start, { ringMs: 9_000 }, false);
    expect(invitesOf(world, call).length).toBe(2);
    await expectDigits(world, [call]);
    await expectCleanEnd(world, [call]);
  });

  it('a callee whose CANCEL is lost gets a BYE, and is not called again', async () => {
    const { call, world } = await loseGateway(start, { ringMs: 2_000, cancelAfterMs: 700 }, true);
    expect([invitesOf(world, call).length, call.caller, call.callee.isOver]).toEqual([1, undefined, true]);
    expect(world.cdrs).toMatchObject([{ status: 487 }]);
  });
});

it('Trace 180: the party of a transfer who picks up while the registered pod is lost is connected once', async () => {
  const plan = { id: 1, habits: ['forbidsUnregistered'] };
  const targets = [
    { name: 'pbx', addresses: [PBX], transfers: 'Handle' },
    { ...targetOf(plan), ...REGISTERS },
  ];
  const routes = [
    { from: 'public', to: 'pbx', via: 'trunk' },
    { from: 'trunk', to: 'peer1', via: 'public' },
  ];
  const run = await PeerWorld.with([plan], { settings: { routes, targets } });
  const { calls: world, peers } = run;
  await run.run(10_000);
  const holder = world.pods.find((pod) => world.proxy(pod).pod.targetRegistrations.reports[0]);
  const call = world.call(
    world.pods.find((pod) => pod !== holder),
    { ringMs: 2_000 },
  );
  await run.run(3_000);
  const referrer = call.callee;
  world.people.refer(referrer);
  await run.run(500);
  world.world.node(holder).crash(true);
  await run.run(45_000);
  expect([invitesOf(world, call).length, peers[0].liveDialogs, referrer.isOver]).toEqual([
    2,
    [call.callee],
    true,
  ]);
  await expectDigits(world, [call]);
});

describe('Trace 180: no call is cancelled or asked', () => {
  const methodsOf = ({ sip }, { name }) =>
    sip.wire
      .filter(({ isSent, message }) => !isSent && message.isRequest && message.call === name)
      .map(({ message }) => message.method);

  it('if its gateway only stalls', async () => {
    const { place, run, world } = await registeredPod(['registersSlowly'], false);
    const call = place({ ringMs: 1_000 });
    await run.run(500);
    const gateway = world.world.node(podAt(invitesOf(world, call)[0].pod));
    gateway.pause();
    await run.run(3_000);
    gateway.resume();
    await run.run(15_000);
    expect(methodsOf(world, call)).not.toContain('CANCEL');
    await expectDigits(world, [call]);
  });

  it('if its INVITE was sent to a lost gateway, and has been retransmitted through the next one', async () => {
    const { place, run, world } = await registeredPod(['answersRegisteredPod'], false);
    const holder = world.pods.find((pod) => world.proxy(pod).pod.targetRegistrations.reports[0]);
    world.world.node(holder).crash(true);
    const call = place({ ringMs: 9_000 });
    await run.run(15_000);
    expect(methodsOf(world, call)).not.toContain('CANCEL');
    await expectDigits(world, [call]);
  });
});
