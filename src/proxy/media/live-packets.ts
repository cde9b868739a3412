import type { DialogRecord } from '../../dialog/record/record.ts';
import type { Packets } from '../../schema/reports/packets.ts';
import type { SessionCommands } from './session-commands.ts';

/** How long the relays' answers are cached, in ms, and the most calls that are queried within that time. */
const KEPT_MS = 2_000;
const MAX_ASKED = 200;
/** The most queries that are open at once, so that their replies fit the socket's receive buffer. */
const AT_ONCE = 20;

/** Gets the packet counts of live calls from their relays. The relays are queried only when a user asks for the counts. */
export class LivePackets {
  readonly #commands: SessionCommands;
  readonly #nowMs: () => number;
  readonly #asked = new Map<string, Promise<Packets | undefined>>();
  #sinceMs = -Infinity;

  constructor(commands: SessionCommands, nowMs: () => number) {
    this.#commands = commands;
    this.#nowMs = nowMs;
  }

  /** The packet counts of these calls, in their order. The list is cut short if the relays are slow. */
  async of(records: readonly DialogRecord[]): Promise<(Packets | undefined)[]> {
    const beganMs = this.#nowMs();
    if (beganMs - this.#sinceMs >= KEPT_MS) {
      this.#asked.clear();
      this.#sinceMs = beganMs;
    }
    const found: (Packets | undefined)[] = [];
    while (found.length < records.length && this.#nowMs() - beganMs < KEPT_MS / 2) {
      const next = records.slice(found.length, found.length + AT_ONCE);
      found.push(...(await Promise.all(next.map((record) => this.#ofCall(record)))));
    }
    return found;
  }

  #ofCall(record: DialogRecord): Promise<Packets | undefined> {
    const known = this.#asked.get(record.id);
    if (known || !record.media || this.#asked.size >= MAX_ASKED) return known ?? Promise.resolve(undefined);
    const asked = new Promise<Packets | undefined>((resolve) => {
      this.#commands.measure(record, (quality) => {
        resolve(quality && { callerPackets: quality.callerPackets, calleePackets: quality.calleePackets });
      });
    });
    this.#asked.set(record.id, asked);
    return asked;
  }
}
