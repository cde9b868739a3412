// Keeps the table of accounts of each listener up to date with its CSV files. If a new content is invalid, the last
// good table stays in force.

import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileAt } from '../../../numbers/table-files.ts';
import type { TableFile } from '../../../numbers/read-table.ts';
import { sharedClock } from '../../../runtime/clock.ts';
import { jointState, FollowedFile, type FileState, type ReadFile } from '../../../runtime/followed-file.ts';
import { PROCESS_MEMORY } from '../../../runtime/memory-shares.ts';
import { spareBytes } from '../../../runtime/resident-memory.ts';
import { DEFAULT_REALM, type AccountSettings } from '../../../schema/config/account-settings.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { AccountTable, AccountTables } from '../../base/accounts/accounts.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import { NO_ACCOUNTS, readAccounts, type ReadAccounts } from './account-table.ts';
import { sharedNamesProblem } from './shared-names.ts';

/** A table, and why its newest content is not in force. */
interface Followed {
  readonly file: FollowedFile;
  readonly name: string;
  readonly path: string;
  table: AccountTable | undefined;
  /** The files that have accounts in `table`. */
  filled: readonly string[];
  problem: string | undefined;
  /** The only problem is that there are no accounts. */
  isEmpty: boolean;
}

/** The accounts of one listener. */
interface ListenerAccounts {
  readonly followed: Followed;
  /** The table of the file that the listener named before. It is in force until the present file has a good content. */
  inherited: AccountTable | undefined;
}

/** The tables of accounts that the listeners name, read again after each change. They are kept only in memory. */
export class AccountFiles {
  readonly #runtime: Runtime;
  /** The directory of the config file, against which relative paths are resolved. */
  readonly #directory: string;
  readonly #followed = new Map<string, Followed>();
  /** The accounts of each listener, by its present and former names. */
  #listeners = new Map<string, ListenerAccounts>();
  #neededAtStart: readonly string[] = [];

  constructor(runtime: Runtime, directory: string) {
    this.#runtime = runtime;
    this.#directory = directory;
  }

  readonly tables: AccountTables = (listener) => {
    const accounts = this.#listeners.get(listener);
    return accounts?.followed.table ?? accounts?.inherited;
  };

  /** The files whose content is refused. `isOutdated` means that an earlier content or file is in force instead. */
  get refused(): { file: string; why: string; isOutdated: boolean }[] {
    return [...this.#followed.values()].flatMap((followed) => {
      const { name, problem, table } = followed;
      const isOutdated = this.#usersOf(followed).every(({ inherited }) => table ?? inherited);
      return problem === undefined ? [] : [{ file: name, why: problem, isOutdated }];
    });
  }

  /**
   * For each listener that the pod has started with and that has never had its accounts, the reason; these keep the pod
   * unready. Listeners that get accounts later do not count: all pods get that change at once, and so would all become
   * unready. Nor does an empty table, with which an installation may begin.
   */
  get missing(): string[] {
    return this.#neededAtStart.flatMap((listener) => {
      const { followed } = this.#listeners.get(listener) ?? {};
      return followed && !followed.isEmpty && !this.tables(listener)
        ? (followed.problem ?? `reading ${followed.name}`)
        : [];
    });
  }

  /** Follows the tables with which the pod starts. */
  start(listeners: ProxyConfig['listeners']): Promise<void> {
    this.#neededAtStart = listeners.filter(({ accounts }) => accounts).map(({ name }) => name);
    return this.follow(listeners);
  }

  /** Follows the tables of these listeners, and no others. Resolves when the new ones have been read. */
  async follow(listeners: ProxyConfig['listeners']): Promise<void> {
    const known = new Set(this.#followed.values());
    this.#listeners = new Map(
      listeners.flatMap(({ accounts, formerNames = [], name }) => {
        if (!accounts) return [];
        const followed = this.#followed.get(keyOf(accounts)) ?? this.#add(accounts);
        const entry = { followed, inherited: followed.table ? undefined : this.tables(name) };
        return [...formerNames, name].map((each) => [each, entry] as const);
      }),
    );
    this.#neededAtStart = this.#neededAtStart.filter((name) => this.#listeners.has(name));
    for (const [key, followed] of this.#followed) {
      if (this.#usersOf(followed).length > 0) continue;
      followed.file.stop();
      this.#followed.delete(key);
      this.#retryRefused(followed);
    }
    const added = [...this.#followed.values()].filter((followed) => !known.has(followed));
    await Promise.all(added.map(({ file }) => file.start()));
  }

  /** Has the refused tables read again, since the one that has changed or gone may have had names of theirs. */
  #retryRefused(changed: Followed): void {
    for (const each of this.#followed.values())
      if (each !== changed && each.problem !== undefined) each.file.forget();
  }

  #usersOf(followed: Followed): ListenerAccounts[] {
    return [...this.#listeners.values()].filter((each) => each.followed === followed);
  }

  #add(settings: AccountSettings): Followed {
    const read: ReadFile = (isWanted) =>
      this.#read(followed, settings, isWanted).catch(
        reportFailure.bind(undefined, this.#runtime, 'UNCAUGHT'),
      );
    const path = resolve(this.#directory, settings.file);
    const file = new FollowedFile(stateOf.bind(undefined, path), read, sharedClock);
    const followed: Followed = {
      file,
      name: settings.file,
      path,
      table: undefined,
      filled: [],
      problem: undefined,
      isEmpty: false,
    };
    this.#followed.set(keyOf(settings), followed);
    return followed;
  }

  async #read(
    followed: Followed,
    settings: AccountSettings,
    isWanted: () => Promise<boolean>,
  ): Promise<void> {
    const { log } = this.#runtime;
    const { files, isEmpty, isPostponed, problems, table, warnings } = await accountsAt(
      settings,
      this.#directory,
      spareBytes(PROCESS_MEMORY),
    );
    if (!(await isWanted())) return;
    // Of several files, one may be empty from the start. A file that becomes empty is taken for an export that has failed.
    const emptied = files.find((file) => file.isEmpty && followed.filled.includes(file.name));
    const error =
      problems.text ??
      (emptied && `${emptied.name} ${NO_ACCOUNTS}`) ??
      sharedNamesProblem({ ...followed, table }, this.#followed.values());
    if (error === undefined) {
      followed.table = table;
      followed.filled = files.filter((file) => !file.isEmpty).map(({ name }) => name);
      for (const user of this.#usersOf(followed)) user.inherited = undefined;
      log.info('accounts read', { file: settings.file, accounts: table.size, warning: warnings.text });
      this.#retryRefused(followed);
    } else if (error !== followed.problem) {
      log.error('invalid table of accounts', { code: 'ACCOUNT_TABLE', file: settings.file, error });
    }
    if (isPostponed) followed.file.forget();
    followed.problem = error;
    followed.isEmpty = isEmpty;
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

/**
 * The names of the files in a directory, without hidden ones such as the kubelet's. If the path is no directory, the
 * result is one empty name.
 */
function namesIn(path: string): Promise<string[]> {
  return readdir(path).then(
    (names) => names.filter((name) => !name.startsWith('.')).sort(),
    () => [''],
  );
}

async function stateOf(path: string): Promise<FileState> {
  return jointState((await namesIn(path)).map((name) => join(path, name)));
}
