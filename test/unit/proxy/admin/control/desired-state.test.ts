import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { ClusterNames } from '../../../../../src/proxy/cluster/cluster-names.ts';
import { LiveConfig } from '../../../../../src/proxy/base/live-config.ts';
import {
  DesiredState,
  StateApplier,
  withState,
  type ConfiguredPod,
} from '../../../../../src/proxy/admin/control/desired-state.ts';
import { SavedState } from '../../../../../src/proxy/admin/control/saved-state.ts';
import { settingsOfPods } from '../../../../../src/reconcile/config/pod-settings.ts';
import { newLogger, type Logger } from '../../../../../src/runtime/logger.ts';
import type { ControlState } from '../../../../../src/schema/reports/control.ts';
import { specOf } from '../../../reconcile/sample-cluster.ts';
import { fakeRuntime, ManualClock, proxyConfig } from '../../fakes.ts';

const STATE: ControlState = {
  term: 3,
  revision: 9,
  roster: { number: 2, resets: 1, members: [], floor: {} },
  peers: [],
  shards: [
    { shard: 'one', group: '', placement: [] },
    { shard: 'gold', group: 'paying', placement: [] },
  ],
  handOver: [{ shard: 'one', to: 'b', cause: 'ByHand', reason: 'a test wants it' }],
  cordoned: false,
  cordonReason: '',
  routes: [{ from: 'public', to: 'phones', via: 'internal', shardGroup: 'paying' }],
  targets: [{ name: 'phones', addresses: [{ address: '127.0.0.2', port: 5060, transport: 'UDP' }] }],
  rehoming: {
    method: 'Update',
    body: 'Outbound',
    legsPerSecond: 10,
    perPeer: { legsPerSecond: 5, maxInFlight: 2 },
  },
};

const withSpec = (written: Record<string, unknown>): ControlState => ({
  ...STATE,
  settings: settingsOfPods(specOf({ routes: [], targets: [], ...written })),
});

test('DesiredState accepts a state again, but none that is older', () => {
  const desired = new DesiredState();
  expect(desired.accept(STATE)).toBe('accepted');
  expect(desired.accept({ ...STATE })).toBe('accepted');
  expect(desired.accept({ ...STATE, revision: 8 })).toBe('CONTROL_STALE');
  expect(desired.accept({ ...STATE, term: 2, revision: 99 })).toBe('CONTROL_STALE');
  expect(desired.accept({ ...STATE, term: 4, revision: 1 })).toBe('accepted');
  expect([desired.term, desired.revision]).toEqual([4, 1]);
});

test('DesiredState rejects a term that no operator reaches', () => {
  const desired = new DesiredState();
  expect(desired.accept({ ...STATE, term: 1_000_001 })).toBe('CONTROL_TERM');
  expect(desired.term).toBe(0);
  expect(desired.accept({ ...STATE, term: 1_000_000 })).toBe('accepted');
});

describe('StateApplier', () => {
  let pod: ConfiguredPod & { readiness: { isDraining: boolean } };
  let applier: StateApplier;

  beforeEach(() => {
    pod = {
      assignment: { assign: jest.fn() },
      brake: { forced: {} },
      listeners: { learnNames: jest.fn() },
      live: new LiveConfig(proxyConfig(), fakeRuntime(new ManualClock())),
      requestedMoves: { replace: jest.fn() },
      handovers: { plan: jest.fn() },
      node: { adoptRoster: jest.fn(), setPeers: jest.fn(), setShards: jest.fn() },
      placement: { isCordoned: false },
      readiness: { cordon: undefined, isDraining: false },
    };
    applier = new StateApplier(pod, newLogger('silent', {}));
  });

  test('replaces routes and targets only if they have changed', () => {
    const [routing, rehoming] = [jest.fn(), jest.fn()];
    pod.live.onChange(['routes', 'targets'], routing);
    pod.live.onChange(['rehoming'], rehoming);
    applier.apply(STATE);
    applier.apply({ ...STATE, revision: 10 });
    expect(routing).toHaveBeenCalledTimes(1);
    applier.apply({ ...STATE, routes: [] });
    expect(routing).toHaveBeenCalledTimes(2);
    expect(rehoming).toHaveBeenCalledTimes(1);
  });

  test('puts settings in force, and returns those that are removed to their default', () => {
    const { current } = pod.live;
    const listeners = [{ name: 'public', sources: ['192.0.2.0/24'], trusted: false }];
    applier.apply(withSpec({ listeners, log: { level: 'debug' }, sip: { t1: '1s' } }));
    expect(current).toMatchObject({ log: { level: 'debug' }, sip: { t1Ms: 1000 } });
    expect(current.listeners).toMatchObject([listeners[0], { name: 'trunk', sources: ['any'] }]);
    applier.apply(STATE);
    expect(current.log.level).toBe('debug');
    applier.apply(withSpec({}));
    expect(current).toMatchObject({ log: { level: 'info' }, sip: { t1Ms: 500 } });
    expect(current.listeners[0]).not.toHaveProperty('sources');
  });

  test('leaves what takes a restart, and gives a renamed listener its settings', () => {
    const tls = { secretNames: ['new'] };
    const listeners = [{ name: 'edge', transports: ['UDP', 'TLS'], tls, sources: ['192.0.2.1'] }];
    const before = pod.live.current.listeners[0];
    applier.apply({
      ...withSpec({ listeners, failover: { suspectAfter: '9s' } }),
      renamedListeners: [{ name: 'edge', formerNames: ['public'] }],
    });
    expect(pod.live.current.failover.suspectAfterMs).toBe(1000);
    expect(pod.live.current.listeners[0]).toEqual({ ...before, sources: ['192.0.2.1'] });
  });

  test('follows the names of the cluster, and forgets those that are gone', () => {
    const kinds = () =>
      ['sip.example', 'edge.voice.svc'].map((host) => new ClusterNames(pod.live.current).kindOf(host));
    applier.apply({ ...withSpec({ dnsNames: ['sip.example'] }), serviceNames: ['edge', 'edge.voice'] });
    expect(kinds()).toEqual(['listed', 'listed']);
    applier.apply(withSpec({}));
    expect(kinds()).toEqual([undefined, undefined]);
  });

  test('takes only settings, routes and targets from a paused operator', () => {
    applier.apply({ ...STATE, cordoned: true, cordonReason: 'node drained' });
    applier.apply({ ...withSpec({ log: { level: 'debug' } }), paused: true, shards: [] });
    expect(pod.live.current).toMatchObject({ log: { level: 'debug' }, shards: ['one', 'gold'] });
    expect(pod.readiness.cordon).toBe('node drained');
    expect(pod.node.setShards).toHaveBeenCalledTimes(1);
  });

  test('cordons and uncordons the pod', () => {
    applier.apply({ ...STATE, cordoned: true, cordonReason: 'node drained' });
    expect([pod.readiness.cordon, pod.placement.isCordoned]).toEqual(['node drained', true]);
    applier.apply(STATE);
    expect([pod.readiness.cordon, pod.placement.isCordoned]).toEqual([undefined, false]);
  });

  test('leaves the moves of a pod that shuts down to its drain', () => {
    applier.apply(STATE);
    expect(pod.handovers.plan).toHaveBeenCalledWith(STATE.handOver);
    pod.readiness.isDraining = true;
    applier.apply({ ...STATE, handOver: [] });
    expect(pod.handovers.plan).toHaveBeenCalledTimes(1);
  });
});

describe('SavedState', () => {
  let file: Uint8Array | undefined;
  let writes: number;
  let isFull: boolean;
  let warnings: unknown[];
  let log: Logger;

  const store = {
    read: () => Promise.resolve(file),
    write: (bytes: Uint8Array) => {
      if (isFull) return Promise.reject(new Error('no space'));
      writes += 1;
      file = bytes;
      return Promise.resolve();
    },
  };

  beforeEach(() => {
    [file, writes, isFull, warnings] = [undefined, 0, false, []];
    log = newLogger('silent', {});
    jest.spyOn(log, 'warn').mockImplementation((_event: unknown, fields?: unknown) => {
      warnings.push((fields as { code: string }).code);
      return log;
    });
  });

  async function save(...states: readonly ControlState[]): Promise<void> {
    const saved = new SavedState(store, log);
    for (const state of states) saved.save(state);
    await saved.close();
  }

  test('gives the next process the state without its planned moves', async () => {
    await save(STATE);
    expect(await new SavedState(store, log).read()).toEqual({ ...STATE, handOver: [] });
  });

  test('gives the next process the settings, also if nothing else has changed', async () => {
    const state = { ...withSpec({ bans: { duration: '1h' } }), capture: { recent: 2 ** 23 } };
    await save(withSpec({}), state);
    const config = withState(proxyConfig(), await new SavedState(store, log).read());
    expect(config).toMatchObject({ bans: { durationMs: 3_600_000 }, capture: state.capture });
  });

  test('writes the newest of several states, and none that differs only in its number', async () => {
    const newer = { ...STATE, shards: STATE.shards.slice(1) };
    await save(STATE, { ...STATE, revision: 10 }, newer, { ...newer, revision: 12 });
    expect(writes).toBe(1);
    expect((await new SavedState(store, log).read())?.shards).toEqual(newer.shards);
  });

  test('is empty at the first start, and warns about a damaged file', async () => {
    expect(await new SavedState(store, log).read()).toBeUndefined();
    expect(warnings).toEqual([]);
    for (const text of ['{', '{"shards":[]}']) {
      file = Buffer.from(text);
      expect(await new SavedState(store, log).read()).toBeUndefined();
    }
    expect(warnings).toEqual(['STATE_FILE', 'STATE_FILE']);
  });

  test('writes a state again after a failure', async () => {
    const saved = new SavedState(store, log);
    isFull = true;
    saved.save(STATE);
    await saved.close();
    expect(warnings).toEqual(['STATE_FILE']);
    isFull = false;
    saved.save(STATE);
    await saved.close();
    expect(writes).toBe(1);
  });
});

test('a saved state replaces what the config file says', () => {
  const config = proxyConfig();
  const addresses = { public: { address: '203.0.113.7', port: 30_060 } };
  expect(withState(config, undefined)).toBe(config);
  expect(withState(config, { ...STATE, addresses })).toEqual({
    ...config,
    shards: ['one', 'gold'],
    shardGroups: { gold: 'paying' },
    routes: STATE.routes,
    targets: STATE.targets,
    rehoming: STATE.rehoming,
  });
});
