import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { LeavingPods } from '../../../../../src/proxy/cluster/leaving-pods.ts';
import {
  Drain,
  type DrainParts,
  type SiteRemainder,
} from '../../../../../src/proxy/failover/handover/drain.ts';
import type { PlannedMove } from '../../../../../src/proxy/failover/handover/handovers.ts';
import { sampleSubscription } from '../../../dialog/sample-record.ts';
import { settled } from '../../../kube/virtual-clock.ts';
import { SHARD } from '../../fakes.ts';
import { message, requestText, TestPod } from '../../test-pod.ts';

const DELETION_WAIT_MS = 30_000;
const RELAY_WAIT_MS = 32_000;

let pod: TestPod;
let leaving: LeavingPods;
let config: DrainParts['config'];
let drain: Drain;
/** Whether another pod gets the shards that are handed over. */
let isTaken: boolean;
let isIdle: boolean;
/** When the last response to a forwarded request arrives, in ms. */
let answeredAtMs: number;
/** When shards were first handed over, and when calls were first ended by BYEs, in seconds after the start. */
let handedOverAfter: number | undefined;
let endedAfter: number | undefined;
/** What the other pods answer when asked whether they still re-home calls of this one. */
let isRehoming: () => boolean;
/** Runs when shards are handed over. */
let onPlan: () => void;
/** Runs with the first BYEs. */
let onByes: () => void;
let siteRemainder: SiteRemainder;

function seconds(): number {
  return Math.round(pod.clock.nowMs() / 1000);
}

function plan(moves: readonly PlannedMove[]): void {
  if (moves.length === 0) return;
  handedOverAfter ??= seconds();
  onPlan();
  if (isTaken) pod.mesh.lose(SHARD, 'b');
}

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  [isTaken, isIdle, handedOverAfter, endedAfter] = [true, true, undefined, undefined];
  onPlan = () => undefined;
  isRehoming = () => false;
  siteRemainder = () => undefined;
  answeredAtMs = 0;
  const { calls: table } = pod.pod;
  onByes = () => undefined;
  leaving = pod.pod.leaving;
  jest.spyOn(pod.pod.legService, 'hangUp').mockImplementation((_record, _leg, { tried }) => {
    endedAfter ??= seconds();
    onByes();
    if (pod.mesh.silent.length === 0 && !pod.mesh.view.isRemoved) tried();
  });
  const { held } = pod.pod;
  const { placement, shards } = pod.pod;
  config = { drain: { deletionWaitMs: DELETION_WAIT_MS, relayWaitMs: RELAY_WAIT_MS } };
  const parts = {
    ...pod.pod,
    calls: table,
    choices: pod.pod.choices,
    config,

    forwarded: { isAwaited: (nowMs: number) => nowMs < answeredAtMs },
    handovers: { plan },
    held,
    leaving,
    missingTables: pod.pod.missingTables,
    placement,
    shards,
    transactions: {
      get count() {
        return isIdle ? 0 : 1;
      },
    },
  };
  const { messenger } = pod.pod;
  jest.spyOn(messenger, 'askIfNeeded').mockImplementation((use) => {
    use(isRehoming());
  });
  drain = new Drain(
    pod.runtime,
    { ...parts, mesh: pod.mesh.view, messenger },
    () => [],
    () => siteRemainder(),
  );
});

async function expectOnlyEndedCallsLost(): Promise<void> {
  const ended = await pod.metric('rehome_calls_ended_total{cause="shutdown"}');
  expect(ended).toBeGreaterThan(0);
  expect(await pod.metric('rehome_calls_lost_total{reason="shutdown"}')).toBe(ended);
}

/** Drains the pod; returns how many seconds that takes. */
async function run(): Promise<number> {
  const done = drain.run().then(() => true);
  while (!(await Promise.race([done, settled().then(() => false)]))) pod.clock.advance(50);
  return seconds();
}

describe('a pod with drain.forwardFor of 90 s that shuts down', () => {
  beforeEach(() => {
    Object.assign(config.drain, { forwardForMs: 90_000 });
  });

  test('stays for that long even without calls, but hands over its shards as early as ever', async () => {
    isIdle = true;
    expect([await run(), handedOverAfter]).toEqual([90, 3]);
  });

  test('then waits for the responses to what it has forwarded', async () => {
    answeredAtMs = 100_000;
    pod.addCall();
    expect(await run()).toBe(100);
  });
});

describe('a pod with calls that shuts down', () => {
  test('accepts new calls for 3 s, hands over its shards, and relays for 32 s', async () => {
    pod.addCall();
    expect(await run()).toBe(3 + 32);
    expect(handedOverAfter).toBe(3);
  });

  test('does not wait for its callers if it has been cordoned before', async () => {
    pod.pod.placement.isCordoned = true;
    pod.clock.advance(3_000);
    pod.addCall();
    expect(await run()).toBe(3 + 32);
  });

  test.each([
    ['until they are answered', 40, 40],
    ['for a limited time', Infinity, 3 + 60],
  ])('waits for the responses to forwarded requests %s', async (_name, answeredAfter, stoppedAfter) => {
    answeredAtMs = answeredAfter * 1000;
    pod.addCall();
    expect(await run()).toBe(stoppedAfter);
  });

  test.each([
    ['until it is released', 40, 40],
    ['for a limited time', 100, 3 + 60],
  ])('waits for a held request %s', async (_name, releasedAfter, stoppedAfter) => {
    const { held } = pod.pod;
    const invite = message(requestText('INVITE', 'sip:c@d'));
    held.add(invite, { kind: 'hold', shard: SHARD }, 0);
    pod.clock.after(releasedAfter * 1000, () => held.delete(invite));
    pod.addCall();
    expect(await run()).toBe(stoppedAfter);
  });

  test('waits for its backlog, where released requests go', async () => {
    jest.spyOn(pod.pod.backlog, 'isEmpty', 'get').mockImplementation(() => pod.clock.nowMs() >= 40_000);
    pod.addCall();
    expect(await run()).toBe(40);
  });

  test('waits for its callers and relays if its shards are gone already', async () => {
    pod.mesh.lose(SHARD, 'b');
    pod.addCall();
    expect(await run()).toBe(3 + 32);
  });

  test('lets calls ring for 60 s, and then answers them with 503', async () => {
    const statuses: number[] = [];
    const { calls: table } = pod.pod;
    const call = table.add(pod.newRecord(), {
      name: 'ringing',
      setup: {
        early: [],
        version: 0,
        copy: () => undefined,
        giveUp: ({ status }) => {
          statuses.push(status);
          table.end(call);
        },
      },
    });
    expect(await run()).toBe(3 + 60 + 32);
    expect(statuses).toEqual([503]);
  });

  test('leaves its calls to the failover if the other pod does not take them within 10 s', async () => {
    isTaken = false;
    pod.addCall();
    expect(await run()).toBe(3 + 10 + 32);
    expect(endedAfter).toBeUndefined();
  });
});

describe('a pod whose calls other pods still re-home', () => {
  test.each([
    ['no longer than usual if they finish within relayWait', 20, 3 + 32],
    ['until 4 s after they have finished', 45, 45 + 4],
    ['for a limited time', Infinity, 3 + 60 + 4],
  ])('relays %s', async (_name, doneAfter, stoppedAfter) => {
    isRehoming = () => pod.clock.nowMs() < doneAfter * 1000;
    pod.addCall();
    expect(await run()).toBe(stoppedAfter);
  });

  test('keeps asking, because a call may go to yet another pod', async () => {
    isRehoming = () => seconds() >= 10 && pod.clock.nowMs() < 50_000;
    pod.addCall();
    expect(await run()).toBe(50 + 4);
  });

  test('relays even if its shards left so long ago that it has forgotten their calls', async () => {
    isRehoming = () => pod.clock.nowMs() < 10_000;
    pod.mesh.lose(SHARD, 'b');
    expect(await run()).toBe(10);
  });

  test('does not count the time that it has waited for a successor', async () => {
    isRehoming = () => true;
    pod.mesh.setAlive('b', false);
    pod.runtime.wheel.set(25_000, () => {
      pod.mesh.setAlive('b');
    });
    pod.addCall();
    expect(await run()).toBe(25 + 60 + 4);
  });
});

describe('a pod that is shutting down when the new owner of its shard falls silent', () => {
  test('takes the shard back, hands it over again, and relays for another 32 s', async () => {
    const handedOverAt: number[] = [];
    pod.addCall();
    onPlan = () => {
      handedOverAt.push(seconds());
      if (handedOverAt.length > 1) return;
      pod.runtime.wheel.set(20_000, () => {
        pod.mesh.own(SHARD);
      });
    };
    expect(await run()).toBe(3 + 20 + 32);
    expect(handedOverAt).toEqual([3, 23]);
  });

  test('takes the shard back and hands it over again, though it had no calls before', async () => {
    pod.mesh.lose(SHARD, 'b');
    isIdle = false;
    pod.runtime.wheel.set(5_000, () => {
      pod.mesh.own(SHARD);
      pod.addCall();
    });
    expect(await run()).toBe(5 + 32);
    expect(handedOverAfter).toBe(5);
  });
});

describe('a pod without calls that shuts down', () => {
  test('waits only for its callers if it has no shards', async () => {
    pod.mesh.lose(SHARD, 'b');
    expect(await run()).toBe(3);
  });

  test('stops at once if there is no other pod', async () => {
    pod.mesh.setAlive('b', false);
    expect(await run()).toBe(0);
    expect(handedOverAfter).toBeUndefined();
  });

  test('stops at once although it has subscriptions that no other pod can take', async () => {
    pod.mesh.setAlive('b', false);
    pod.addCall({ subscription: sampleSubscription().subscription });
    expect(await run()).toBe(0);
    expect(endedAfter).toBeUndefined();
  });

  test('waits for the responses to what it has forwarded, as long as it would relay', async () => {
    pod.mesh.lose(SHARD, 'b');
    isIdle = false;
    pod.runtime.wheel.set(5_000, () => {
      isIdle = true;
    });
    expect(await run()).toBe(5);
    isIdle = false;
    expect(await run()).toBe(5 + 32);
  });
});

describe('a pod whose calls no other pod can take', () => {
  beforeEach(() => {
    pod.addCall();
  });

  test('keeps them for deletionWait, and then ends them without a time to relay', async () => {
    pod.mesh.setAlive('b', false);
    expect(await run()).toBe(30);
    expect(endedAfter).toBe(30);
    expect(pod.pod.placement.nextShard('')).toBeUndefined();
  });

  test('ends none while a pod is silent, because that one may have taken them over', async () => {
    pod.mesh.setAlive('b', false);
    pod.mesh.silent = ['b'];
    expect(await run()).toBe(30);
    expect(endedAfter).toBeUndefined();
    expect(pod.pod.placement.nextShard('')).toBeUndefined();
  });

  test('stops ending them when a pod falls silent, and counts only the ended ones as lost', async () => {
    pod.mesh.setAlive('b', false);
    onByes = () => {
      pod.mesh.silent = ['b'];
    };
    expect(await run()).toBe(30);
    expect(endedAfter).toBe(30);
    await expectOnlyEndedCallsLost();
  });

  test('ends none after the cluster has given the pod up, and relays late messages', async () => {
    pod.mesh.setAlive('b', false);
    pod.mesh.view.update({ kind: 'removed', by: 'c', roster: 9 });
    expect(await run()).toBe(32);
    expect(endedAfter).toBeUndefined();
  });

  test('stops ending them when it learns that the cluster has given the pod up', async () => {
    pod.mesh.setAlive('b', false);
    onByes = () => {
      pod.mesh.view.update({ kind: 'removed', by: 'c', roster: 9 });
    };
    expect(await run()).toBe(30);
    await expectOnlyEndedCallsLost();
  });

  test('does not hand them to a pod that shuts down, too', async () => {
    jest.spyOn(leaving, 'has').mockReturnValue(true);
    await run();
    expect([handedOverAfter, endedAfter]).toEqual([undefined, 30]);
  });

  test('hands them to a pod that starts meanwhile', async () => {
    jest.spyOn(leaving, 'has').mockImplementation(() => pod.clock.nowMs() < 20_000);
    await run();
    expect([handedOverAfter, endedAfter]).toEqual([20, undefined]);
  });
});

test('a pod stays for the votes that another leaving pod needs to act for its calls', async () => {
  pod.mesh.lose(SHARD, 'b');
  jest.spyOn(leaving, 'haveCalls').mockImplementation(() => pod.clock.nowMs() < 25_000);
  expect(await run()).toBe(25);
});

test.each([
  [20, []],
  [Infinity, [{ code: 'CALLS_NEED_SITE', calls: 2 }]],
])(
  'the last pod of a site that calls need for %d s warns only if it cannot stay',
  async (neededS, warnings) => {
    const warn = jest.spyOn(pod.runtime.log, 'warn');
    siteRemainder = () => ({ shards: 0, callsThroughPods: seconds() < neededS ? 2 : 0 });
    expect(await run()).toBe(Math.min(neededS, DELETION_WAIT_MS / 1000));
    expect(warn.mock.calls.map(([, fields]) => fields)).toEqual(warnings);
  },
);

test('a call that begins after the handovers may ring for a minute, and then gets 503', async () => {
  pod.addCall();
  const setup = { early: [], giveUp: jest.fn() };
  pod.runtime.wheel.set(10_000, () =>
    pod.pod.calls.add(pod.newRecord({ state: 'early' }), { name: 'ringing', setup }),
  );
  expect(await run()).toBe(handedOverAfter + 60);
  expect(setup.giveUp.mock.calls).toEqual([[{ status: 503, cause: 'shutdown' }]]);
});
