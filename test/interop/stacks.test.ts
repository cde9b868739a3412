import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { KINDS } from './kinds.ts';
import { FAILURES } from './manual.ts';
import { canPlay, deviationsIn, playAlone, SCENE_MS } from './play.ts';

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

runs('behind one address, through a kill,', () => {
  test.each(['stack', 'PBX'])(
    'a hold by the %s lasts, and its resume brings both directions back',
    async (heldBy) => {
      const kinds = [
        'PJSIP, UDP',
        'Sofia-SIP, TCP',
        'diago, UDP',
        'linphone, TCP',
        'JsSIP, WSS',
        'SIP.js, WSS, with the handler below',
      ];
      const scene = { kinds, failure: 'kill', quietMs: 15_000, hangsUp: 'callee', heldBy };
      expect(await deviationsIn(`held by the ${heldBy}`, scene)).toEqual([]);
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

runs('behind one address, when a node is lost,', () => {
  const lostNode = { failure: 'lost node', quietMs: 15_000, hangsUp: 'callee' };

  test('phones over TCP and TLS keep their calls although HAProxy was reloaded', async () => {
    const kinds = ['Sofia-SIP, TCP', 'PJSIP, TLS'];
    expect(await deviationsIn('reload', { ...lostNode, kinds, isReloaded: true })).toEqual([]);
  });

  test('a hold that the PBX sends in that second succeeds', async () => {
    const kinds = ['Sofia-SIP, UDP', 'trunk, UDP'];
    expect(await deviationsIn('hold of the PBX', { ...lostNode, kinds, pbxHolds: true })).toEqual([]);
  });
});

runs('behind one address, while no pod fails,', () => {
  test(
    'HAProxy frees dead connections, and keeps the connections of a quiet call',
    async () => {
      await promisify(execFile)(join(ROOT, '.ci/stacks'), ['sofia']);
      const { status, ...report } = await playAlone('connections', 'connections-scene.ts', '');
      expect(report).toEqual({
        vanished: 'freed',
        withoutHandshake: 'freed',
        quietCall: 'BYE arrived',
        hasReconnected: false,
      });
      expect(status).toContain('lasting Contact 10.0.0.1:5070 over UDP, TCP (leads to a pod from inside)');
    },
    SCENE_MS,
  );
});
