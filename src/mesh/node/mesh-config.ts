import { defined } from '../../common/defined.ts';
import { firstOwners } from '../../common/first-owners.ts';
import { formatHostPort } from '../../common/host-port.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { MeshOptions, MeshTuning, RecordSource } from '../protocol/index.ts';

/** The part of the config that the mesh reads. `mesh.keys` includes the keys of a key file. */
export type MeshConfig = Pick<
  ProxyConfig,
  'cluster' | 'pod' | 'roster' | 'shards' | 'placement' | 'mesh' | 'replication' | 'failover'
> &
  Partial<Pick<ProxyConfig, 'role' | 'node' | 'zone' | 'shardGroups' | 'site' | 'sites'>>;

/** The sections with settings that a running mesh takes. */
export const TUNED_SECTIONS = ['failover', 'replication', 'sites'] as const;
export type TunedConfig = Pick<MeshConfig, (typeof TUNED_SECTIONS)[number]>;

/** The options of the protocol for a process with this config. */
export function optionsOf(config: MeshConfig, bootId: string, source: RecordSource): MeshOptions {
  const { failover, mesh, node, pod, role, roster, site, zone } = config;
  return {
    self: defined({ pod, bootId, role, node, zone, site }),
    roster: {
      number: roster.number,
      resets: roster.resets,
      members: roster.members.map((member) => ({
        ...member,
        mesh: formatHostPort(member.mesh.address, member.mesh.port),
      })),
    },
    shards: config.shards,
    preferred: new Map([
      ...Object.entries(config.placement),
      ...[...firstOwners(config)].map(([shard, first]) => [shard, first.pod] as const),
    ]),
    source,
    suspectAfterMs: failover.suspectAfterMs,
    ...(mesh.isolationAfterMs !== undefined && { isolationAfterMs: mesh.isolationAfterMs }),
    ...tuningOf(config),
  };
}

/** The options that follow a change of the config. */
export function tuningOf({ failover, replication, sites }: TunedConfig): MeshTuning {
  return {
    replicationFactor: replication.factor,
    protectTimeoutMs: replication.protectTimeoutMs,
    trustReset: failover.trustReset,
    failoverDelayMs: failover.delayMs,
    remoteCopies: sites?.remoteCopies,
    takeoverAfterMs: sites?.takeoverAfterMs,
  };
}
