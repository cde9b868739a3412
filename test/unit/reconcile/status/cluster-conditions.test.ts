import { describe, expect, it, test } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import { settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

function spread({ status }: SimulatedCluster): string {
  const { status: is, message } = status?.conditions.find(({ type }) => type === 'Spread') ?? {};
  return `${is ?? ''}: ${message ?? ''}`;
}

describe('the condition Spread', () => {
  it('is False after a drain while several pods share a node', () => {
    const cluster = settled();
    expect(spread(cluster)).toMatch(/^True/);
    cluster.node('n1').unschedulable = true;
    cluster.settle();
    expect(spread(cluster)).toBe('False: edge-1, edge-3 run on node n2: its loss would cost the quorum');
    expect(cluster.status.conditions.find(({ type }) => type === 'Protected').reason).toBe('NodeHasMajority');
  });

  it('is True while a majority would survive the loss of the node', () => {
    const cluster = settled({ replicas: 5 }, ['n1', 'n2', 'n3', 'n4']);
    expect(cluster.pods.filter(({ node }) => node === 'n1')).toHaveLength(2);
    expect(spread(cluster)).toMatch(/^True/);
  });

  it('counts the operator as a voter in clusters of two pods', () => {
    expect(spread(settled({ replicas: 2 }, ['n1']))).toMatch(/^False: edge-0, edge-1/);
    expect(spread(settled({ replicas: 1 }, ['n1']))).toMatch(/^True/);
  });
});

test('the condition TargetsRegistered and the status say which pod registers, and why it fails', () => {
  const register = { address: 'account@carrier.example', via: 'public' };
  const cluster = settled({ targets: [{ name: 'carrier', addresses: ['192.0.2.9'], register }] });
  const condition = (): string => {
    const { status, message } =
      cluster.status?.conditions.find(({ type }) => type === 'TargetsRegistered') ?? {};
    return `${status ?? ''}: ${message ?? ''}`;
  };
  expect(condition()).toBe('False: carrier: the owner of its shard is being elected');
  const refused = { target: 'carrier', registered: false, why: 'it answers 403 Forbidden' };
  cluster.pod('edge-1').targetRegistrations = [refused];
  cluster.settle();
  expect(condition()).toBe('False: carrier: it answers 403 Forbidden');
  expect(cluster.status?.message).toBe('carrier: it answers 403 Forbidden');
  cluster.pod('edge-2').targetRegistrations = [{ target: 'carrier', registered: true, why: '' }];
  cluster.settle();
  expect(condition()).toMatch(/^True/);
  expect(cluster.status?.targetRegistrations).toEqual([
    { target: 'carrier', pod: 'edge-2', registered: true, why: '' },
  ]);
});

describe('the condition MediaReady', () => {
  const targets = [{ name: 'relays', addresses: ['10.9.0.1:2223', '10.9.0.2:2223'], mediaRelays: {} }];

  it('names the media relays that do not answer, as do the message of the cluster and an Event', () => {
    const cluster = settled({ targets });
    const condition = (): object | undefined =>
      cluster.status?.conditions.find(({ type }) => type === 'MediaReady');
    expect(condition()).toMatchObject({ status: 'True' });
    for (const name of ['edge-0', 'edge-2']) cluster.pod(name).unavailableMediaRelays = ['10.9.0.2:2223'];
    const message = 'media relays that do not answer every pod: 10.9.0.2:2223';
    expect(cluster.plan().steps).toContainEqual(
      expect.objectContaining({ eventReason: 'MediaRelayUnavailable', note: message }),
    );
    cluster.settle();
    expect(condition()).toMatchObject({ status: 'False', reason: 'MediaRelayUnavailable', message });
    expect(cluster.status?.message).toBe(message);
  });

  it('is False while a Service has no endpoints, which is one Event, not two', () => {
    const service = { name: 'relays', port: 'ng' };
    const cluster = settled({ targets: [{ name: 'relays', service, mediaRelays: {} }] });
    expect(cluster.status?.conditions).toContainEqual(
      expect.objectContaining({ type: 'MediaReady', message: 'targets without a media relay: relays' }),
    );
    const reasons = cluster.events.map(({ eventReason }) => eventReason);
    expect(reasons).toContain('ReferenceMissing');
    expect(reasons).not.toContain('MediaRelayUnavailable');
  });

  it('does not exist without media relays', () => {
    expect(settled().status?.conditions.map(({ type }) => type)).not.toContain('MediaReady');
  });
});

it('Available stays True while ready pods call themselves unready for a moment, as when a voter joins', () => {
  const cluster = settled();
  const observed = cluster.observed();
  for (const { report } of observed.pods)
    Object.assign(report.status, { ready: false, reason: 'isolated: no lease' });
  cluster.perform(plan(observed, cluster.nowMs));
  expect(cluster.status.conditions).toContainEqual(
    expect.objectContaining({ type: 'Available', status: 'True' }),
  );
  expect(cluster.status.problems).toBeUndefined();
});
