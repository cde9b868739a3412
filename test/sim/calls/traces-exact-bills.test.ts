import { describe, expect, test } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { always, makeOdd } from './odd-peers.ts';
import { SimReceiver } from './sim-receiver.ts';
import { PBX, PHONES } from './sip-network.ts';

const billedMs = ({ answer, lastAlive }) => Date.parse(lastAlive) - Date.parse(answer);

async function start(settings = {}) {
  const run = new CallWorld(1, 3, settings);
  await run.run(10_000);
  return run;
}

describe('a call that reaches its maxDuration', () => {
  const LIMITED = { calls: { maxDuration: '20s' } };

  async function cdrsWith(byes: Record<string, number | 'ignore'>) {
    const run = await start(LIMITED);
    for (const [address, BYE] of Object.entries(byes)) makeOdd(run, address, always({ BYE }));
    run.call('A');
    await run.run(30_000);
    return run.cdrs;
  }

  test('has one exact CDR if both endpoints accept the BYE', async () => {
    const cdrs = await cdrsWith({});
    expect(cdrs).toMatchObject([{ cause: 'max_duration', endGuessed: false, revision: 3 }]);
    expect(Math.floor(billedMs(cdrs[0]) / 1_000)).toBe(20);
  });

  test.each([
    [undefined, 'ignore'],
    [481, undefined],
    [481, 481],
    ['ignore', 481],
    ['ignore', 'ignore'],
    [503, 500],
  ])('is a guess without billable time if its BYEs get %s and %s', async (caller, callee) => {
    const cdrs = await cdrsWith({ [PHONES]: caller, [PBX]: callee });
    expect(cdrs).toMatchObject([{ cause: 'max_duration', durationMs: 20_000, endGuessed: true }]);
    expect(billedMs(cdrs[0])).toBe(0);
  });

  test('reaches the receiver as a guess if its pod dies while the BYEs are open', async () => {
    const run = await start(LIMITED);
    const receiver = new SimReceiver(run.world.network);
    for (const pod of run.pods) receiver.serve(run.proxy(pod));
    const byes = [PHONES, PBX].map((address) => makeOdd(run, address, always({ BYE: 'ignore' })));
    run.call('A');
    while (byes.flat().length === 0) await run.run(100);
    await run.run(500);
    run.world.node('A').crash();
    await run.run(15_000);
    expect(receiver.rows).toMatchObject([{ cause: 'max_duration', endGuessed: true }]);
  });
});

describe('a caller hangs up after its pod has paused for 0.7 s', () => {
  async function isGuessed(afterMs: number, flood: number): Promise<boolean> {
    const run = await start();
    const call = run.call('A');
    await run.run(10_000);
    const stranger = { listener: 'public', transport: 'UDP', address: '198.51.100.7', port: 5060 } as const;
    run.proxy('A').loop.stop(700);
    for (let count = 0; count < flood; count++) run.proxy('A').receive('junk', stranger);
    await run.run(700 + afterMs);
    call.caller.hangUp();
    await run.run(2_000);
    return run.cdrs[0].endGuessed;
  }

  test.each([500, 1_200, 3_600])('its CDR is exact %i ms later', async (afterMs) => {
    expect(await isGuessed(afterMs, 0)).toBe(false);
  });

  test.each([
    [800, true],
    [2_000, false],
  ])('if the socket may have overflowed, its CDR %i ms later is a guess: %s', async (afterMs, endGuessed) => {
    expect(await isGuessed(afterMs, 200)).toBe(endGuessed);
  });
});

describe('a caller that never acknowledges the answer', () => {
  async function unacknowledged(isDeaf: boolean) {
    const run = await start();
    const { phones } = run.people;
    const [send, receive] = [run.proxy('A').receive.bind(run.proxy('A')), phones.receive.bind(phones)];
    run.proxy('A').receive = (text, flow) => text.startsWith('ACK ') || send(text, flow);
    if (isDeaf) phones.receive = (message, from) => message.status === 180 && receive(message, from);
    return { run, call: run.call('A', { cancelAfterMs: 600_000 }) };
  }

  test('is billed no time, as a guess, when the callee gives up', async () => {
    const { run } = await unacknowledged(true);
    await run.run(90_000);
    expect(run.cdrs).toMatchObject([{ diagnosis: 'no_ack', endGuessed: true }]);
    expect(billedMs(run.cdrs[0])).toBe(0);
  });

  test('is billed until its own BYE, as a guess', async () => {
    const { call, run } = await unacknowledged(false);
    await run.run(20_000);
    call.caller.hangUp();
    await run.run(5_000);
    expect(run.cdrs).toMatchObject([{ endGuessed: true }]);
    expect(Math.round(billedMs(run.cdrs[0]) / 1_000)).toBe(20);
  });
});

test.each([
  ['has sent a digit', false],
  ['has sent nothing else', true],
])('while another pod is silent, a short call whose caller %s is a guess: %s', async (_what, endGuessed) => {
  const run = await start();
  run.world.node('C').crash(true);
  await run.run(10_000);
  const call = run.call('A');
  await run.run(1_000);
  if (!endGuessed) call.caller.send('INFO');
  await run.run(1_000);
  call.caller.hangUp();
  await run.run(2_000);
  expect(run.cdrs).toMatchObject([{ endGuessed }]);
});
