import { beforeEach, expect, test } from '@jest/globals';
import type { Observed } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import { conditionIn } from '../../../../src/reconcile/status/status.ts';
import { settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

const source = 'ConfigMap dids';
const OLD = { source, digest: 'old' };
const NEW = { source, digest: 'new' };
const FIRST = { numberTables: [OLD], tableVersions: { dids: '1' } };
const SECOND = { numberTables: [NEW], tableVersions: { dids: '2' } };
const TRUNK = { name: 'trunk', addresses: ['192.0.2.1'], credentials: { secretName: 'login' } };

let cluster: SimulatedCluster;

beforeEach(() => {
  cluster = settled({ shards: 3, targets: [TRUNK] });
  applied(FIRST);
});

/** The applied version and the condition, after the pods have acknowledged their states and reported these tables. */
function applied(seen: Partial<Observed>, tables: object[] = [OLD, OLD, OLD], reported = {}): string {
  for (let round = 0; round < 2; round++) {
    const observed = { ...cluster.observed(), ...seen };
    for (const [index, { report }] of observed.pods.entries())
      Object.assign(report ?? {}, reported, { status: { ...report?.status, numberTables: [tables[index]] } });
    cluster.perform(plan(observed, cluster.nowMs));
  }
  const { status, reason, message } = conditionIn(cluster.status?.conditions, 'Applied') ?? {};
  return `${cluster.status?.appliedConfigMaps?.['dids']} ${status} ${reason}: ${message}`;
}

test('a changed table is applied when it has been read and the last pod has it in force', () => {
  expect(applied({ ...SECOND, numberTables: [OLD], unreadTables: [source] })).toBe(
    '1 False Applying: reading the number table in ConfigMap dids',
  );
  expect(applied(SECOND, [NEW, OLD, NEW])).toBe(
    '1 False Applying: waiting for edge-1 to take the number table in ConfigMap dids',
  );
  expect(applied(SECOND, [NEW, NEW, NEW])).toMatch(/^2 True/);
});

test('a table that the operator or one pod refuses is not applied', () => {
  const refused = { ...OLD, problem: 'too large' };
  expect(applied({ ...SECOND, numberTables: [refused] })).toBe('1 False NumberTableRefused: too large');
  expect(applied(SECOND, [NEW, refused, NEW])).toBe('1 False NumberTableRefused: too large');
});

test.each([{}, { dids: '1' }])(
  'a table stays applied while a new operator that has seen %j reads it',
  (tableVersions) => {
    expect(applied({ numberTables: [{ source }], unreadTables: [source], tableVersions })).toMatch(/^1 True/);
  },
);

test('a spec is not applied while pods miss its Secret', () => {
  const missingCredentials = [{ target: 'trunk', files: ['password'] }];
  expect(applied(FIRST, undefined, { missingCredentials })).toContain(
    'False ReferencesMissing: Secret login',
  );
});

test('a spec is not applied while Kubernetes rejects its Service', () => {
  const rejectedObjects = [{ name: 'Service edge', why: 'quota' }];
  expect(applied({ ...FIRST, rejectedObjects })).toContain('False ObjectRejected');
});

test('a spec is applied although a target has no servers', () => {
  cluster.change({ targets: [TRUNK, { name: 'agents', service: { name: 'agents', port: 5060 } }] });
  const services = { 'default/agents': { pending: false, problem: 'has no endpoints', endpoints: [] } };
  expect(applied({ ...FIRST, services })).toMatch(/^1 True/);
  expect(conditionIn(cluster.status?.conditions, 'ReferencesFound')?.status).toBe('False');
});
