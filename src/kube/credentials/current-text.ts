import { readFileSync } from 'node:fs';
import type { TextSource } from './access.ts';

/**
 * How often a file is read again. That is often enough for tokens and certificates, which are renewed well before they
 * expire.
 */
const REREAD_MS = 60_000;

/** A string, possibly in a file, which is read again every minute. */
export class CurrentText {
  readonly #source: TextSource;
  #text = '';
  #readAtMs = -Infinity;

  constructor(source: TextSource) {
    this.#source = source;
  }

  /** The current text. Throws if the file has never been readable; after later errors, the last text is returned. */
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
