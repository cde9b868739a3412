import { describe, expect, it } from '@jest/globals';
import type { ControlReport } from '../../../../src/schema/reports/control.ts';
import { planWithoutCluster } from '../../../../src/reconcile/shards/ignored-shards.ts';
import { createdAtMs, newKeyId } from '../../../../src/reconcile/config/key-id.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import type { Plan, Step } from '../../../../src/reconcile/step.ts';
import { settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

const HOUR_MS = 3_600_000;

interface Change {
  ring: string;
  from: readonly string[];
  to: readonly string[];
}

/** Keys that are 3, 2, 1 and 0 hours old. */
const { nowMs } = settled({ shards: 3 });
const [K1, K2, K3, K4] = [3, 2, 1, 0].map((hours) => newKeyId(nowMs - hours * HOUR_MS)) as [
  string,
  string,
  string,
  string,
];

/** A plan with these reports about keys; undefined for a pod that reports none. */
function planned(
  cluster: SimulatedCluster,
  reported: readonly (Partial<ControlReport['keys']> | undefined)[],
): Plan {
  const observed = cluster.observed();
  const pods = observed.pods.map((pod, index) => {
    const keys = reported[index];
    if (keys === undefined || pod.report === undefined) return pod;
    return {
      ...pod,
      report: { ...pod.report, keys: { mesh: [K4], tokens: [K1], tokensInUse: [], ...keys } },
    };
  });
  return plan({ ...observed, pods }, cluster.nowMs);
}

function changesIn(steps: readonly Step[]): Change[] {
  return steps.flatMap((step) =>
    step.type === 'writeKeys' ? [{ ring: step.ring, from: step.from, to: step.to }] : [],
  );
}

/** A cluster at rest with these keys of tokens, and with a new key of the mesh. */
function clusterWith(ids: string[], rotateEvery = '1h'): SimulatedCluster {
  const cluster = settled({ shards: 3, keys: { rotateEvery } });
  cluster.nowMs = nowMs;
  cluster.keys = { mesh: [K4], tokens: ids };
  return cluster;
}

describe('key rotation', () => {
  it('adds a new key at the end of the ring when the newest one has reached its maximum age', () => {
    expect(changesIn(planned(clusterWith([K3]), []).steps)).toEqual([
      { ring: 'tokens', from: [K3], to: [K3, K4] },
    ]);
  });

  it('waits for the maximum age, and schedules the next plan for then', () => {
    const { steps, againAtMs } = planned(clusterWith([K3], '61m'), []);
    expect(changesIn(steps)).toEqual([]);
    expect(againAtMs).toBeLessThanOrEqual(nowMs + 60_000);
  });

  it('schedules the next plan for one ring while the other one is overdue', () => {
    const cluster = clusterWith([K3], '3602s');
    cluster.keys = { mesh: [K1, K2], tokens: [K3] };
    expect(planned(cluster, []).againAtMs).toBe(createdAtMs(K3) + 3_602_000);
  });

  it('is disabled by default', () => {
    expect(changesIn(planned(clusterWith([K1], '0s'), []).steps)).toEqual([]);
  });

  it('uses the new key when every pod has it, and reports that', () => {
    const cluster = clusterWith([K1, K4]);
    const knows = { tokens: [K1, K4] };
    expect(changesIn(planned(cluster, [knows, knows]).steps)).toEqual([]);
    expect(changesIn(planned(cluster, [knows, knows, { tokens: [K1] }]).steps)).toEqual([]);
    const { steps } = planned(cluster, [knows, knows, knows]);
    expect(changesIn(steps)).toEqual([{ ring: 'tokens', from: [K1, K4], to: [K4, K1] }]);
    expect(steps).toContainEqual(expect.objectContaining({ type: 'event', eventReason: 'KeysRotated' }));
  });

  it('removes the old key when every pod uses the new one and no call needs the old one', () => {
    const cluster = clusterWith([K4, K1]);
    const uses = { tokens: [K4, K1] };
    const late = { tokens: [K1, K4] };
    const needs = { tokens: [K4, K1], tokensInUse: [K1] };
    expect(changesIn(planned(cluster, [uses, uses, late]).steps)).toEqual([]);
    expect(changesIn(planned(cluster, [uses, needs, uses]).steps)).toEqual([]);
    expect(changesIn(planned(cluster, [uses, uses, uses]).steps)).toEqual([
      { ring: 'tokens', from: [K4, K1], to: [K4] },
    ]);
  });

  it('adds a third key while a long call still needs the first one', () => {
    const needs = { tokens: [K2, K1], tokensInUse: [K1] };
    expect(changesIn(planned(clusterWith([K2, K1]), [needs, needs, needs]).steps)).toEqual([
      { ring: 'tokens', from: [K2, K1], to: [K2, K1, K4] },
    ]);
  });

  it('does not change keys of the user', () => {
    const all = { tokens: ['2026', K1] };
    expect(changesIn(planned(clusterWith(['2026', K1]), [all, all, all]).steps)).toEqual([]);
  });
});

describe('the keys of a cluster', () => {
  it('are created if there are none', () => {
    const cluster = clusterWith([]);
    cluster.keys = { mesh: [K4] };
    const { steps } = cluster.plan();
    expect(changesIn(steps)).toEqual([{ ring: 'tokens', from: [], to: [K4] }]);
    expect(steps.filter(({ type }) => type === 'event')).toEqual([]);
  });

  it('are reported and left alone if they are invalid', () => {
    const { steps } = clusterWith([]).plan();
    expect(changesIn(steps)).toEqual([]);
    const [status] = steps.flatMap((step) => (step.type === 'clusterStatus' ? [step.status] : []));
    expect(status?.conditions).toContainEqual(
      expect.objectContaining({
        type: 'ReferencesFound',
        status: 'False',
        reason: 'ReferencesMissing',
        message: 'Secret rehome-keys has no valid keys under edge.tokens',
      }),
    );
  });

  it('are removed with the cluster, except for those of the user', () => {
    const { steps } = planWithoutCluster('edge', { shards: [], keys: { mesh: [K1], tokens: ['2026'] } }, 0);
    expect(changesIn(steps)).toEqual([{ ring: 'mesh', from: [K1], to: [] }]);
  });
});

describe('the id of a key', () => {
  it('is the time of its creation', () => {
    expect(newKeyId(Date.parse('2026-03-01T12:00:00.900Z'))).toBe('20260301T120000Z');
    expect(createdAtMs('20260301T120000Z')).toBe(Date.parse('2026-03-01T12:00:00Z'));
  });

  it('is later than that of the previous key, even if the clock was set back', () => {
    expect(newKeyId(0, '20260301T120059Z')).toBe('20260301T120100Z');
  });

  it.each(['k1', '2026', '20261399T990000Z', ''])('is not %j', (id) => {
    expect(createdAtMs(id)).toBeUndefined();
  });
});
