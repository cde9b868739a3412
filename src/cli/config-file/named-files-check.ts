import { existsSync, mkdtempSync, rmdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { accountsAt } from '../../proxy/b2bua/registrar/account-files.ts';
import { sharedNamesProblem, type NamedTable } from '../../proxy/b2bua/registrar/shared-names.ts';
import { openNamedFiles } from '../../proxy/admin/problems/named-files.ts';
import type { Problem } from '../../schema/base/problem.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { accountReadingText } from './account-reading.ts';

/** Warnings about settings with which a pod starts, but should not run on this machine; one line each. */
export function setupWarnings({ dataDir }: ProxyConfig): string[] {
  const why = whyUnwritable(resolve(dataDir));
  if (why === undefined) return [];
  return [
    `dataDir: this user cannot write to ${resolve(dataDir)} (${why}), so its pod could not save calls, and might not vote`,
  ];
}

/**
 * Why a folder cannot be written; undefined if it can. A missing folder is judged by its parent, since a pod creates
 * it. Only an attempt tells, because root has all permissions even where nobody can write.
 */
function whyUnwritable(folder: string): string | undefined {
  if (!existsSync(folder)) return whyUnwritable(dirname(folder));
  try {
    rmdirSync(mkdtempSync(join(folder, '.rehome-check-')));
    return undefined;
  } catch (error) {
    return `${(error as NodeJS.ErrnoException).code ?? ''} in ${folder}`;
  }
}

/** What is wrong with the tables of accounts that the config in this file names, and how they were read. */
export async function checkAccountFiles(
  { listeners }: ProxyConfig,
  configFile: string,
  spareBytes: number,
): Promise<{ problems: Problem[]; warnings: string[]; readings: string }> {
  const problems: Problem[] = [];
  const warnings: string[] = [];
  const tables: NamedTable[] = [];
  let readings = '';
  for (const [index, { accounts, dialing, name, trusted }] of listeners.entries()) {
    if (!accounts) continue;
    const path = `listeners[${index}].accounts.file`;
    const read = await accountsAt(accounts, dirname(configFile), spareBytes);
    if (read.isPostponed) continue;
    for (const message of read.problems.lines) problems.push({ path, code: 'CONFIG_VALUE', message });
    warnings.push(...read.warnings.lines);
    const listener = { name, isTrusted: trusted, hasDialing: dialing !== undefined };
    if (read.problems.isEmpty)
      readings += read.files.map((file) => accountReadingText(file, listener)).join('');
    const table = {
      name: accounts.file,
      path: resolve(dirname(configFile), accounts.file),
      table: read.table,
    };
    const message = sharedNamesProblem(table, tables);
    if (message !== undefined) problems.push({ path, code: 'CONFIG_CONFLICT', message });
    tables.push(table);
  }
  return { problems, warnings, readings };
}

/** The problems of the certificates, keys and credentials that a config names, each at its setting. */
export async function checkNamedFiles(
  config: Parameters<typeof openNamedFiles>[0],
  nowMs: number,
): Promise<Problem[]> {
  const { unusable } = await openNamedFiles(config, nowMs);
  return unusable.map(({ code, message, path }) => ({ path, code, message }));
}
