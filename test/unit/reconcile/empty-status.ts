import type { SipClusterStatus } from '../../../src/schema/resources/sip-cluster.ts';

/** The status after the first roster was stored. */
export const EMPTY_STATUS: SipClusterStatus = {
  observedGeneration: 0,
  phase: 'Pending',
  message: '',
  replicas: 0,
  selector: '',
  readyReplicas: 0,
  dialogs: 0,
  shards: 0,
  pods: [],
  conditions: [],
};
