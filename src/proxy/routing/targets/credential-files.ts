import { join } from 'node:path';
import { reloadSignals } from '../../../runtime/reload-signal.ts';
import { FileError, readTextFileSync, valueIn } from '../../../runtime/text-file.ts';
import type { Runtime } from '../../base/runtime.ts';

/** How long credentials are used before they are read again, in ms. SIGHUP ends that time. */
const CACHE_MS = 2_000;
const FILES = ['username', 'password'] as const;
const MEANINGS = { username: 'user name', password: 'password' } as const;

type FileName = (typeof FILES)[number];

/** User name and password for digest authentication. */
export type DigestIdentity = Record<FileName, string>;

/** One file of credentials. */
export interface CredentialFile {
  readonly name: FileName;
  /** Absent if it cannot be used. */
  readonly text?: string;
  /** What is wrong with it. */
  readonly problem?: FileError;
}

/** Reads the files of a directory with credentials. */
export function openCredentials(directory: string): CredentialFile[] {
  return FILES.map((name) => {
    try {
      return openFile(name, join(directory, name));
    } catch (error) {
      if (error instanceof FileError) return { name, problem: error };
      throw error;
    }
  });
}

function openFile(name: FileName, path: string): CredentialFile {
  const text = valueIn(readTextFileSync(path));
  // An account may have no password, so an empty file is still used.
  if (text === '')
    return { name, text, problem: new FileError(`${path} is empty: it needs the ${MEANINGS[name]}`) };
  if (!/[\r\n]/.test(text)) return { name, text };
  throw new FileError(`${path} has several lines: it must have only the ${MEANINGS[name]}`);
}

/** Credentials in directories, as a mounted Secret has them. Changes need no restart. */
export class CredentialFiles {
  readonly #runtime: Runtime;
  readonly #known = new Map<string, { files: readonly CredentialFile[]; untilMs: number; signals: number }>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** The credentials in a directory; undefined if they are not complete. */
  read(directory: string): DigestIdentity | undefined {
    const [username, password] = this.#filesIn(directory).map(({ text }) => text);
    return username === undefined || password === undefined ? undefined : { username, password };
  }

  /** The files that cannot be used. */
  missing(directory: string): CredentialFile[] {
    return this.#filesIn(directory).filter(({ text }) => text === undefined);
  }

  #filesIn(directory: string): readonly CredentialFile[] {
    const nowMs = this.#runtime.monotonicMs();
    const known = this.#known.get(directory);
    if (known && known.untilMs > nowMs && known.signals === reloadSignals()) return known.files;
    const files = openCredentials(directory);
    this.#known.set(directory, { files, untilMs: nowMs + CACHE_MS, signals: reloadSignals() });
    // A problem that lasts is logged once.
    const logged = problemsOf(known?.files ?? []);
    for (const error of problemsOf(files).filter((each) => !logged.includes(each)))
      this.#runtime.log.error('invalid credentials of a target', { code: 'CREDENTIALS', directory, error });
    return files;
  }
}

/** What is wrong with these files; a cause that they share is named once. */
export function problemsOf(files: readonly CredentialFile[]): string[] {
  return [...new Set(files.flatMap(({ problem }) => problem?.message ?? []))];
}
