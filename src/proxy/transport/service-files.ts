import { BoundedMap } from '../../common/bounded-map.ts';
import { FileError, readTextFileSync, valueIn, type TextFile } from '../../runtime/text-file.ts';
import { certificatesIn } from './pem.ts';

/** How long the content of a file is used before it is read again, in ms. */
const CACHE_MS = 2_000;

/** The token in a file. Throws FileError. */
export function readToken(path: string): string {
  const token = valueIn(readTextFileSync(path));
  if (/^[!-~]+$/.test(token)) return token;
  throw new FileError(`${path} must have only the token, in ASCII and without spaces`);
}

/** The CA certificates in a file, as PEM. Throws FileError. */
export function readAuthorities(path: string): string {
  return authoritiesIn(readTextFileSync(path));
}

/** The CA certificates in a file that was already read, as PEM. Throws FileError. */
export function authoritiesIn(file: TextFile): string {
  const pems = certificatesIn(file).map((each) => each?.pem);
  if (pems.includes(undefined)) throw new FileError(`a certificate in ${file.path} is damaged or cut off`);
  return pems.join('');
}

/** A short-lived cache of the token files or CA files of hooks, so that changes of the files need no restart. */
export class HookFiles {
  readonly #read: (path: string) => string;
  readonly #known: BoundedMap<string, string | FileError>;

  constructor(read: (path: string) => string, nowMs: () => number) {
    this.#read = read;
    this.#known = new BoundedMap({ age: { ms: CACHE_MS, nowMs } });
  }

  /** The content of a file, or what is wrong with it. */
  get(path: string): string | FileError {
    const known = this.#known.get(path);
    if (known !== undefined) return known;
    const content = this.#open(path);
    this.#known.set(path, content);
    return content;
  }

  #open(path: string): string | FileError {
    try {
      return this.#read(path);
    } catch (error) {
      if (error instanceof FileError) return error;
      throw error;
    }
  }
}
