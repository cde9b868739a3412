import { beforeEach, describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import { describeViolations } from './judge.ts';
import { PBX } from './sip-network.ts';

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

async function expectCallToGoOn(): Promise<void> {
  await run.run(36_000);
  expect([call.caller.isOver, call.callee.isOver]).toEqual([false, false]);
  call.caller.hangUp();
  expect(describeViolations({ violations: await run.finish() })).toEqual([]);
}

describe('Trace 76: a 2xx whose ACK was lost gets another one', () => {
  it('from the next owner, if it is repeated to a pod that has restarted', async () => {
    await holdWithoutAck(300);
    run.world.node('A').crash();
    await run.run(1_000);
    run.world.node('A').start();
    await expectCallToGoOn();
  });

  it('from a pod that is cut off, if the next owner does not know the INVITE', async () => {
    for (const other of ['B', 'C']) {
      run.world.network.cut('A', other);
      run.world.network.cut(other, 'A');
    }
    await holdWithoutAck(6_000);
    await run.run(3_000);
    run.world.network.healAll();
    await expectCallToGoOn();
  });
});

it('Trace 77: a re-INVITE gets a final response if its pod dies right after the 100', async () => {
  call.caller.reinvite('sendonly');
  run.world.runUntil(
    () => run.sip.tap.some(({ message }) => message.status === 100 && message.cseq === 2),
    1_000,
  );
  run.world.node('A').crash();
  await expectCallToGoOn();
});
