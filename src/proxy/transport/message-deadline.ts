/** Limits how long a message may take to arrive. */
export class MessageDeadline {
  readonly #limitMs: number;
  readonly #missed: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(limitMs: number, missed: () => void) {
    this.#limitMs = limitMs;
    this.#missed = missed;
  }

  /** Called after each read. Time runs while a message is incomplete. */
  watch(isInMessage: boolean): void {
    if (isInMessage) this.#timer ??= setTimeout(this.#expire, this.#limitMs);
    else this.stop();
  }

  /** Called when a message is complete, or the connection closed. */
  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Reports the timeout only after sockets were read once more: after a stall, the rest of the message may wait there. */
  readonly #expire = (): void => {
    const expired = this.#timer;
    setImmediate(() => {
      if (expired !== undefined && this.#timer === expired) this.#missed();
    });
  };
}
