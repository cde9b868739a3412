import { describe, expect, it } from '@jest/globals';
import type { Observed } from '../../../src/reconcile/observed.ts';
import { plan } from '../../../src/reconcile/plan.ts';
import type { Plan, Step } from '../../../src/reconcile/step.ts';
import { settled } from './settled.ts';
import type { SimulatedCluster } from './world.ts';

type State = Extract<Step, { type: 'sendState' }>['state'];

function planWith(cluster: SimulatedCluster, more: Partial<Observed>): Plan {
  return plan({ ...cluster.observed(), ...more }, cluster.nowMs);
}

function statesIn({ steps }: Plan): State[] {
  return steps.flatMap((step) => (step.type === 'sendState' ? [step.state] : []));
}

describe('listeners with from: NodeExternalIP', () => {
  const listeners = [
    { name: 'public', port: 5060, advertise: { from: 'NodeExternalIP' } },
    { name: 'trunks', port: 5070 },
  ];

  it('get the external address of the node that their pod runs on', () => {
    const cluster = settled({ shards: 3, listeners });
    const addresses: Record<string, string[]> = {
      n1: ['2001:db8::1', '203.0.113.1'],
      n2: ['203.0.113.2'],
      n3: ['203.0.113.3'],
    };
    const nodes = cluster.nodes.map((node) => ({
      ...node,
      externalAddresses: addresses[node.metadata.name] ?? [],
    }));
    const sent = statesIn(planWith(cluster, { nodes })).map((state) => state.addresses);
    expect(sent).toHaveLength(3);
    for (const address of ['203.0.113.1', '203.0.113.2', '203.0.113.3'])
      expect(sent).toContainEqual({ public: { address, port: 5060 } });
  });

  it('are reported as missing references if the node has no external address', () => {
    const cluster = settled({ shards: 3, listeners });
    expect(cluster.status?.conditions).toContainEqual(
      expect.objectContaining({
        type: 'ReferencesFound',
        status: 'False',
        reason: 'ReferencesMissing',
        message: expect.stringContaining('node n1 has no address of type ExternalIP') as unknown,
      }),
    );
  });
});
