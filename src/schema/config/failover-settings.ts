import { MAX_SUSPECT_AFTER_MS } from '../../common/mesh-limits.ts';
import { HOUR_MS, MINUTE_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { TIMES_LEASES } from '../base/restart-reasons.ts';
import { choice, flag, integer } from '../base/schema-value.ts';

/** Fields of `replication`. */
export const replicationFields = {
  factor: {
    schema: integer(0, 16),
    doc: 'Number of standbys with a replica of each dialog.',
    default: 2,
  },
  durability: {
    schema: choice('acknowledged', 'async'),
    doc: 'acknowledged: an answer is relayed only when a standby has a replica of the dialog that it sets up. async: answers are relayed at once; a call that is answered just before its pod dies may be lost.',
    default: 'acknowledged',
  },
  protectTimeoutMs: {
    schema: duration(1, MINUTE_MS),
    doc: 'Maximum time that an answer waits for a standby. After that it is relayed and counted as unprotected. A busy pod spends up to 70% of this time, and at most 70ms, on batching. Raising it up to 100ms saves CPU time, but delays answers longer.',
    default: '50ms',
  },
  saveToDisk: {
    schema: flag,
    doc: 'Whether pods save their calls and replicas in dataDir, so that these survive a restart of all pods. With false, a pod removes its saved calls. Default: true.',
    optional: true,
  },
} as const;

/** Fields of `failover`. */
export const failoverFields = {
  suspectAfterMs: {
    schema: duration(100, MAX_SUSPECT_AFTER_MS),
    doc: 'Silence after which a pod counts as dead. A process that dies closes its connections and is detected at once. Below 1s, pauses of a busy node are taken for deaths.',
    default: '1s',
    restart: TIMES_LEASES,
  },
  delayMs: {
    schema: duration(0, HOUR_MS),
    doc: 'Time between the detection of a death and the claim to the shards of the dead pod. A pod that was stalled or unreachable, and is heard again within this time, keeps them.',
    default: '0s',
  },
  trustReset: {
    schema: flag,
    doc: 'Whether a pod counts as dead, without waiting for silence, when its connection closes and a new one is refused.',
    default: true,
  },
  warmUp: {
    schema: flag,
    doc: 'Whether a pod of a busy cluster simulates takeovers, so that their code is compiled before another pod dies. This takes up to 10% of a core for a few minutes, and some memory. Without it, the first takeover of a pod is slower. Default: true.',
    optional: true,
  },
} as const;
