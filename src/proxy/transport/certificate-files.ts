import { Tally } from '../../common/tally.ts';
import { failureText } from '../../runtime/failure-text.ts';
import { WatchedFiles } from '../../runtime/watched-files.ts';
import type { ControlReport } from '../../schema/reports/control.ts';
import type { Runtime } from '../base/runtime.ts';
import {
  AUTHORITY_DIRECTORY,
  IDENTITY_DIRECTORY,
  type DirectoryKind,
  type CertificateAndKey,
} from './certificate-directory.ts';

/** A directory whose files were never valid, and why. */
export type MissingCertificate = NonNullable<ControlReport['certificateProblems']>[number];

/**
 * The number of watchers of each directory. The last one removes the expiry metric, so an unused certificate raises no
 * alert.
 */
const followers = new Tally();

/** Reads and watches the certificate files of a directory. The last valid version stays in force. */
export class CertificateFiles<Value> {
  #value: Value | undefined;
  #isFollowed = false;
  #problem = 'the files have not been read yet';
  readonly #directory: string;
  readonly #runtime: Runtime;
  readonly #files: WatchedFiles<unknown>;

  /** `changed` is called after each valid change. */
  constructor(
    directory: string,
    kind: DirectoryKind<unknown, Value>,
    changed: (value: Value) => void,
    runtime: Runtime,
  ) {
    this.#directory = directory;
    this.#runtime = runtime;
    this.#files = new WatchedFiles(() => kind.read(directory), {
      changed: (files) => {
        try {
          const { flaw, value } = kind.parse(files, runtime.wallMs() + runtime.clock.offsetMs());
          this.#value = value;
          changed(value);
          runtime.metrics.keyReloads.inc({ ring: 'tls', outcome: 'taken' });
          if (flaw !== undefined) this.#log('certificate files in use, but handshakes may fail', flaw);
        } catch (error) {
          this.#reject(error);
        }
      },
      failed: (error) => {
        this.#reject(error);
      },
    });
  }

  /** Undefined until the files were valid once. */
  get value(): Value | undefined {
    return this.#value;
  }

  /** The directory and what is wrong with it, as long as its files have never been valid. */
  get missing(): MissingCertificate | undefined {
    return this.#value === undefined ? { directory: this.#directory, why: this.#problem } : undefined;
  }

  /** Resolves when the files were read for the first time, valid or not. */
  start(): Promise<void> {
    this.#isFollowed = true;
    followers.add(this.#directory, 1);
    return this.#files.start();
  }

  stop(): void {
    const directory = this.#directory;
    this.#files.stop();
    if (this.#isFollowed) followers.add(directory, -1);
    this.#isFollowed = false;
    if (followers.countOf(directory) === 0) this.#runtime.metrics.certificateExpiry.remove({ directory });
  }

  #reject(error: unknown): void {
    const then = this.#value === undefined ? 'waiting for valid ones' : 'keeping the previous ones';
    this.#problem = failureText(error);
    this.#runtime.metrics.keyReloads.inc({ ring: 'tls', outcome: 'refused' });
    this.#log(`invalid certificate files; ${then}`, this.#problem);
  }

  #log(event: string, error: string): void {
    this.#runtime.log.error(event, { code: 'CERTIFICATE', directory: this.#directory, error });
  }
}

/** Follows a certificate and its key. */
export function identityFiles(
  directory: string,
  changed: () => void,
  runtime: Runtime,
): CertificateFiles<CertificateAndKey> {
  const taken = ({ certificate: { subjectAltName: names, validTo } }: CertificateAndKey): void => {
    const expires = new Date(validTo);
    runtime.metrics.certificateExpiry.set({ directory }, expires.getTime() / 1000);
    runtime.log.info('certificate read', { directory, names, expires: expires.toISOString() });
    changed();
  };
  return new CertificateFiles(directory, IDENTITY_DIRECTORY, taken, runtime);
}

/** Follows CA certificates. */
export function authorityFiles(
  directory: string,
  changed: () => void,
  runtime: Runtime,
): CertificateFiles<string> {
  return new CertificateFiles(directory, AUTHORITY_DIRECTORY, changed, runtime);
}

/** The directories whose files were never valid. */
export function missingIn(all: readonly (CertificateFiles<unknown> | undefined)[]): MissingCertificate[] {
  return all.flatMap((files) => files?.missing ?? []);
}
