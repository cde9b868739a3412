import { describe, expect, test } from '@jest/globals';
import { KINDS } from './kinds.ts';
import { FAILURES } from './manual.ts';
import { canPlay, deviationsIn, SCENE_MS } from './play.ts';

/** A pod gives up a leg that has been silent for a minute. */
const QUIET_MS = 75_000;

const runs = canPlay() ? describe : describe.skip;

runs.each(FAILURES)('behind one address, after a %s', (failure) => {
  test.each(['caller', 'callee'])(
    'all stacks do what the manual says when the %s hangs up',
    async (hangsUp) => {
      const scene = { kinds: Object.keys(KINDS), failure, quietMs: QUIET_MS, hangsUp };
      expect(await deviationsIn(`${failure} ${hangsUp}`, scene)).toEqual([]);
    },
    SCENE_MS,
  );
});

runs('with HAProxy in front of node ports', () => {
  test('phones and trunks over TCP keep their calls when a node is lost', async () => {
    const kinds = ['Sofia-SIP, TCP', 'trunk, TCP', 'trunk, TCP, accepts no connections'];
    const scene = { kinds, failure: 'lost node', quietMs: 15_000, hangsUp: 'callee', hasNodePorts: true };
    expect(await deviationsIn('node ports', scene)).toEqual([]);
  });
});
