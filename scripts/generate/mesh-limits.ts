import type { FixedLimit } from './fixed-limits.ts';

/** The fixed limits of the mesh. */
export const MESH_LIMITS: readonly FixedLimit[] = [
  {
    what: 'accepted connections, besides 8 for each peer',
    constant: ['mesh/node/links.ts', 'SPARE_CONNECTIONS'],
    beyond: 'An older one is closed, if possible one that has shown no key.',
  },
  {
    what: 'shards that a pod knows, including removed ones that still have calls',
    constant: ['common/mesh-limits.ts', 'MAX_KNOWN_SHARDS'],
    beyond: 'Further ones are ignored.',
  },
  {
    what: 'guests of a pod: peers with a valid key that were given up, or are not announced yet',
    constant: ['mesh/protocol/core.ts', 'MAX_GUESTS'],
    beyond: 'Their streams are closed.',
  },
  {
    what: 'claims that a pod has in progress',
    constant: ['mesh/protocol/claim-queue.ts', 'MOST_WINDOW'],
    beyond: 'Further shards wait.',
  },
  {
    what: 'shards that a pod hands over at the same time',
    constant: ['proxy/failover/handover/handovers.ts', 'MAX_PAUSED'],
    beyond: 'Further shards wait.',
  },
  {
    what: 'ends of calls that a pod keeps for a silent site, in two hours',
    constant: ['proxy/calls/ending/record-ends.ts', 'MAX_PROLONGED_ENDS'],
    beyond: 'Further ends are forgotten after ten minutes, so a longer partition can bring their calls back.',
  },
  {
    what: 'log lines about lost and gained leases in 10 s',
    constant: ['mesh/node/mesh-log.ts', 'MAX_LEASE_LINES'],
    beyond: 'One line says that there are more.',
  },
  {
    what: 'unsent data on the stream to a peer',
    constant: ['mesh/node/link.ts', 'MAX_WAITING_BYTES'],
    unit: 'bytes',
    beyond: 'The stream is closed and opened again.',
  },
  {
    what: 'unacknowledged changes of a shard, for each standby',
    constant: ['mesh/protocol/replication-stream.ts', 'MAX_UNACKNOWLEDGED_BYTES'],
    unit: 'bytes',
    beyond: 'The standby gets no changes until it has caught up.',
  },
  {
    what: 'changes that wait for a disk that hangs',
    constant: ['mesh/node/saved-calls.ts', 'MAX_BACKLOG'],
    beyond: 'They are forgotten, and the call file is written anew when the disk works.',
  },
  {
    what: 'disk space that the [call file](../operate/changes.md#when-all-pods-restart) leaves free, or a quarter of a small disk',
    constant: ['mesh/node/call-file.ts', 'RESERVE_BYTES'],
    unit: 'bytes',
    beyond:
      'The file is removed until the calls fit again. The same happens if it would exceed half of the memory limit.',
  },
];
