import { describe, expect, test } from '@jest/globals';
import { publicPartOf } from '../../../../../src/dialog/addresses/token.ts';
import { Canary } from '../../../../../src/proxy/failover/brake/canary.ts';

const PEER = 'target carrier';
const IDS = ['first', 'second', 'third'];

describe('the trial of calls that come from a carrier and go back to it', () => {
  function afterFirstLegs() {
    const leg = { listener: 'public', target: 'carrier', peer: { address: '192.0.2.1', port: 5060 } };
    const calls = IDS.map((id) => ({ record: { id, legs: [leg, leg] } }));
    const canary = new Canary({ pod: 'b' }, calls, [PEER], 0);
    const learn = (leg, result) => {
      for (const id of IDS) canary.learn({ peer: PEER, pod: 'b', call: publicPartOf(id), leg, result });
    };
    learn(0, 'followed');
    return { learn, canary };
  }

  test('is not over when only one leg of each call has followed, however often that is reported', () => {
    const { learn, canary } = afterFirstLegs();
    learn(0, 'followed');
    expect(canary.isOver(0)).toBe(false);
  });

  test.each(['followed', 'dropped'])('is over when the other legs have the result %s', (result) => {
    const { learn, canary } = afterFirstLegs();
    learn(1, result);
    expect([canary.isOver(0), canary.decided]).toEqual([true, [PEER]]);
  });
});
