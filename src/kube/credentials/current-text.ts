import { readFileSync } from 'node:fs';
import type { TextSource } from './access.ts';

/** Short enough for tokens and certificates, which are renewed well before they expire. */
const REREAD_MS = 60_000;

/** A string, possibly in a file, which is read again every minute. */
export class CurrentText {
  readonly #source: TextSource;
  #text = '';
  #readAtMs = -Infinity;

  constructor(source: TextSource) {
    this.#source = source;
  }

  /** Throws if the file has never been readable. Later errors are ignored, and the last text remains valid. */
  get(): string {
    if ('text' in this.#source) return this.#source.text;
    const nowMs = performance.now();
    if (nowMs - this.#readAtMs <= REREAD_MS) return this.#text;
    try {
      this.#text = readFileSync(this.#source.file, 'utf8').trim();
    } catch (error) {
      if (this.#readAtMs === -Infinity) throw error;
    }
    this.#readAtMs = nowMs;
    return this.#text;
  }

  /** Makes the next `get` read the file. */
  forget(): void {
    if (this.#readAtMs !== -Infinity) this.#readAtMs = performance.now() - REREAD_MS - 1;
  }
}
