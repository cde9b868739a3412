import { beforeEach, describe, expect, it } from '@jest/globals';
import { ACCOUNT_TABLE, WITH_ACCOUNTS } from './all/accounts.ts';
import { CallWorld } from './call-world.ts';
import { LOGIN } from './endpoints/login.ts';
import type { CallEnds } from './endpoints/people.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { writeResponse } from './endpoints/sip-text.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { isNewCall, once } from './rules/history.ts';
import { addressOf, PBX, PHONES, SERVICE } from './sip-network.ts';

let run: CallWorld;

async function start(habits = {}, further = {}): Promise<void> {
  const layout = { transports: ['UDP', 'TCP'], habits: { ...PLAIN_HABITS, usesTcp: true, ...habits } };
  run = new CallWorld(1, 3, {}, { ...layout, ...further });
  await run.run(4_000);
}

/** A call of this owner, whose caller sends to A. */
async function callThroughA(owner: string): Promise<CallEnds> {
  const call = run.call(owner);
  await run.run(1_000);
  call.caller.state.nextHop = addressOf('A', PHONES);
  call.caller.send('INFO');
  await run.run(6_000);
  return call;
}

/** The status that the caller gets for a request if A dies as that leaves for the PBX. The call must outlive all timeouts. */
async function statusAfterDeath(call: CallEnds, method: string, withNode: boolean): Promise<number> {
  let result = 0;
  run.sip.watchers.add(({ endpoint, message }) => {
    if (endpoint !== PBX || message.method !== method) return;
    run.sip.watchers.clear();
    run.world.node('A').crash(withNode);
  });
  const fields = method === 'REFER' ? [['Refer-To', '<sip:other@callee.test>'] as const] : [];
  call.caller.send(method, fields, (status) => (result = status));
  await run.run(35_000);
  expect([call.caller.isOver, call.callee.isOver]).toEqual([false, false]);
  return result;
}

/** Kills A under a call that rings for this time. The caller fails its INVITE with the connection if it `givesUp`. */
async function dieWhileRinging(ringMs: number, withNode: boolean, givesUp = false): Promise<CallEnds> {
  const call = run.call('A', { ringMs });
  await run.run(1_000);
  run.world.node('A').crash(withNode);
  const { message, pod } = run.sip.wire.find(isNewCall);
  if (givesUp) run.people.phones.receive(writeResponse(message, 503), pod);
  await run.run(ringMs + 13_000);
  return call;
}

describe.each([false, true])('a pod with connections dies, with its node: %s', (withNode) => {
  it('Trace 120: the owner finds a BYE that was lost there', async () => {
    await start();
    const call = await callThroughA('B');
    run.world.node('A').crash(withNode);
    call.caller.hangUp();
    await run.run(9_000);
    expect([call.callee.isOver, run.cdrs.map(({ cause }) => cause)]).toEqual([true, ['left']]);
  });

  it.each([1_010, 8_000])('Trace 121: a call that rings for %d ms is connected', async (ringMs) => {
    await start();
    const call = await dieWhileRinging(ringMs, withNode);
    expect([call.caller?.isOver, call.callee?.isOver]).toEqual([false, false]);
  });

  it('Trace 121: nobody is rung again for a caller that has given up', async () => {
    await start();
    await dieWhileRinging(8_000, withNode, true);
    expect(once(run.sip.wire.filter((entry) => !entry.isSent && isNewCall(entry)))).toHaveLength(1);
    expect([run.people.pbx.liveDialogs, run.cdrs.map(({ status }) => status)]).toEqual([[], [503]]);
  });

  it('Trace 121: the callee gets a BYE if such a caller accepts every OPTIONS', async () => {
    await start({ acceptsAllOptions: true });
    const call = await dieWhileRinging(8_000, withNode, true);
    expect(call.callee.isOver).toBe(true);
  });

  it.each([
    ['INFO', 500],
    ['REFER', 202],
    ['UPDATE', 491],
  ])('Trace 122: the next owner answers an open %s with %d', async (method, status) => {
    await start();
    expect(await statusAfterDeath(await callThroughA('A'), method, withNode)).toBe(status);
  });

  it('Trace 122: the owner repeats a response that it has sent through that pod', async () => {
    await start();
    expect(await statusAfterDeath(await callThroughA('B'), 'INFO', withNode)).toBe(200);
  });
});

it('Trace 122: the next owner answers a request whose repeats over UDP go to a lost node', async () => {
  await start({ usesTcp: false });
  expect(await statusAfterDeath(await callThroughA('A'), 'INFO', true)).toBe(500);
});

describe('Trace 122: behind a balancer with source NAT, responses take the path of their leg', () => {
  beforeEach(async () => {
    const contactOf = (_pod, listener) => (listener === 'public' ? SERVICE : undefined);
    await start({}, { contactOf, contactTransports: ['TCP'] });
    run.sip.addMiddleboxes(
      (endpoint) => (endpoint === PHONES ? { resets: true, translatedTo: '203.0.8.1' } : undefined),
      () => run.pods,
    );
  });

  it.each([
    ['INFO', 500],
    ['UPDATE', 491],
  ])('so an open %s gets %d', async (method, status) => {
    const call = run.call('A', { to: SERVICE });
    await run.run(1_000);
    expect(await statusAfterDeath(call, method, true)).toBe(status);
  });

  it('and a BYE that the balancer leads to the lost node after the re-home still ends its call', async () => {
    const call = run.call('A', { to: SERVICE });
    await run.run(1_000);
    run.world.node('A').crash(true);
    await run.run(2_500);
    call.caller.hangUp();
    await run.run(5_000);
    expect(call.callee.isOver).toBe(false);
    await run.run(8_000);
    expect(call.callee.isOver).toBe(true);
  });

  it('so a call rings on', async () => {
    const call = run.call('A', { to: SERVICE, ringMs: 3_000 });
    await run.run(1_000);
    run.world.node('A').crash();
    await run.run(5_000);
    expect([call.caller?.isOver, call.callee?.isOver]).toEqual([false, false]);
  });
});

it('Trace 121: a caller over UDP behind source NAT gets the answer at its Contact', async () => {
  await start(
    { usesTcp: false },
    { contactOf: (_pod, listener) => (listener === 'public' ? SERVICE : undefined) },
  );
  run.sip.addMiddleboxes(
    (endpoint) => (endpoint === PHONES ? { resets: true, translatedTo: '203.0.8.1' } : undefined),
    () => run.pods,
  );
  const call = run.call('A', { to: SERVICE, ringMs: 3_000 });
  await run.run(1_000);
  run.world.node('A').crash();
  await run.run(40_000);
  expect([call.caller?.isOver, call.callee?.isOver]).toEqual([false, false]);
});

it('Trace 121: a partitioned pod passes no answer on while the next owner seeks the caller', async () => {
  await start(
    {},
    {
      contactOf: (_pod, listener) => (listener === 'public' ? SERVICE : undefined),
      contactTransports: ['TCP'],
    },
  );
  run.sip.addMiddleboxes(
    (endpoint) => (endpoint === PHONES ? { admitsOnlyFlows: true } : undefined),
    () => run.pods,
  );
  const call = run.call('A', { to: SERVICE, ringMs: 1_200 });
  await run.run(1_000);
  LASTING_FAILURES.longCut(run, { pod: 'A', forMs: 30_000 });
  await run.run(20_000);
  expect([call.caller, call.callee.isOver]).toEqual([undefined, true]);
});

/** Closes the connection of the phones as their next 2xx to an INVITE arrives, after a 100. They retransmit nothing over another one. */
function closeAtAnswer(isAnswerRead: boolean): void {
  const { middleboxes } = run.sip;
  const reachesPod = middleboxes.reachesPod.bind(middleboxes);
  let lostBranch;
  middleboxes.reachesPod = (flow, message) => {
    if (!message.isSuccess || message.method !== 'INVITE') return reachesPod(flow, message);
    if (lostBranch) return message.branch !== lostBranch;
    lostBranch = message.branch;
    const [address, port] = flow.source.split(':');
    const source = { listener: 'public', transport: 'TCP', address, port: Number(port) };
    flow.process.receive(writeResponse(message, 100).text, source);
    run.world.network.after(0, () => middleboxes.resetAll());
    return isAnswerRead;
  };
}

it.each(['2xx', 'ACK'])(
  'Trace 125: a phone keeps its call if a balancer loses the %s of a re-home',
  async (lost) => {
    await start({}, { forPhones: WITH_ACCOUNTS, accountTables: () => ACCOUNT_TABLE });
    run.configure({ routes: [{ from: 'public', to: 'pbx', via: 'trunk' }] });
    const register = () => run.people.phones.register(LOGIN.username, SERVICE, 'pods.test');
    const onClosed = () => run.world.network.after(2_000, register);
    const access = { admitsOnlyFlows: true, correctsContact: true, sendsOnlyTo: SERVICE, onClosed };
    run.sip.addMiddleboxes(
      (endpoint) => (endpoint === PHONES ? access : undefined),
      () => run.pods,
    );
    register();
    await run.run(1_000);
    const call = run.call('A', { to: SERVICE });
    await run.run(1_000);
    closeAtAnswer(lost === 'ACK');
    expect(run.move(call, 'B')).toBe('A');
    await run.run(40_000);
    expect([call.caller.isOver, call.callee.isOver]).toEqual([false, false]);
  },
);
