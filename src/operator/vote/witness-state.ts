import { memberId } from '../../schema/base/member-id.ts';
import type { MeshKey } from '../../schema/config/proxy-config.ts';
import type { Observed } from '../../reconcile/views/observed.ts';
import { meshOf } from '../../reconcile/views/pod-view.ts';
import type { WitnessState } from './witness.ts';

/** The state of the operator's vote; undefined unless the stored roster includes the operator. */
export function witnessState(observed: Observed, keys: readonly MeshKey[]): WitnessState | undefined {
  const { cluster, operator, pods, shards } = observed;
  const roster = cluster.status?.roster;
  const spec = cluster.accepted?.spec ?? cluster.spec;
  if (roster === undefined || spec === undefined || keys.length === 0) return undefined;
  if (!roster.members.some(({ pod }) => pod === operator.member)) return undefined;
  const { number, resets, members, floor } = roster;
  return {
    roster: { number, resets, members, floor },
    peers: pods
      .filter(({ podIP }) => podIP !== '')
      .map((pod) => ({
        pod: memberId(pod.metadata.name, pod.metadata.uid ?? ''),
        role: 'proxy',
        mesh: meshOf(pod),
        node: pod.nodeName,
        zone: '',
      })),
    shards: shards.flatMap(({ metadata, spec: shard }) =>
      shard === undefined ? [] : [{ shard: metadata.name, group: shard.group, placement: [] }],
    ),
    keys,
    // The operator claims no shards, so it needs no delay.
    failover: { ...spec.failover, delayMs: 0 },
  };
}
