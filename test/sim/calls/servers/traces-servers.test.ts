import { beforeEach, describe, expect, it } from '@jest/globals';
import { describeViolations } from '../judge.ts';
import type { CallEnds } from '../endpoints/people.ts';
import type { SipText } from '../endpoints/sip-text.ts';
import { STATE, type Agent } from './agent.ts';
import { ServerWorld } from './server-world.ts';
import type { StrictSession } from './strict-session.ts';

/** Longer than the probes need to find a server lost. */
const DETECTED_MS = 5_000;
/** After this time, a server ends a dialog whose 2xx has got no ACK. */
const NO_ACK_MS = 33_000;

let servers: ServerWorld;
let call: CallEnds;
let first: Agent;
let second: Agent;

beforeEach(async () => {
  servers = new ServerWorld(1);
  [first, second] = servers.agents;
  await servers.run.run(4_000);
  call = servers.call('A', { ringMs: 20 });
  await servers.run.run(1_000);
});

/** Runs until a server or the caller has sent or received a message like this. */
async function until(matches: (message: SipText, endpoint: string) => boolean): Promise<void> {
  const { wire } = servers.run.sip;
  const from = wire.length;
  for (let steps = 0; steps < 40_000; steps++) {
    if (
      wire
        .slice(from)
        .some(({ endpoint, message }) => message.call === call.name && matches(message, endpoint))
    )
      return;
    await servers.run.run(0.25);
  }
  throw new Error('there is no such message');
}

/** The servers that have the call while its caller is still there, and then all that the judge finds after its end. */
async function outcome(): Promise<string[]> {
  const where = call.caller?.isOver
    ? ['the caller is gone']
    : servers.serversOf(call).map(({ address }) => address);
  return [...where, ...describeViolations({ violations: await servers.finish() })];
}

const STEPS: [step: string, matches: Parameters<typeof until>[0]][] = [
  ['the new server rings', (message) => message.isInitial && message.isRequest],
  ['the new server has answered', (message) => message.isInitial && message.isSuccess],
  [
    'the new server has its ACK',
    (message, endpoint) => message.method === 'ACK' && endpoint === second.address,
  ],
  [
    'the caller has accepted',
    (message) => message.isSuccess && message.toTag === call.caller?.state.local.split('tag=')[1],
  ],
];

describe.each([
  [
    'is lost',
    () => {
      servers.kill(first);
    },
  ],
  [
    'drains',
    () => {
      servers.drain(first);
    },
  ],
])('Trace 43: a server %s', (_, strike) => {
  it('and its call goes on at the next one, with one CDR for both', async () => {
    strike();
    await servers.run.run(DETECTED_MS);
    expect(await outcome()).toEqual([second.address]);
    expect(servers.run.cdrs).toMatchObject([{ cause: 'bye', servers: [first.address, second.address] }]);
  });

  it.each(STEPS)('and the pod dies when %s', async (_step, matches) => {
    strike();
    await until(matches);
    servers.run.world.node('A').crash();
    await servers.run.run(NO_ACK_MS);
    const byes = servers.run.sip.wire.filter(
      ({ endpoint, message }) => endpoint === second.address && message.method === 'BYE',
    );
    expect(byes.filter(({ message }) => message.cseq < 1_000)).toEqual([]);
    expect(await outcome()).toEqual([second.address]);
  });

  it.each(STEPS)('and the caller hangs up when %s', async (_step, matches) => {
    strike();
    await until(matches);
    call.caller?.hangUp();
    await servers.run.run(1_000);
    expect(servers.serversOf(call)).toEqual([]);
    expect(describeViolations({ violations: await servers.finish() })).toEqual([]);
  });
});

describe('Trace 44: a pod and a server die together', () => {
  beforeEach(() => {
    servers.kill(first);
    servers.run.world.node('A').crash();
  });

  it('and the call goes on at others', async () => {
    await servers.run.run(DETECTED_MS + 2_000);
    expect(await outcome()).toEqual([second.address]);
  });

  it('and the server is back at once, without the call', async () => {
    first.start();
    await servers.run.run(DETECTED_MS);
    expect(await outcome()).toEqual([second.address]);
  });
});

describe('Trace 45: a replacement meets the endpoints', () => {
  it('a hold that has gone to the dead server gets 491, and reaches the next one', async () => {
    servers.kill(first);
    call.caller?.reinvite('sendonly');
    await servers.run.run(DETECTED_MS + 5_000);
    const offers = servers.run.sip.wire.filter(
      ({ endpoint, isSent, message }) =>
        endpoint === second.address && !isSent && message.method === 'INVITE',
    );
    expect(offers.at(-1)?.message.body).toContain('a=sendonly');
    expect(await outcome()).toEqual([second.address]);
  });

  it('a server that withdraws its consent while the next one rings keeps the call', async () => {
    servers.drain(first);
    await until((message) => message.isInitial && message.isRequest);
    first.dialogsOf(call.name)[0]?.send('INFO', [[STATE, '']]);
    await servers.run.run(2_000);
    expect(await outcome()).toEqual([first.address]);
  });

  it('a withdrawal survives the pod', async () => {
    first.dialogsOf(call.name)[0]?.send('INFO', [[STATE, '']]);
    await until((message) => message.method === 'INFO' && message.isSuccess);
    servers.run.world.node('A').crash();
    servers.kill(first);
    await servers.run.run(DETECTED_MS + 2_000);
    expect([call.caller?.isOver, servers.serversOf(call)]).toEqual([true, []]);
    expect(servers.run.cdrs).toMatchObject([{ cause: 'server_lost', servers: [first.address] }]);
  });

  it('a caller that refuses the new server stays with the draining one', async () => {
    (call.caller?.session as StrictSession).boundTo = '10.0.9.1';
    servers.drain(first);
    await servers.run.run(5_000);
    call.caller?.reinvite('sendonly');
    await servers.run.run(1_000);
    expect(await outcome()).toEqual([first.address]);
    expect(servers.run.cdrs).toMatchObject([{ servers: [first.address] }]);
  });
});

it('a request of a replaced server that the re-INVITE has overtaken is not repeated in the name of the new one', async () => {
  const { sip } = servers.run;
  const { conditions } = sip;
  servers.drain(first);
  await until((message) => message.isInitial && message.isRequest);
  servers.calleeOf(call)?.send('INFO');
  // The pod's first copy of the INFO is lost.
  sip.conditions = { ...conditions, loss: 1 };
  await servers.run.run(10);
  sip.conditions = conditions;
  await servers.run.run(2_000);
  expect(sip.wire.some(({ isSent, message }) => isSent && message.status === 500)).toBe(true);
  expect(await outcome()).toEqual([second.address]);
});

it('Trace 74: an owner that is cut off as a new server answers leaves the call with one server', async () => {
  servers.kill(first);
  await until(STEPS[0][1]);
  const { world } = servers.run;
  for (const pod of ['B', 'C']) {
    world.network.cut('A', pod);
    world.network.cut(pod, 'A');
    world.node('A').closed(pod, 'error');
  }
  await servers.run.run(2 * DETECTED_MS);
  world.network.healAll();
  await servers.run.run(NO_ACK_MS);
  expect(servers.serversOf(call)).toHaveLength(1);
  expect(call.caller?.isOver).toBe(false);
  expect(
    servers.run.sip.wire.filter(
      ({ isSent, message }) => isSent && message.isRequest && message.method === 'BYE',
    ),
  ).toEqual([]);
});
