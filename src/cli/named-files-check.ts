import { DocumentPosition } from '../schema/base/document-position.ts';
import type { Problem } from '../schema/base/problem.ts';
import type { ProxyConfig } from '../schema/config/proxy-config.ts';
import { openCredentials } from '../proxy/routes/credential-files.ts';
import { readAuthorities, readToken } from '../proxy/asking/hook-files.ts';
import {
  AUTHORITY_DIRECTORY,
  IDENTITY_DIRECTORY,
  type DirectoryKind,
} from '../proxy/transport/certificate-directory.ts';
import { FileError } from '../runtime/text-file.ts';

/** Opens the certificates, keys and credentials that a config names, as a pod does; their problems, each at its setting. */
export async function checkNamedFiles(
  { listeners, routes, targets }: Pick<ProxyConfig, 'listeners' | 'routes' | 'targets'>,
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
