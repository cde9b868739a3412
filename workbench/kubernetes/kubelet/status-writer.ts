import { isDeepStrictEqual } from 'node:util';
import { KubeError, type KubeApi } from '../../../src/kube/api.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import type { Clock } from '../../../src/runtime/clock.ts';
import type { PodStatusBody } from './pod-status.ts';

/** Delay before a write is retried. */
export const RETRY_MS = 1_000;
const TOO_MANY_REQUESTS = 429;

/** Writes the status of one pod: one write at a time, and only the newest status. */
export class StatusWriter {
  readonly #api: KubeApi;
  readonly #clock: Clock;
  #queued: (() => PodStatusBody) | undefined;
  #written: PodStatusBody | undefined;
  #writing: Promise<void> | undefined;

  constructor(api: KubeApi, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  /** Queues a status, which is built when its turn comes. Resolves when the queue is empty. */
  write(pod: Pod, status: () => PodStatusBody): Promise<void> {
    this.#queued = status;
    this.#writing ??= this.#run(pod);
    return this.#writing;
  }

  /** Someone else has changed the status, so the next one is written even if it equals the last. */
  forget(): void {
    this.#written = undefined;
  }

  async #run(pod: Pod): Promise<void> {
    // The caller must store the promise before this function can clear it.
    await Promise.resolve();
    while (this.#queued !== undefined) {
      const status = this.#queued();
      this.#queued = undefined;
      if (isDeepStrictEqual(status, this.#written)) continue;
      if (await this.#put(pod, status)) this.#written = status;
    }
    // In the same turn as the last check of the queue, so that no write is missed.
    this.#writing = undefined;
  }

  /** False if the object was deleted or replaced. */
  async #put({ metadata }: Pod, status: PodStatusBody): Promise<boolean> {
    const { namespace = '', name, uid } = metadata;
    for (;;) {
      try {
        await this.#api.patch(
          PODS,
          { namespace, name },
          [
            { op: 'test', path: '/metadata/uid', value: uid },
            { op: 'add', path: '/status', value: status },
          ],
          { subresource: 'status' },
        );
        return true;
      } catch (error) {
        if (!isRetryable(error)) return false;
        await new Promise<void>((resolve) => {
          this.#clock.after(RETRY_MS, resolve);
        });
      }
    }
  }
}

/** Whether the same write may succeed later. */
export function isRetryable(error: unknown): boolean {
  if (!(error instanceof KubeError)) return true;
  return error.code === 0 || error.code === TOO_MANY_REQUESTS || error.code >= 500;
}
