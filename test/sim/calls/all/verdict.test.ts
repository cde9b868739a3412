import { describe, expect, it } from '@jest/globals';
import { CallWorld } from '../call-world.ts';
import { PLAIN_HABITS } from '../endpoints/phone-dialog.ts';
import { addressOf, PHONES } from '../sip-network.ts';
import { DropTable } from './drop-table.ts';
import { verdictOn, type Verdict } from './verdict.ts';

/** Phones on TCP have a call at A and one at B. A's node is lost, and then they `act`. */
async function afterLoss(act: (run: CallWorld) => Promise<void> | void): Promise<Verdict> {
  const run = new CallWorld(
    1,
    3,
    {},
    { transports: ['UDP', 'TCP'], habits: { ...PLAIN_HABITS, usesTcp: true } },
  );
  await run.run(4_000);
  for (const pod of ['A', 'B']) run.call(pod);
  await run.run(2_000);
  const faults = [{ kind: 'gone', pod: 'A', atMs: run.world.nowMs, untilMs: Infinity, calls: ['call0'] }];
  run.world.node('A').crash(true);
  await act(run);
  await run.run(34_000);
  for (const { caller } of run.people.calls) caller?.hangUp();
  await run.run(1_000);
  return verdictOn({
    ...run.sip,
    scenario: { only: 'gone', traits: new Set(), peers: [], suspectAfterMs: 1_000 },
    faults,
    cdrs: run.cdrs,
    quietCalls: ['call0', 'call1'],
    calmMs: Infinity,
    epochMs: 0,
    deathsMs: new Map(),
    peerCalls: new Map(),
    forwards: new Map(),
    lastingContacts: [],
    unprotected: [],
    relays: [],
    away: [],
    leftovers: [],
    overdue: [],
  });
}

describe('the verdict on a lost node', () => {
  it('excuses a new call that goes there at once, but not one that goes there 4 s later', async () => {
    const { exposures, harms } = await afterLoss(async (run) => {
      run.call('A');
      await run.run(4_000);
      run.call('A');
    });
    expect(harms.map(({ call, exception }) => [call, exception !== undefined])).toEqual([
      ['call2', true],
      ['call3', false],
    ]);
    expect(exposures).toEqual([{ transport: 'TCP on a side', isQuiet: true, isDropped: false }]);
  });

  it('does not excuse a call that stays up because its BYE was lost there', async () => {
    const { harms } = await afterLoss(({ people: { calls } }) => {
      calls[1].caller.state.nextHop = addressOf('A', PHONES);
      calls[1].caller.hangUp();
    });
    const counted = harms.filter(({ exception }) => !exception).map(({ rule }) => rule);
    expect(counted).toContain('a hang-up reaches the other end');
  });

  it('has a hang-up after a lost digit in the table of drops, although an exception covers it', async () => {
    const { exposures, harms } = await afterLoss(({ people }) => people.calls[0].caller.send('INFO'));
    const table = new DropTable();
    table.add('gone', exposures, 1);
    expect(harms.map(({ exception }) => exception)).toContain('the sender of such a request hung up');
    expect(table.markdown).toContain(`| a node is lost |${' 0 of 0 |'.repeat(7)} 1 of 1 | 0 of 0 | 0 of 0 |`);
  });
});
