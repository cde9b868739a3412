import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { VoterStore } from '../../../mesh/node/voter-store.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { NewestWrites } from '../../../runtime/newest-writes.ts';
import { controlStateText, parseControlState, type ControlState } from '../../../schema/reports/control.ts';

/**
 * The last desired state, on disk. Without the shards in it, a restarted process would refuse calls that others forward, and
 * there may be no operator that sends them again (promise 5).
 */
export class SavedState {
  readonly #store: VoterStore;
  readonly #log: Logger;
  readonly #writes = new NewestWrites((state: ControlState) => this.#write(state));
  #saved: unknown;
  #last: ControlState | undefined;

  constructor(store: VoterStore, log: Logger) {
    this.#store = store;
    this.#log = log;
  }

  /** The state that was last read or given, even if it could not be written. */
  get last(): ControlState | undefined {
    return this.#last;
  }

  /** Reads the saved state; undefined if there is none, or if it cannot be read. */
  async read(): Promise<ControlState | undefined> {
    try {
      const bytes = await this.#store.read();
      this.#last = bytes && stateIn(bytes);
      return this.#last;
    } catch (error) {
      this.#warn('unreadable saved state; waiting for the operator', error);
      return undefined;
    }
  }

  /** Writes a state if it differs in what calls need. */
  save(state: ControlState): void {
    this.#last = state;
    const { shards, routes, targets, servers, rehoming, addresses, capture, settings } = state;
    const needed = { shards, routes, targets, servers, rehoming, addresses, capture, settings };
    if (isDeepStrictEqual(needed, this.#saved)) return;
    this.#saved = needed;
    this.#writes.add({ ...state, handOver: [] });
  }

  /** Waits for the last write. */
  async close(): Promise<void> {
    await this.#writes.done;
  }

  async #write(state: ControlState): Promise<void> {
    // Yields to the event loop, so that calls are handled between applying a large state and writing it.
    await setImmediate();
    try {
      await this.#store.write(Buffer.from(controlStateText(state)));
    } catch (error) {
      this.#saved = undefined;
      this.#warn('state not saved; a restarted pod will wait for the operator', error);
    }
  }

  #warn(event: string, error: unknown): void {
    this.#log.warn(event, { code: 'STATE_FILE', error: String(error) });
  }
}

/** Parses a saved state. Throws if the bytes are not a state. */
function stateIn(bytes: Uint8Array): ControlState {
  const parsed = parseControlState(JSON.parse(Buffer.from(bytes).toString()));
  if (parsed.ok) return parsed.value;
  throw new Error(parsed.problems.map(({ path, message }) => `${path}: ${message}`).join('; '));
}
