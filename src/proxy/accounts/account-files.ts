import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileAt, NO_MEMORY } from '../../numbers/table-files.ts';
import type { TableFile } from '../../numbers/read-table.ts';
import { sharedClock } from '../../runtime/clock.ts';
import { jointState, FollowedFile, type FileState, type ReadFile } from '../../runtime/followed-file.ts';
import { PROCESS_MEMORY } from '../../runtime/memory-shares.ts';
import { spareBytes } from '../../runtime/resident-memory.ts';
import { DEFAULT_REALM, type AccountSettings } from '../../schema/config/account-settings.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { AccountTable, AccountTables } from '../base/accounts.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import { readAccounts, type ReadAccounts } from './account-table.ts';

/** A table, and why its newest content is not in force. */
interface Followed {
  readonly file: FollowedFile;
  readonly name: string;
  table: AccountTable | undefined;
  problem: string | undefined;
}

/** The tables of accounts that the listeners name, read again after each change. They are kept only in memory. */
export class AccountFiles {
  readonly #runtime: Runtime;
  /** That of the config file. */
  readonly #directory: string;
  readonly #followed = new Map<string, Followed>();

  constructor(runtime: Runtime, directory: string) {
    this.#runtime = runtime;
    this.#directory = directory;
  }

  readonly tables: AccountTables = (settings) => this.#followed.get(keyOf(settings))?.table;

  /** The files that are refused. `isOutdated`: an earlier content is in force. */
  get refused(): { file: string; why: string; isOutdated: boolean }[] {
    return [...this.#followed.values()].flatMap(({ name, problem, table }) =>
      problem === undefined ? [] : [{ file: name, why: problem, isOutdated: table !== undefined }],
    );
  }

  /** Follows the tables of these listeners, and no others. Resolves when the new ones have been read. */
  async follow(listeners: ProxyConfig['listeners']): Promise<void> {
    const wanted = new Map(
      listeners.flatMap(({ accounts }) => (accounts ? [[keyOf(accounts), accounts]] : [])),
    );
    for (const [key, { file }] of this.#followed) {
      if (wanted.has(key)) continue;
      file.stop();
      this.#followed.delete(key);
    }
    const added = [...wanted].filter(([key]) => !this.#followed.has(key));
    await Promise.all(added.map(([, settings]) => this.#open(settings)));
  }

  #open(settings: AccountSettings): Promise<void> {
    const read: ReadFile = (isWanted) =>
      this.#read(followed, settings, isWanted).catch(
        reportFailure.bind(undefined, this.#runtime, 'UNCAUGHT'),
      );
    const file = new FollowedFile(
      stateOf.bind(undefined, resolve(this.#directory, settings.file)),
      read,
      sharedClock,
    );
    const followed: Followed = { file, name: settings.file, table: undefined, problem: undefined };
    this.#followed.set(keyOf(settings), followed);
    return file.start();
  }

  async #read(
    followed: Followed,
    settings: AccountSettings,
    isWanted: () => Promise<boolean>,
  ): Promise<void> {
    const { log } = this.#runtime;
    const { problems, table, warnings } = await accountsAt(
      settings,
      this.#directory,
      spareBytes(PROCESS_MEMORY),
    );
    const [error, warning] = [problems.text, warnings.text];
    if (!(await isWanted())) return;
    if (error === undefined) {
      followed.table = table;
      log.info('accounts read', { file: settings.file, accounts: table.size, warning });
    } else if (error !== followed.problem) {
      log.error('invalid table of accounts', { code: 'ACCOUNT_TABLE', file: settings.file, error });
    }
    if (error?.includes(NO_MEMORY) === true) followed.file.forget();
    followed.problem = error;
  }
}

function keyOf({ file, realm = DEFAULT_REALM }: AccountSettings): string {
  return `${realm}\n${file}`;
}

/** Reads the file of a listener, or all files in its directory. */
export async function accountsAt(
  { file, realm = DEFAULT_REALM }: AccountSettings,
  directory: string,
  spare = Infinity,
): Promise<ReadAccounts> {
  const path = resolve(directory, file);
  const names = await namesIn(path);
  const files: TableFile[] = names.length === 0 ? [{ name: file, problem: 'has no files' }] : [];
  for (const name of names) files.push(await fileAt(join(path, name), join(file, name), spare));
  return readAccounts(files, realm);
}

/** The files in a directory, without hidden ones such as those of the kubelet; one empty name for anything else. */
function namesIn(path: string): Promise<string[]> {
  return readdir(path).then(
    (names) => names.filter((name) => !name.startsWith('.')).sort(),
    () => [''],
  );
}

async function stateOf(path: string): Promise<FileState> {
  return jointState((await namesIn(path)).map((name) => join(path, name)));
}
