import { readFileSync } from 'node:fs';

/**
 * What SIP connections leave to the mesh, HTTP, hooks, DNS and files: a quarter of all descriptors within these bounds, but at most half
 * of them.
 */
const RESERVE = { least: 150, most: 2_000 };
const USED_UP: ReadonlySet<string | undefined> = new Set(['EMFILE', 'ENFILE']);

/** How many files and sockets this process may open. */
export class Descriptors {
  readonly #readLimits: () => string;
  #limit = Infinity;
  #isUsedUp = false;

  constructor(readLimits = (): string => readFileSync('/proc/self/limits', 'latin1')) {
    this.#readLimits = readLimits;
    this.read();
  }

  /** The limit on open descriptors; Infinity if the system does not tell. */
  get limit(): number {
    return this.#limit;
  }

  /** Whether no descriptor was free at the last reading. */
  get isUsedUp(): boolean {
    return this.#isUsedUp;
  }

  /** How many SIP connections the process can afford. */
  get forConnections(): number {
    const reserve = Math.max(RESERVE.least, Math.min(RESERVE.most, this.#limit / 4));
    return Math.floor(Math.max(this.#limit - reserve, this.#limit / 2));
  }

  /** Reads the limit again, since `prlimit` can change it. The reading needs a descriptor itself, and so shows whether one is free. */
  read(): void {
    try {
      this.#limit = Number(/^Max open files +(\d+)/m.exec(this.#readLimits())?.[1] ?? Infinity);
      this.#isUsedUp = false;
    } catch (error) {
      this.#isUsedUp = USED_UP.has((error as NodeJS.ErrnoException).code);
    }
  }
}

/** Wraps a reading of the system that needs a descriptor for a moment. While none is free, the last reading stays. */
export function keepingLast<Reading>(read: () => Reading, first: Reading): () => Reading {
  let last = first;
  return () => {
    try {
      last = read();
    } catch {
      // The error is ignored, because calls over UDP need no new descriptor, and must go on.
    }
    return last;
  };
}
