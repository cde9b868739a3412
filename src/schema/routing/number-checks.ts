import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft } from '../base/schema.ts';
import { checkColumns } from './column-settings.ts';
import type { NumbersConfig } from './number-settings.ts';

/** Where the files of a table are: beside a config file, or for a SipCluster in ConfigMaps or on a volume. */
type Store = 'file' | 'configMaps' | 'volume';

/** The message for a setting that does not fit the store of its table, by that store. */
const MISPLACED: Readonly<Record<Store, string>> = {
  file: 'is only for a SipCluster',
  configMaps: 'is only for a config file, or with numbers.claimName',
  volume: 'cannot be combined with numbers.claimName',
};

/**
 * Reports number tables whose settings do not fit the place of their files. `usual` is where this kind of document has
 * them by default.
 */
export function checkNumbers(
  routes: Draft<readonly { numbers?: NumbersConfig }[]> | undefined,
  usual: 'file' | 'configMaps',
  document: DocumentPosition,
): void {
  for (const [{ numbers }, route] of document.key('routes').each(routes)) {
    if (numbers === undefined) continue;
    const at = route.key('numbers');
    if (numbers.claimName !== undefined && usual === 'file')
      at.key('claimName').conflict(`${MISPLACED.file}: remove it`);
    else checkTable(numbers, numbers.claimName === undefined ? usual : 'volume', at);
  }
}

function checkTable(numbers: Draft<NumbersConfig>, store: Store, at: DocumentPosition): void {
  const [ofTable, ofDeck] =
    store === 'configMaps' ? (['configMaps', 'configMap'] as const) : (['file', 'file'] as const);
  if (numbers.decks === undefined) checkSource(numbers, ofTable, store, at);
  else if ((numbers.file ?? numbers.configMaps) !== undefined)
    at.key('decks').conflict(`cannot be combined with ${ofTable}: remove one of them`);
  checkColumns(numbers.columns, numbers.decks !== undefined, at.key('columns'));
  for (const [deck, entry] of at.key('decks').each(numbers.decks)) {
    checkSource(deck, ofDeck, store, entry);
    checkColumns(deck.columns, true, entry.key('columns'));
  }
}

function checkSource(
  given: Partial<Record<'configMap' | 'configMaps' | 'file', unknown>>,
  setting: keyof typeof given,
  store: Store,
  at: DocumentPosition,
): void {
  const other = (['file', 'configMaps', 'configMap'] as const).find(
    (each) => each !== setting && given[each] !== undefined,
  );
  if (other) at.key(other).conflict(`${MISPLACED[store]}: use ${setting}`);
  else if (given[setting] === undefined && !at.hasProblem())
    at.key(setting).problem('CONFIG_REQUIRED', 'is missing');
  else if (store === 'volume' && typeof given.file === 'string' && leavesFolder(given.file))
    at.key('file').problem(
      'CONFIG_VALUE',
      'must be a path within the volume, without a leading / and without ..',
    );
}

function leavesFolder(path: string): boolean {
  return path.startsWith('/') || path.split('/').includes('..');
}
