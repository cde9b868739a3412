import { createHash } from 'node:crypto';
import { compareText } from '../../../common/order.ts';
import { isPlainObject } from '../../../common/plain-object.ts';
import type { TableVersion } from '../../../numbers/table-version.ts';
import { sourceOf } from '../../../schema/routing/number-settings.ts';
import type { AccountTables } from '../../base/accounts/accounts.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { PodFacts } from '../../cluster/facts-message.ts';

/** The sections that decide what becomes of a call. Limits may follow the size of each machine. */
const WHOLE = ['routes', 'targets', 'rehoming', 'calls', 'topologyHiding', 'sip', 'registrations'] as const;
const OF_LISTENER = ['sources', 'accounts', 'contact', 'dialing', 'endpoints', 'trusted'] as const;
export const COMPARED_SECTIONS = [...WHOLE, 'listeners', 'cdr'] as const;

/** Each machine may have its files elsewhere. `tableDigests` has the content of tables. */
const LOCAL_KEY = /^table$|(?:files?|directory)$/i;
const DIGEST_LENGTH = 8;

/** A digest of each setting that the pods of a site should share. */
export function settingDigests(
  config: Pick<ProxyConfig, (typeof COMPARED_SECTIONS)[number]>,
): PodFacts['settings'] {
  const { cdr, listeners } = config;
  return [
    ...WHOLE.map((section) => digestOf(section, config[section])),
    digestOf('cdr', [cdr?.http !== undefined, cdr?.postgres !== undefined, cdr?.headers]),
    digestOf('listeners', listeners.map(({ name }) => name).sort()),
    ...listeners.flatMap((listener) =>
      OF_LISTENER.map((key) =>
        digestOf(
          `${key} of listener ${listener.name}`,
          key === 'sources' ? listener.sources?.toSorted() : listener[key],
        ),
      ),
    ),
  ];
}

/** A table as pods compare it. `path` says where the config uses it, since `source` may differ between machines. */
export interface TableDigest {
  readonly path: string;
  readonly digest: string;
  readonly source: string;
}

/** A digest of each number table and table of accounts in force. */
export function tableDigests(
  { listeners, routes }: Pick<ProxyConfig, 'listeners' | 'routes'>,
  numbers: ReadonlyMap<string, TableVersion>,
  accounts: AccountTables,
): TableDigest[] {
  const sources = routes.map((route) => route.numbers && sourceOf(route.numbers));
  const ofRoutes = [...numbers].map(([source, { table }]) => ({
    path: `number table of routes[${sources.indexOf(source)}]`,
    digest: String(table.checksum),
    source,
  }));
  const ofListeners = listeners.flatMap(({ accounts: settings, name }) => {
    const table = settings && accounts(name);
    return table
      ? { path: `account table of listener ${name}`, digest: String(table.checksum), source: settings.file }
      : [];
  });
  return [...ofRoutes.filter(({ source }) => sources.includes(source)), ...ofListeners];
}

function digestOf(path: string, setting: unknown): PodFacts['settings'][number] {
  const text = JSON.stringify([setting], (key, value: unknown) => {
    if (LOCAL_KEY.test(key)) return undefined;
    return isPlainObject(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => compareText(one, other)))
      : value;
  });
  return { path, digest: createHash('sha256').update(text).digest('hex').slice(0, DIGEST_LENGTH) };
}
