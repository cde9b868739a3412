import type { DeprecatedField } from './field-upgrade.ts';

const NAME = { type: 'string', maxLength: 253 };

/** Deprecated fields of a SipCluster. */
export const DEPRECATED_CLUSTER_FIELDS: readonly DeprecatedField[] = [
  {
    path: 'spec.rebalance.maxTagsInFlight',
    json: { type: 'integer', minimum: 1, maximum: 1024 },
    renamed: { to: 'maxShardsInFlight', default: 2 },
  },
  { path: 'spec.keys.meshSecret', json: NAME, advice: ownKeys('mesh') },
  { path: 'spec.keys.tokenSecret', json: NAME, advice: ownKeys('tokens') },
  {
    path: 'status.accepted',
    json: {
      type: 'object',
      properties: {
        generation: { type: 'integer', format: 'int64', description: 'metadata.generation of this spec.' },
        spec: {
          type: 'object',
          description: 'The spec as it was written.',
          'x-kubernetes-preserve-unknown-fields': true,
        },
      },
    },
    renamed: {
      to: 'specInForce',
      convert: (accepted) => {
        const { generation, spec } = accepted as { generation?: unknown; spec?: unknown };
        return { generation, json: JSON.stringify(spec) };
      },
    },
  },
  {
    path: 'status.roster.generation',
    json: { type: 'integer', format: 'int64' },
    advice: 'it is ignored; resets counts the resets of the roster',
  },
];

/** Deprecated fields of a DialogShard. */
export const DEPRECATED_SHARD_FIELDS: readonly DeprecatedField[] = [
  { path: 'spec.tag', json: NAME, advice: 'it is ignored; a shard is known by its metadata.name' },
  {
    path: 'status.pendingMove.askedAt',
    json: { type: 'string', format: 'date-time' },
    renamed: { to: 'requestedAt' },
  },
];

/** The advice for a field that named a Secret with keys. The operator may read no Secret other than `rehome-keys`. */
function ownKeys(ring: string): string {
  return `it is ignored, and the operator creates keys; to use your own, copy them to the entry CLUSTER.${ring} of the Secret rehome-keys`;
}
