import type { X509Certificate } from 'node:crypto';
import { isAbsolute } from 'node:path';
import { FileError } from '../../../runtime/text-file.ts';
import type { Problem } from '../../../schema/base/problem.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { readConnectionUri } from '../../cdr/postgres-receiver.ts';
import { openCredentials } from '../../routing/targets/credential-files.ts';
import {
  IDENTITY_DIRECTORY,
  AUTHORITY_DIRECTORY,
  type DirectoryKind,
} from '../../transport/certificate-directory.ts';
import { readAuthorities, readToken } from '../../transport/service-files.ts';

type NamingConfig = Pick<ProxyConfig, 'cdr' | 'listeners' | 'routes' | 'targets'>;

/** The result of opening the files that a config names. */
export interface NamedFiles {
  /** The files that cannot be used. Each problem has the path of the setting, and `file` is that setting's value. */
  readonly unusable: (Problem & { readonly file: string })[];
  /** The pod's own certificates, by their directories. */
  readonly certificates: Map<string, X509Certificate>;
}

/** Opens the certificates, keys and credentials that a config names, as their users do. */
export async function openNamedFiles(config: NamingConfig, nowMs: number): Promise<NamedFiles> {
  const files = new FileCheck(nowMs);
  await openListenerFiles(files, config.listeners);
  for (const [index, { credentials, tls }] of config.targets.entries()) {
    await files.directory(`targets[${index}].tls.caDirectory`, tls?.caDirectory, AUTHORITY_DIRECTORY);
    await files.identity(`targets[${index}].tls.directory`, tls?.directory);
    if (credentials) files.credentials(`targets[${index}].credentials.directory`, credentials.directory);
  }
  for (const [index, { hook }] of config.routes.entries()) files.service(`routes[${index}].hook`, hook);
  const { http, postgres } = config.cdr ?? {};
  files.service('cdr.http', http);
  files.file('cdr.postgres.uriFile', postgres?.uriFile, (path) => readConnectionUri(path, postgres?.caFile));
  files.service('cdr.postgres', postgres);
  return files;
}

async function openListenerFiles(files: FileCheck, listeners: NamingConfig['listeners']): Promise<void> {
  for (const [index, { tls }] of listeners.entries()) {
    const at = `listeners[${index}].tls`;
    for (const [position, directory] of (tls?.directories ?? []).entries())
      await files.identity(`${at}.directories[${position}]`, directory);
    await files.directory(`${at}.clients.directory`, tls?.clients?.directory, AUTHORITY_DIRECTORY);
  }
}

/** Each method takes the path of a setting, and its value if it has one. */
class FileCheck implements NamedFiles {
  readonly unusable: NamedFiles['unusable'] = [];
  readonly certificates = new Map<string, X509Certificate>();
  readonly #nowMs: number;
  /**
   * The files that have passed the check. Each is opened only once, since thousands of routes may name the same file.
   */
  readonly #usable = new Set<string>();

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  async identity(path: string, directory: string | undefined): Promise<void> {
    const identity = await this.directory(path, directory, IDENTITY_DIRECTORY);
    if (identity && directory !== undefined) this.certificates.set(directory, identity.certificate);
  }

  async directory<Files, Value>(
    path: string,
    directory: string | undefined,
    kind: DirectoryKind<Files, Value>,
  ): Promise<Value | undefined> {
    if (directory === undefined) return undefined;
    try {
      const { flaw, value } = kind.parse(await kind.read(directory), this.#nowMs);
      if (flaw !== undefined) this.#add(path, directory, new FileError(flaw));
      return value;
    } catch (error) {
      this.#add(path, directory, error);
      return undefined;
    }
  }

  credentials(path: string, directory: string): void {
    const [first, second] = openCredentials(directory).flatMap(({ problem }) => problem ?? []);
    if (first) this.#add(path, directory, first);
    if (second && second.message !== first?.message) this.#add(path, directory, second);
  }

  service(path: string, { caFile, tokenFile }: { caFile?: string; tokenFile?: string } = {}): void {
    this.file(`${path}.tokenFile`, tokenFile, readToken);
    this.file(`${path}.caFile`, caFile, readAuthorities);
  }

  file(path: string, file: string | undefined, read: (file: string) => unknown): void {
    if (file === undefined || this.#usable.has(`${read.name} ${file}`)) return;
    try {
      read(file);
      this.#usable.add(`${read.name} ${file}`);
    } catch (error) {
      this.#add(path, file, error);
    }
  }

  #add(path: string, file: string, error: unknown): void {
    if (!(error instanceof FileError)) throw error;
    const code = error.isReadable ? 'CONFIG_VALUE' : 'CONFIG_UNREADABLE';
    const base =
      error.isReadable || isAbsolute(file)
        ? ''
        : `; this path is relative to the working directory, ${process.cwd()}`;
    this.unusable.push({ path, code, message: error.message + base, file });
  }
}
