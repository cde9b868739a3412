/** The answer to a keep-alive (RFC 5626 §3.5.1). */
export const CRLF = '\r\n';

/**
 * Answers the keep-alives of one connection, but none while an answer is unsent. The limits of a connection count bytes, and a waiting
 * answer of two bytes takes hundreds.
 */
export class KeepAliveAnswer {
  #isUnsent = false;

  /** `write` sends the answer, and calls `done` when it has left or failed. */
  send(write: (done: () => void) => void): void {
    if (this.#isUnsent) return;
    this.#isUnsent = true;
    write(() => {
      this.#isUnsent = false;
    });
  }
}
