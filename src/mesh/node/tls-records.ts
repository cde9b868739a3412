/** Longest plaintext of a TLS record, in bytes (RFC 5246 §6.2.1). */
export const FULL_RECORD_BYTES = 16_384;
/** At most this many records are joined. */
export const MAX_JOINED_RECORDS = 8;

/** Joins the TLS records into which a long write was split, so that a standby handles and acknowledges a batch of changes once. */
export class TlsRecords {
  readonly #receive: (bytes: Buffer) => void;
  #waiting: Buffer[] = [];
  #endOfTurn: NodeJS.Immediate | undefined;

  constructor(receive: (bytes: Buffer) => void) {
    this.#receive = receive;
  }

  /** A full record waits for the next one, but only until the end of this turn of the event loop. */
  add(record: Buffer): void {
    const count = this.#waiting.push(record);
    if (record.length < FULL_RECORD_BYTES || count === MAX_JOINED_RECORDS) this.flush();
    else this.#endOfTurn ??= setImmediate(this.flush.bind(this));
  }

  /** Passes on the records that wait. */
  flush(): void {
    const records = this.#waiting;
    if (records[0] === undefined) return;
    this.#waiting = [];
    clearImmediate(this.#endOfTurn);
    this.#endOfTurn = undefined;
    this.#receive(records.length === 1 ? records[0] : Buffer.concat(records));
  }
}
