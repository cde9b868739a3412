import { describe, expect, test } from '@jest/globals';
import { publicPartOf } from '../../../../../src/dialog/token.ts';
import { MoveTrial } from '../../../../../src/proxy/failover/brake/canary.ts';

const PEER = 'target carrier';
const IDS = ['first', 'second', 'third'];

describe('the trial of calls that come from a carrier and go back to it', () => {
  function afterFirstLegs() {
    const leg = { listener: 'public', target: 'carrier' };
    const calls = IDS.map((id) => ({ record: { id, legs: [leg, leg] } }));
    const trial = new MoveTrial({ pod: 'b' }, calls, [PEER], 0);
    const learn = (leg, result) => {
      for (const id of IDS) trial.learn({ peer: PEER, pod: 'b', call: publicPartOf(id), leg, result });
    };
    learn(0, 'followed');
    return { learn, trial };
  }

  test('is not over when only one leg of each call has followed, however often that is reported', () => {
    const { learn, trial } = afterFirstLegs();
    learn(0, 'followed');
    expect(trial.isOver(0)).toBe(false);
  });

  test.each(['followed', 'dropped'])('is over when the other legs have the result %s', (result) => {
    const { learn, trial } = afterFirstLegs();
    learn(1, result);
    expect([trial.isOver(0), trial.decided]).toEqual([true, [PEER]]);
  });
});
