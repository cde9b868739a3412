import type { Runtime } from '../base/runtime.ts';
import { decodePodMessage, type PodMessage } from './pod-message.ts';

/** Handles one kind of message of the pod `from`. `isExpired`: the message has waited in a stuck stream. */
type Handler<Kind extends PodMessage['kind']> = (
  from: string,
  message: PodMessage & { kind: Kind },
  isExpired: boolean,
) => void;

/** Gives each message of another pod to the service that has registered for its kind. */
export class PodInbox {
  readonly #runtime: Runtime;
  readonly #handlers = new Map<PodMessage['kind'], Handler<PodMessage['kind']>>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** The kinds that have a handler. */
  get kinds(): PodMessage['kind'][] {
    return [...this.#handlers.keys()];
  }

  /** Registers the handler for a kind of message. Throws Error if the kind has one already. */
  on<Kind extends PodMessage['kind']>(kind: Kind, handler: Handler<Kind>): void {
    if (this.#handlers.has(kind)) throw new Error(`pod messages of kind ${kind} have two handlers`);
    this.#handlers.set(kind, handler as Handler<PodMessage['kind']>);
  }

  /** Decodes and delivers a payload that has arrived over the mesh. */
  receive(from: string, payload: Uint8Array, isExpired = false): void {
    const message = decodePodMessage(payload);
    if (message === undefined) this.#runtime.metrics.drops.inc({ reason: 'pod_message' });
    else this.deliver(from, message, isExpired);
  }

  /** Handles a message at once; it may be one of this pod to itself. Throws Error if its kind has no handler. */
  deliver(from: string, message: PodMessage, isExpired = false): void {
    const handler = this.#handlers.get(message.kind);
    if (!handler) throw new Error(`pod messages of kind ${message.kind} have no handler`);
    handler(from, message, isExpired);
  }
}
