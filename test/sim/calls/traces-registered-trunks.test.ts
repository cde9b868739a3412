import { describe, expect, it } from '@jest/globals';
import { targetProblems } from '../../../src/proxy/admin/problems/target-problems.ts';
import { writeResponse } from './endpoints/sip-text.ts';
import {
  expectCleanEnd,
  expectDigits,
  podsWithProblems,
  reinvitesTo,
  sentTo,
  unready,
} from './path-world.ts';
import { fieldFor, publicAddressOf, targetOf } from './peers/peer-plan.ts';
import { PeerWorld } from './peers/peer-world.ts';
import { REGISTERS } from './peers/registrars.ts';
import { addressOf, PBX, podAt } from './sip-network.ts';

const STRICT = ['answersRegisteredPod', 'forbidsUnregistered', 'failsUnregistered', 'allowsOneBinding'];
const CARRIERS = [
  ...STRICT.flatMap((habit) => [false, true].map((usesTcp) => [habit, usesTcp])),
  ['trustsRegisteredConnection', true],
];

const trunkOf = (run) => publicAddressOf(run.peers[0].plan);
const reportOf = (run, pod) => run.calls.proxy(pod).pod.targetRegistrations.reports[0];
const holders = (run, pods = run.calls.pods) => pods.filter((pod) => reportOf(run, pod)?.registered);
const others = (run, pod) => run.calls.pods.filter((each) => each !== pod);
const waitOf = (run, pod) => run.calls.proxy(pod).pod.departure.cordonWait?.reason;
const cordon = (run, pod) => run.order(pod, { kind: 'cordon', name: pod, value: 'test' });
const sendersOf = (run, method) =>
  [...new Set(sentTo(run.calls, trunkOf(run), method).map(({ pod }) => pod))].sort();

async function withCarrier(habits, plan = {}, register = {}) {
  const whole = { id: 1, habits, ...plan };
  const targets = [
    { name: 'pbx', addresses: [PBX] },
    { ...targetOf(whole), register: { ...REGISTERS.register, expiresSeconds: 60, ...register } },
  ];
  const run = await PeerWorld.with([whole], { settings: { targets } });
  await run.run(10_000);
  return run;
}

/** One outbound call at each pod, and one inbound call. */
async function callAll(run, pods = run.calls.pods) {
  const [peer] = run.peers;
  const calls = [...pods.map((pod) => run.callTo(peer, pod)), run.callFrom(peer, holders(run, pods)[0])];
  await run.run(500);
  expect(calls.filter(({ caller }) => !caller)).toEqual([]);
  return calls;
}

/** From now on, the carrier gives each request of a method the status that `statusFor` returns: 0 for silence, or undefined for the usual one. */
function screenRequests(run, method, statusFor) {
  const { sip } = run.calls;
  sip.watchers.add((entry) => {
    const { isSent, message, pod } = entry;
    const status =
      entry.endpoint === trunkOf(run) && !isSent && message.method === method
        ? statusFor(podAt(pod), message)
        : undefined;
    if (status === undefined) return;
    sip.lost.push(entry);
    if (status > 0) sip.surroundings(trunkOf(run)).send(writeResponse(message, status, { toTag: 'r' }), pod);
  });
}

const screenRegisters = (run, statusFor) => screenRequests(run, 'REGISTER', statusFor);

describe.each(CARRIERS)('a carrier with the habit %s; TCP: %s;', (habit, usesTcp) => {
  it('Trace 172: gets the first call of each pod from the registered pod, and nothing is reported', async () => {
    const run = await withCarrier([habit], { usesTcp, isProbed: true });
    const calls = await callAll(run);
    await run.run(60_000);
    await expectDigits(run.calls, calls);
    const problems = run.calls.pods.flatMap((name) => {
      const { pod } = run.calls.proxy(name);
      return [
        ...targetProblems({ ...pod, targetTls: { failures: { reports: [] } } }),
        ...pod.scarceTargets.list,
      ];
    });
    expect([problems, podsWithProblems(run.calls), unready(run.calls)]).toEqual([[], [], []]);
    expect([sendersOf(run, 'INVITE'), reinvitesTo(run.calls, trunkOf(run))]).toEqual([holders(run), []]);
    expect(calls.slice(0, 3).flatMap((call) => run.calls.actors(call))).toEqual(['A', 'B', 'C']);
    await expectCleanEnd(run.calls, calls);
  });

  it('Trace 173: keeps all calls when the registered pod dies, although its REGISTER is slow', async () => {
    const run = await withCarrier([habit, 'registersSlowly'], { usesTcp });
    const calls = await callAll(run);
    const [dead] = holders(run);
    const living = others(run, dead);
    run.calls.world.node(dead).crash();
    await run.run(300);
    const during = living.map((pod) => run.callTo(run.peers[0], pod));
    await run.run(5_000);
    await expectDigits(run.calls, [...calls, ...during]);
    const next = holders(run, living);
    expect(calls.slice(0, 3).map(({ callee }) => run.calls.podOf(callee))).toEqual([
      ...next,
      ...next,
      ...next,
    ]);
    await run.restart(dead);
    await run.run(1_500);
    const later = await callAll(run);
    await run.run(30_000);
    expect(holders(run)).toEqual(next);
    await expectCleanEnd(run.calls, [...calls, ...during, ...later]);
  });

  it('Trace 174: loses no call or request while each pod is cordoned, and while each is restarted', async () => {
    const run = await withCarrier([habit, 'registersSlowly'], { usesTcp });
    const calls = await callAll(run);
    const statuses = [];
    const traffic = { at: 'A', isOn: true };
    const step = () => {
      if (!traffic.isOn) return;
      calls[0].caller.send('INFO', [], (status) => statuses.push(status));
      if (statuses.length % 3 === 0) calls.push(run.callTo(run.peers[0], traffic.at));
      run.peers[0].after(170, step);
    };
    step();
    for (const pod of run.calls.pods) {
      [traffic.at] = others(run, pod);
      await cordon(run, pod);
      await run.run(6_000);
      expect([holders(run).length, holders(run, [pod]), waitOf(run, pod)]).toEqual([1, [], undefined]);
      await run.order(pod, { kind: 'cordon', name: pod });
      await run.run(3_000);
    }
    traffic.isOn = false;
    await run.run(3_000);
    for (const pod of run.calls.pods) {
      await run.stop(pod);
      await run.restart(pod);
      await expectDigits(run.calls, calls);
      await run.run(5_000);
    }
    expect([...new Set(statuses)]).toEqual([200]);
    await expectCleanEnd(run.calls, calls);
  });
});

describe('Trace 173: when the registered pod dies,', () => {
  it('a re-home that was refused before a very late REGISTER is repeated at once, and the PBX has not waited', async () => {
    const run = await withCarrier(['forbidsUnregistered']);
    const [dead] = holders(run);
    const call = run.callFrom(run.peers[0], dead);
    await run.run(1_000);
    const untilMs = run.calls.world.nowMs + 7_000;
    screenRegisters(run, () => (run.calls.world.nowMs < untilMs ? 0 : undefined));
    run.calls.world.node(dead).crash();
    await run.run(2_000);
    expect([reinvitesTo(run.calls, PBX).length, reinvitesTo(run.calls, trunkOf(run)).length]).toEqual([1, 0]);
    await run.run(4_000);
    expect([reinvitesTo(run.calls, trunkOf(run)).length, run.calls.podOf(call.caller)]).toEqual([1, dead]);
    await run.run(3_000);
    expect([run.calls.podOf(call.caller)]).toEqual(holders(run, others(run, dead)));
  });

  it.each([false, true])(
    'a call that rings through it is cancelled, and connects through the next; TCP: %s',
    async (usesTcp) => {
      const run = await withCarrier(['forbidsUnregistered'], { usesTcp });
      const { people, world } = run.calls;
      const [dead] = holders(run);
      const [owner] = others(run, dead);
      const wishes = { ringMs: 4_000, status: 200, provisional: [100, 180], isQuiet: true };
      const call = people.call(
        { ...wishes, to: addressOf(owner, PBX), fields: [fieldFor(run.peers[0].plan)] },
        people.pbx,
      );
      await run.run(500);
      world.node(dead).crash();
      await run.run(12_000);
      await expectDigits(run.calls, [call]);
      expect([sendersOf(run, 'CANCEL'), run.peers[0].liveDialogs.length]).toEqual([
        holders(run, others(run, dead)),
        1,
      ]);
    },
  );
});

describe.each([false, true])('Trace 181: a carrier refuses a BYE; TCP: %s', (usesTcp) => {
  const byesTo = (run) =>
    new Set(sentTo(run.calls, trunkOf(run), 'BYE').map(({ message }) => message.branch));

  it.each(['forbidsUnregistered', 'failsUnregistered', 'answersRegisteredPod'])(
    'with the habit %s while no pod is registered, and gets it again after the next REGISTER',
    async (habit) => {
      const run = await withCarrier([habit], { usesTcp });
      const [dead] = holders(run);
      const calls = others(run, dead).map((pod) => run.callTo(run.peers[0], pod));
      await run.run(1_000);
      const untilMs = run.calls.world.nowMs + 45_000;
      screenRegisters(run, () => (run.calls.world.nowMs < untilMs ? 503 : undefined));
      run.calls.world.node(dead).crash();
      await run.run(1_000);
      for (const { caller } of calls) caller.hangUp();
      await run.run(43_000);
      expect([run.peers[0].liveDialogs.length, byesTo(run).size, run.calls.cdrs.length]).toEqual([2, 2, 2]);
      await run.run(70_000);
      expect([run.peers[0].liveDialogs.length, byesTo(run).size, run.calls.cdrs.length]).toEqual([0, 4, 2]);
    },
  );

  it('while a pod is registered, and never gets it again', async () => {
    const run = await withCarrier(['registersSlowly'], { usesTcp });
    const [holder] = holders(run);
    const call = run.callTo(run.peers[0], others(run, holder)[0]);
    await run.run(1_000);
    screenRequests(run, 'BYE', () => 403);
    const statuses = [];
    call.caller.send('BYE', [], (status) => statuses.push(status));
    await run.run(1_000);
    run.calls.world.node(holder).crash();
    await run.run(70_000);
    expect([statuses, byesTo(run).size]).toEqual([[403], 1]);
  });
});

it('Trace 182: a cordoned pod registers again if the next pod has removed its Contact, and is still refused', async () => {
  const run = await withCarrier(['allowsOneBinding']);
  const [only] = holders(run);
  screenRegisters(run, (pod, message) =>
    pod !== only && Number(message.get('Expires')) > 0 ? 403 : undefined,
  );
  await cordon(run, only);
  await run.run(8_500);
  const calls = others(run, only).map((pod) => run.callTo(run.peers[0], pod));
  await run.run(300);
  expect([waitOf(run, only), holders(run), calls.filter(({ caller }) => !caller)]).toEqual([
    'OnlyPath',
    [only],
    [],
  ]);
});

describe('Trace 175: the registered pod is cordoned,', () => {
  it.each([0, 403])('and stays the gateway while other pods get %i for their REGISTER', async (status) => {
    const run = await withCarrier(['forbidsUnregistered']);
    const calls = await callAll(run);
    const [only] = holders(run);
    const allowed = [only];
    screenRegisters(run, (pod) => (allowed.includes(pod) ? undefined : status));
    await cordon(run, only);
    await run.run(70_000);
    expect([waitOf(run, only), holders(run)]).toEqual(['OnlyPath', [only]]);
    calls.push(...others(run, only).map((pod) => run.callTo(run.peers[0], pod)));
    await run.run(500);
    await expectDigits(run.calls, calls);
    allowed.push(...run.calls.pods);
    await run.run(130_000);
    expect([waitOf(run, only), holders(run).length, holders(run, [only])]).toEqual([undefined, 1, []]);
    await expectCleanEnd(run.calls, calls);
  });

  it.each([0, 503, 403])('and waits for nothing if all pods get %i for their REGISTER', async (status) => {
    const run = await withCarrier(['registersSlowly']);
    const calls = await callAll(run);
    const [former] = holders(run);
    screenRegisters(run, () => status);
    await cordon(run, former);
    await run.run(1_000);
    const during = others(run, former).map((pod) => run.callTo(run.peers[0], pod));
    await run.run(300);
    expect(during.filter(({ caller }) => !caller)).toEqual([]);
    await run.run(8_000);
    expect([waitOf(run, former), reportOf(run, former)]).toEqual([undefined, undefined]);
    await run.stop(former);
    await run.run(7_000);
    await expectDigits(run.calls, [...calls, ...during]);
  });
});

describe('Trace 176: a carrier that accepts all pods', () => {
  it('gets no re-INVITE when another pod than the registered one restarts, and keeps its registration there', async () => {
    const run = await withCarrier(['registersSlowly']);
    const [holder] = holders(run);
    const [stays, restarts] = others(run, holder);
    const call = run.callTo(run.peers[0], stays);
    await run.run(1_000);
    await run.stop(restarts);
    await run.restart(restarts);
    await run.run(3_000);
    expect([holders(run), reinvitesTo(run.calls, trunkOf(run))]).toEqual([[holder], []]);
    await run.run(60_000);
    expect(sentTo(run.calls, trunkOf(run), 'REGISTER').at(-1).pod).toBe(holder);
    await expectCleanEnd(run.calls, [call]);
  });

  it('gets no re-INVITE in a call that it has sent to another pod, when the registration moves', async () => {
    const run = await withCarrier(['registersSlowly']);
    const [holder] = holders(run);
    const call = run.callFrom(run.peers[0], others(run, holder)[0]);
    await run.run(1_000);
    run.calls.world.node(holder).crash();
    await run.run(10_000);
    expect(reinvitesTo(run.calls, trunkOf(run))).toEqual([]);
    await expectDigits(run.calls, [call]);
  });

  it.each([false, true])(
    'keeps the Contact of the registered pod, although it sends from an address that its target lacks; TCP: %s',
    async (usesTcp) => {
      const run = await withCarrier(['registersSlowly', 'farm'], { usesTcp });
      const [holder] = holders(run);
      const call = run.callTo(run.peers[0], others(run, holder)[0]);
      await run.run(1_000);
      const pods = [];
      for (const end of [call.callee, call.caller, call.callee, call.caller]) {
        end.reinvite('sendrecv');
        await run.run(1_000);
        pods.push(run.calls.podOf(call.callee));
      }
      expect(pods).toEqual([holder, holder, holder, holder]);
      await expectCleanEnd(run.calls, [call]);
    },
  );

  it('gets the calls of each pod from that pod with sendFrom: AllPods', async () => {
    const run = await withCarrier(['registersSlowly'], {}, { sendFrom: 'AllPods' });
    const calls = await callAll(run);
    expect(sendersOf(run, 'INVITE')).toEqual(['A', 'B', 'C']);
    await expectCleanEnd(run.calls, calls);
  });

  it('gets the calls of each pod from that pod while its registrar is down', async () => {
    const run = await withCarrier([]);
    screenRegisters(run, () => 0);
    await run.run(61_000);
    const calls = run.calls.pods.map((pod) => run.callTo(run.peers[0], pod));
    await run.run(300);
    expect([holders(run), sendersOf(run, 'INVITE')]).toEqual([[], ['A', 'B', 'C']]);
    await run.run(60_000);
    expect(reinvitesTo(run.calls, trunkOf(run))).toEqual([]);
    await expectCleanEnd(run.calls, calls);
  });

  it('gets another registered pod if the path of the first one breaks', async () => {
    const run = await withCarrier(['registersSlowly']);
    const calls = await callAll(run);
    const [former] = holders(run);
    run.calls.sip.brokenPaths.add(`${former} ${trunkOf(run)}`);
    await run.run(45_000);
    expect([holders(run).length, holders(run, [former]), unready(run.calls)]).toEqual([1, [], []]);
    await expectDigits(run.calls, calls);
  });

  it.each([false, true])('gets a packet from the registered pod every 30 s; TCP: %s', async (usesTcp) => {
    const run = await withCarrier(['registersSlowly'], { usesTcp }, { expiresSeconds: 600 });
    await run.run(100_000);
    const times = ['OPTIONS', 'REGISTER']
      .flatMap((method) => sentTo(run.calls, trunkOf(run), method))
      .filter(({ pod }) => pod === holders(run)[0])
      .map(({ atMs }) => atMs)
      .sort((one, other) => one - other);
    const gaps = [...times.slice(1), run.calls.world.nowMs].map((atMs, index) => atMs - times[index]);
    expect(Math.max(...gaps)).toBeLessThan(30_000);
  });
});

it('Trace 177: an order gives the registration to the pod that gets a call', async () => {
  const run = await withCarrier(['forbidsUnregistered', 'registersSlowly']);
  const calls = await callAll(run);
  for (const to of ['A', 'B', 'A', 'B', 'C']) {
    const move = { id: `to ${to} at ${run.calls.world.nowMs}`, calls: 'id=none', registrations: ['peer1'] };
    for (const pod of run.calls.pods)
      run.calls.proxy(pod).pod.requestedMoves.replace({ ...move, to, startedAtMs: 0 });
    await run.run(5_000);
    expect([holders(run), run.calls.podOf(calls[0].callee)]).toEqual([[to], to]);
    await expectDigits(run.calls, calls);
  }
  await expectCleanEnd(run.calls, calls);
});
