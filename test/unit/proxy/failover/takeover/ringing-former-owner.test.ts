import { beforeEach, describe, expect, test } from '@jest/globals';
import { proxyConfig, SHARD } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');
const PBX = '10.0.0.9';

/** The pod that the others take for dead. */
let dead: TestPod;

describe('a pod that counted as dead while a call rang there', () => {
  beforeEach(() => {
    dead = new TestPod();
    dead.receive(INVITE);
    dead.answer(dead.sentTo(PBX, 'INVITE')[0], 180, 'ringing');
    dead.clock.advance(550);
  });

  function cancelledByNextOwner(): void {
    dead.answer(dead.sentTo(PBX, 'INVITE')[0], 487, 'ringing');
  }

  test.each([
    [
      'is cut off',
      () => {
        dead.mesh.hasLease = false;
      },
    ],
    [
      'has learnt of the next owner',
      () => {
        dead.mesh.lose(SHARD, 'b');
        dead.pod.owners.lost(SHARD);
      },
    ],
  ])('leaves the caller to the next owner, which has cancelled the INVITE, when it %s', (_when, arrange) => {
    arrange();
    cancelledByNextOwner();
    expect(dead.sentTo(CALLER.address, 'SIP/2.0 4')).toEqual([]);
    expect([dead.pod.calls.size, dead.sentTo(PBX, 'ACK').length]).toEqual([0, 1]);
  });

  test('relays a 487 if it has handed its shard over, because it finishes the call itself', () => {
    dead.pod.owners.paused(SHARD);
    dead.mesh.lose(SHARD, 'b');
    dead.pod.owners.lost(SHARD);
    cancelledByNextOwner();
    expect(dead.sentTo(CALLER.address, 'SIP/2.0 487')).toHaveLength(1);
  });
});

test('a pod that loses the claim to an answered call ends the copy of that answer', () => {
  dead = new TestPod(proxyConfig({ replication: {} }));
  dead.mesh.setStandbys(1);
  dead.mesh.setAlive('b');
  dead.receive(INVITE);
  dead.events.dispatch({ kind: 'acknowledged', shard: SHARD, sequence: 1, pod: 'b' });
  const [{ record }] = dead.pod.calls.values();
  dead.answer(dead.sentTo(PBX, 'INVITE')[0], 200, 'ringing');
  dead.clock.advance(100);
  dead.grantClaims(true);
  expect([dead.finalStatuses, dead.mesh.records.at(-1)]).toEqual([[], `end ${record.id}`]);
});
