import { existsSync, mkdtempSync, rmdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readConnectionUri } from '../proxy/cdr/postgres-receiver.ts';
import { DocumentPosition } from '../schema/base/document-position.ts';
import type { Problem } from '../schema/base/problem.ts';
import type { ProxyConfig } from '../schema/config/proxy-config.ts';
import { openCredentials } from '../proxy/routes/credential-files.ts';
import { readAuthorities, readToken } from '../proxy/transport/service-files.ts';
import {
  AUTHORITY_DIRECTORY,
  IDENTITY_DIRECTORY,
  type DirectoryKind,
} from '../proxy/transport/certificate-directory.ts';
import { FileError } from '../runtime/text-file.ts';

const EXAMPLE_KEY = 'an-example-that-everyone-knows';

/** What a pod starts with, but should not run with on this machine; one line each. */
export function setupWarnings({ dataDir, http, mesh, tokens }: ProxyConfig): string[] {
  const secrets = [...mesh.keys, ...(tokens.keys ?? [])].map(({ secret }) => secret);
  const warnings: string[] = [];
  if ([...secrets, http.token, http.adminToken].includes(EXAMPLE_KEY))
    warnings.push(
      'the key of the examples is public, and lets anybody read and take over calls: make your own with "openssl rand -hex 32"',
    );
  const why = whyUnwritable(resolve(dataDir));
  if (why !== undefined)
    warnings.push(
      `dataDir: this user cannot write to ${resolve(dataDir)} (${why}), so its pod could neither vote nor save calls`,
    );
  return warnings;
}

/** A pod makes the folders that are missing. Only an attempt tells, because root has all permissions even where nobody can write. */
function whyUnwritable(folder: string): string | undefined {
  if (!existsSync(folder)) return whyUnwritable(dirname(folder));
  try {
    rmdirSync(mkdtempSync(join(folder, '.rehome-check-')));
    return undefined;
  } catch (error) {
    return `${(error as NodeJS.ErrnoException).code ?? ''} in ${folder}`;
  }
}

/** Opens the certificates, keys and credentials that a config names, as a pod does; their problems, each at its setting. */
export async function checkNamedFiles(
  { cdr, listeners, routes, targets }: Pick<ProxyConfig, 'cdr' | 'listeners' | 'routes' | 'targets'>,
  nowMs: number,
): Promise<Problem[]> {
  const root = new DocumentPosition();
  for (const [index, { tls }] of listeners.entries()) {
    const at = root.key('listeners').index(index).key('tls');
    for (const [position, directory] of (tls?.directories ?? []).entries())
      await checkDirectory(IDENTITY_DIRECTORY, directory, at.key('directories').index(position), nowMs);
    await checkDirectory(
      AUTHORITY_DIRECTORY,
      tls?.clients?.directory,
      at.key('clients').key('directory'),
      nowMs,
    );
  }
  for (const [index, { credentials, tls }] of targets.entries()) {
    const at = root.key('targets').index(index);
    await checkDirectory(AUTHORITY_DIRECTORY, tls?.caDirectory, at.key('tls').key('caDirectory'), nowMs);
    await checkDirectory(IDENTITY_DIRECTORY, tls?.directory, at.key('tls').key('directory'), nowMs);
    if (credentials) checkCredentials(credentials.directory, at.key('credentials').key('directory'));
  }
  checkHooks(routes, root);
  checkReceiver(cdr, root.key('cdr'));
  return root.problems;
}

async function checkDirectory(
  kind: DirectoryKind<unknown, unknown>,
  directory: string | undefined,
  at: DocumentPosition,
  nowMs: number,
): Promise<void> {
  if (directory === undefined) return;
  try {
    const { flaw } = kind.parse(await kind.read(directory), nowMs);
    if (flaw !== undefined) at.problem('CONFIG_VALUE', flaw);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    report(error, at);
  }
}

function checkHooks(routes: ProxyConfig['routes'], root: DocumentPosition): void {
  for (const [index, { hook }] of routes.entries()) {
    const at = root.key('routes').index(index).key('hook');
    checkFile(readToken, hook?.tokenFile, at.key('tokenFile'));
    checkFile(readAuthorities, hook?.caFile, at.key('caFile'));
  }
}

function checkReceiver({ http, postgres }: ProxyConfig['cdr'] = {}, at: DocumentPosition): void {
  checkFile(readToken, http?.tokenFile, at.key('http').key('tokenFile'));
  checkFile(readAuthorities, http?.caFile, at.key('http').key('caFile'));
  checkFile(
    (path) => readConnectionUri(path, postgres?.caFile),
    postgres?.uriFile,
    at.key('postgres').key('uriFile'),
  );
  checkFile(readAuthorities, postgres?.caFile, at.key('postgres').key('caFile'));
}

function checkFile(read: (path: string) => unknown, path: string | undefined, at: DocumentPosition): void {
  try {
    if (path !== undefined) read(path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    report(error, at);
  }
}

function checkCredentials(directory: string, at: DocumentPosition): void {
  const [first, second] = openCredentials(directory).flatMap(({ problem }) => problem ?? []);
  if (first) report(first, at);
  if (second && second.message !== first?.message) report(second, at);
}

function report({ isReadable, message }: FileError, at: DocumentPosition): void {
  at.problem(isReadable ? 'CONFIG_VALUE' : 'CONFIG_UNREADABLE', message);
}
