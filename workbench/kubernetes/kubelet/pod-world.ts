import type { KubeApi } from '../../../src/kube/api.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import type { Clock } from '../../../src/runtime/clock.ts';
import type { AskProbe } from './http-probe.ts';
import type { PodAddresses } from './pod-addresses.ts';
import type { ProcessRunner } from './process-runner.ts';

/** Content of an Event about an object. */
export interface EventContent {
  type: 'Normal' | 'Warning';
  reason: string;
  note: string;
}

export interface PodWorld {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly runner: ProcessRunner;
  readonly askProbe: AskProbe;
  readonly addresses: PodAddresses;
  readonly hostIP: string;
  /** Contains a folder for each pod, named by its uid. */
  readonly folder: string;
  /** RFC 3339. */
  now(): string;
  recordEvent(about: Pod, content: EventContent): void;
  /** Called when the pod's process and object are gone. */
  finished(pod: Pod): void;
  /** Called with an unexpected error. */
  onError(error: unknown): void;
}
