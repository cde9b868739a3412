import { describe, expect, it } from '@jest/globals';
import fc from '../../../fast-check.ts';
import { IS_NIGHTLY } from '../../../nightly.ts';
import { ACTS, heal, histories, nth, type Act } from '../histories.ts';
import { checkPlan } from '../invariants.ts';
import type { SimulatedCluster } from '../world.ts';
import { KNOWN, pass, remembered, servingNodes, withSpareNodes } from './known-nodes.ts';

/** Number of random histories. */
const RUNS = IS_NIGHTLY ? 60 : 4;

const WITH_NODES: Readonly<Record<string, Act>> = {
  ...ACTS,
  scale: (cluster, _, value) => {
    cluster.change({ replicas: 3 + (value % 3) });
  },
  fillNodes: (cluster, which, value) => {
    cluster.scheduler.full = value % 3 === 0 ? [] : [`n${1 + (which % 6)}`];
  },
  autoscaler: (cluster, which, value) => {
    nth(cluster.nodes, which).taints = value % 3 === 0 ? [] : ['ToBeDeletedByClusterAutoscaler'];
  },
};

/** No pod is sent to a node that is out of use, and the nodes that the carrier knows stay remembered. */
function checkNodes(cluster: SimulatedCluster, planned): void {
  checkPlan(cluster, planned);
  expect(remembered(cluster).slice(0, 3)).toEqual(KNOWN);
  const required = planned.steps.flatMap(
    ({ object }) => object?.metadata.annotations?.['sip.rehome.dev/required-node'] ?? [],
  );
  const unusable = cluster.nodes.filter(
    ({ ready, taints, unschedulable }) => !ready || unschedulable || taints.length > 0,
  );
  expect(unusable.filter(({ metadata }) => required.includes(metadata.name))).toEqual([]);
}

describe('a cluster on three of six nodes, with any history of failures and changes', () => {
  it.each([1, 0])(
    'does not loop while the faults last, and has its nodes again afterwards (maxSurge %i)',
    (maxSurge) => {
      fc.assert(
        fc.property(histories(WITH_NODES), (history) => {
          const cluster = withSpareNodes({ rollout: { maxSurge } });
          for (const { act, which, value, rounds } of history) {
            WITH_NODES[act](cluster, which, value);
            cluster.run(3 * rounds, checkNodes);
          }
          // Pods that a kubelet rejects are created again and again on any cluster.
          if (cluster.breaks?.failed === true) cluster.breaks = undefined;
          pass(cluster, 4 * 3600);
          // At most one try an hour for each node, which may take two pods.
          expect(pass(cluster, 3000).created).toBeLessThanOrEqual(2 * cluster.spec.replicas);
          heal(cluster);
          for (const node of cluster.nodes) node.taints = [];
          cluster.scheduler.full = [];
          cluster.change({ replicas: 3, image: 'rehome:last' });
          pass(cluster, 86_400);
          expect([servingNodes(cluster), cluster.pods.length, cluster.status?.phase]).toEqual([
            KNOWN,
            3,
            'Ready',
          ]);
          expect(pass(cluster, 86_400)).toEqual({ created: 0, deleted: 0 });
        }),
        { numRuns: RUNS },
      );
    },
  );
});
