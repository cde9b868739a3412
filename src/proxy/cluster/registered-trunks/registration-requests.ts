import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { ClusterAddresses } from '../cluster-addresses.ts';
import type { MeshView } from '../mesh-view.ts';
import type { RegisteredGateways } from './registered-gateways.ts';

const RETRY_MS = 100;
/** After so many tries, the next regular announcement is due anyway. */
const MAX_TRIES = 50;

interface Parts {
  readonly addresses: ClusterAddresses;
  readonly mesh: MeshView;
  readonly registeredGateways: RegisteredGateways;
  readonly runtime: Runtime;
}

/**
 * Announces this pod's addresses whenever another pod appears, because pods answer each announcement with their
 * registrations, which a new pod needs for its first call. A pod is heard before the stream to it is open, so the
 * announcement waits for that.
 */
export function askForRegistrations({ addresses, mesh, registeredGateways, runtime }: Parts): void {
  let triesLeft = 0;
  const mustRetry = (): boolean => {
    const areOpen = mesh.alivePods().every((pod) => addresses.announceTo(pod));
    if (areOpen) addresses.announce();
    return !areOpen && --triesLeft > 0;
  };
  const retries = new RepeatedTask(runtime.wheel, RETRY_MS, mustRetry);
  mesh.onAlive(() => {
    if (registeredGateways.accounts.size === 0) return;
    triesLeft = MAX_TRIES;
    if (mustRetry()) retries.wake();
  });
}
