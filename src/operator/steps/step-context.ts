import type { ObjectMeta } from '../../schema/resources/object-type.ts';
import type { MeshKey } from '../../schema/config/proxy-config.ts';
import type { KeyRingName } from '../../reconcile/views/observed.ts';
import type { PodLinks } from '../links/pod-links.ts';
import type { OwnWrites } from '../own-writes.ts';
import type { OperatorRuntime } from '../runtime.ts';

/** Field managers for server-side apply of objects and statuses. */
export const FIELD_MANAGER = 'rehome-operator';
export const STATUS_MANAGER = 'rehome-operator-status';

export interface StepContext extends Pick<OperatorRuntime, 'api' | 'event' | 'wallMs'> {
  readonly namespace: string;
  /** Metadata of the SipCluster. */
  readonly cluster: ObjectMeta;
  /** The last valid keys of the cluster, which are restored if someone deletes them. */
  readonly lastKeys?: Partial<Record<KeyRingName, readonly MeshKey[]>>;
  /** Whether this operator is certainly still the leader. */
  readonly leads: () => boolean;
  readonly writes: Pick<OwnWrites, 'record'>;
  readonly links: Pick<PodLinks, 'setState'>;
}
