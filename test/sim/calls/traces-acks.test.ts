import { beforeEach, describe, expect, it } from '@jest/globals';
import { useCallFile } from '../call-file.ts';
import { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import { describeViolations } from './judge.ts';
import { PBX, podAt } from './sip-network.ts';

let run: CallWorld;
let call: CallEnds;

beforeEach(async () => {
  run = new CallWorld(1);
  await run.run(4_000);
  call = run.call('A');
  await run.run(1_000);
});

/** The caller sends a re-INVITE, and the PBX gets no ACK for this time. */
async function holdWithoutAck(forMs: number): Promise<void> {
  const { pbx } = run.people;
  run.sip.connect(PBX, {
    receive: (message, from) => {
      if (message.method !== 'ACK') pbx.receive(message, from);
    },
  });
  call.caller.reinvite('sendonly');
  await run.run(forMs);
  run.sip.connect(PBX, pbx);
}

/** What the judge finds if the call goes on beyond all timeouts. */
async function harm(): Promise<string[]> {
  await run.run(36_000);
  expect([call.caller.isOver, call.callee.isOver]).toEqual([false, false]);
  call.caller.hangUp();
  return describeViolations({ violations: await run.finish() });
}

describe('Trace 76: a 2xx whose ACK was lost gets another one', () => {
  it('from the next owner, if it is repeated to a pod that has restarted', async () => {
    await holdWithoutAck(300);
    run.world.node('A').crash();
    await run.run(1_000);
    run.world.node('A').start();
    expect(await harm()).toEqual([]);
  });

  it('from a pod that is cut off, if the next owner does not know the INVITE', async () => {
    for (const other of ['B', 'C']) {
      run.world.network.cut('A', other);
      run.world.network.cut(other, 'A');
    }
    await holdWithoutAck(6_000);
    await run.run(3_000);
    run.world.network.healAll();
    expect(await harm()).toEqual([]);
  });
});

describe('Trace 77: a re-INVITE that has just been passed on gets a final response', () => {
  function passOn(): void {
    call.caller.reinvite('sendonly');
    run.world.runUntil(() => run.sip.tap.some(({ isSent, message }) => !isSent && message.cseq === 2), 1_000);
  }

  it('if its pod dies', async () => {
    passOn();
    run.world.node('A').crash();
    expect(await harm()).toEqual([]);
  });

  it('if all pods restart, and no call file has it', async () => {
    const { network } = run.world;
    const nodes = run.pods.map((pod) => run.world.node(pod));
    const files = nodes.map((node) => useCallFile(node, network));
    await run.run(2_000);
    passOn();
    for (const node of nodes) node.crash();
    for (const [index, node] of nodes.entries()) {
      node.start();
      useCallFile(node, network, files[index].pieces);
    }
    expect(await harm()).not.toContainEqual(expect.stringContaining('no final response'));
  });
});

it('Trace 78: a 2xx that has waited at a stalled pod does not lead the endpoint back there', async () => {
  call.caller.send('UPDATE');
  run.world.runUntil(
    () => run.sip.tap.some(({ isSent, message }) => !isSent && message.method === 'UPDATE'),
    1_000,
  );
  run.proxy('A').loop.stop(4_000);
  await run.run(6_000);
  expect([run.podOf(call.caller)]).toEqual(run.actors(call));
  expect(await harm()).toEqual([]);
});

it('Trace 79: a pod that wakes up without its call does not fire the retransmissions that are overdue', async () => {
  run.sip.connect(PBX, { receive: () => undefined });
  call.callee.reinvite('sendonly');
  call.caller.send('INFO');
  await run.run(100);
  const { calls, legService } = run.proxy('A').pod;
  legService.answers.repeat(calls.withCallId(call.name));
  run.proxy('A').loop.stop(3_000);
  const { length } = run.sip.tap;
  await run.run(3_200);
  const sent = run.sip.tap.slice(length).filter(({ isSent, pod }) => !isSent && podAt(pod) === 'A');
  expect(sent.map(({ message }) => String(message)).filter((text) => /^(?:200|INFO)/.test(text))).toEqual([]);
});

it('Trace 79: a pod that wakes up without its call ignores the repeats of a 2xx that have waited for it', async () => {
  await holdWithoutAck(300);
  run.proxy('A').loop.stop(4_000);
  const { length } = run.sip.tap;
  await run.run(5_000);
  expect(run.sip.tap.slice(length).filter(({ isSent, pod }) => !isSent && podAt(pod) === 'A')).toEqual([]);
  expect(await harm()).toEqual([]);
});
