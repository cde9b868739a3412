import type { DialogRecord } from '../../dialog/record.ts';
import type { Packets } from '../../schema/reports/packets.ts';
import type { SessionCommands } from './session-commands.ts';

/** Readers share the answers of this time, in ms, and no more calls than this are asked about in it. */
const KEPT_MS = 2_000;
const MAX_ASKED = 200;
/** So many questions are open at once, so that their replies fit the socket. */
const AT_ONCE = 20;

/** The packets of live calls, for people who ask. A relay is not asked otherwise. */
export class LivePackets {
  readonly #commands: SessionCommands;
  readonly #nowMs: () => number;
  readonly #asked = new Map<string, Promise<Packets | undefined>>();
  #sinceMs = -Infinity;

  constructor(commands: SessionCommands, nowMs: () => number) {
    this.#commands = commands;
    this.#nowMs = nowMs;
  }

  /** One entry for each call, or fewer if the relays are slow. */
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
