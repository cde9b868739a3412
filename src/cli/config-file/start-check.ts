import { dirname } from 'node:path';
import { filesOf } from '../../numbers/table-files.ts';
import { PROCESS_MEMORY } from '../../runtime/memory-shares.ts';
import { spareBytes } from '../../runtime/resident-memory.ts';
import type { Problem } from '../../schema/base/problem.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { checkAccountFiles, checkNamedFiles } from './named-files-check.ts';
import { readTables } from '../plan/offline-tables.ts';
import { meshBindProblems, portProblems } from './socket-check.ts';

/** Checks the sockets and all files that the config in `file` names. `spare` returns the memory that is left for reading a table. A file that does not fit is skipped, since a new process has the memory that this one lacks. */
export async function checkFiles(
  config: ProxyConfig,
  file: string,
  spare: () => number = () => Infinity,
): Promise<{ problems: Problem[]; warnings: string[]; readings: string }> {
  const tables = await readTables(config, '', async (numbers) =>
    (await filesOf(numbers, dirname(file), spare())).filter((each) => !('isPostponed' in each)),
  );
  const accounts = await checkAccountFiles(config, file, spare());
  return {
    problems: [
      ...meshBindProblems(config),
      ...portProblems(config),
      ...(await checkNamedFiles(config, Date.now())),
      ...tables.problems,
      ...accounts.problems,
    ],
    warnings: [...tables.warnings, ...accounts.warnings],
    readings: tables.readings + accounts.readings,
  };
}

/** The problems of `checkFiles`, found without exhausting the memory of a running proxy. */
export async function checkFilesInProxy(config: ProxyConfig, file: string): Promise<Problem[]> {
  const { problems } = await checkFiles(config, file, () => spareBytes(PROCESS_MEMORY));
  return problems;
}
