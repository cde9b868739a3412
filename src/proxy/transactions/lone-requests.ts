import { BoundedMap } from '../../common/bounded-map.ts';
import { viaOver } from '../../dialog/addresses/hop.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { clientKey, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Send } from '../transport/flow.ts';
import type { Path, PathList } from '../transport/path.ts';
import { MAX_PATHS } from './path-walk.ts';

/** How long another pod may take to report a failure, in ms. */
const REPORT_MS = 6_000;
const MAX_BYTES = 2 * 1024 * 1024;
/** Estimated memory of a request's list of paths, which keeps the record of its call alive. */
const LIST_BYTES = 2_000;

/** Sends requests whose failure no transaction waits for, such as ACKs. Nothing answers them, so only an error leads to the next path. */
export class LoneRequests {
  readonly #send: Send;
  /** The last requests that other pods were to send. */
  readonly #emitted: BoundedMap<string, { bytes: number; failed: () => void }>;
  readonly #expiry: RepeatedTask;

  constructor({ monotonicMs, wheel }: Runtime, send: Send) {
    this.#send = send;
    this.#emitted = new BoundedMap({
      age: { ms: REPORT_MS, nowMs: monotonicMs },
      bytes: { max: MAX_BYTES, of: ({ bytes }) => bytes },
    });
    // Reading the size drops what has expired.
    this.#expiry = new RepeatedTask(wheel, REPORT_MS, () => this.#emitted.size > 0);
  }

  /**
   * Sends any message. Other paths are not tried if the sender passes `failed`, nor for a response, which must keep its
   * Via.
   */
  readonly send = (path: Path, text: string, failed?: () => void): void => {
    if (failed || !path.list || text.startsWith('SIP/')) this.#send(path, text, failed);
    else this.#try(path.list, [path], path, text);
  };

  /** Another pod could not send a request. */
  unsent(key: string): void {
    const request = this.#emitted.get(key);
    this.#emitted.delete(key);
    request?.failed();
  }

  #try(list: PathList, tried: readonly Path[], path: Path, text: string): void {
    const failed = (): void => {
      list.failed?.(path);
      list.next(tried, 'error', (next) => {
        if (next && tried.length < MAX_PATHS)
          this.#try(list, [...tried, next], next, viaOver(text, next.transport));
      });
    };
    const request = path.via === undefined ? undefined : parseMessage(text);
    if (request instanceof SipMessage) {
      this.#emitted.set(clientKey(request) ?? '', { bytes: text.length + LIST_BYTES, failed });
      this.#expiry.wake();
    }
    this.#send(path, text, failed);
  }
}
