import { expect, test } from '@jest/globals';
import { LEFT_ALONE } from '../../scripts/generate/leave-alone.ts';
import { isFirstOfKind } from '../../scripts/generate/rewrite-rows.ts';
import { FILE_FIELDS, NAMES_IN_SPEC, SPEC_FIELDS } from '../../scripts/generate/setting-fields.ts';
import { readFile } from '../../scripts/repository.ts';

const [specOfCluster] = readFile('docs/reference/crds.md').split('### SipCluster: status');
const rows = [readFile('docs/reference/settings.md'), specOfCluster]
  .join('\n')
  .match(/^\| `[\w.[\]]+` \|.*/gm);

function pathOf(row: string): string {
  return row.split('`')[1].replace(/^spec\./, '');
}

test('each setting of a config file or SipCluster has one row in the references', () => {
  const all = new Set([...FILE_FIELDS.keys(), ...SPEC_FIELDS.keys()]);
  for (const name of Object.values(NAMES_IN_SPEC)) all.delete(name);
  const expected = [...all].filter((path) => isFirstOfKind(path) && !/^services\[\]\.(?!name)/.test(path));
  expect(rows.map(pathOf).toSorted()).toEqual(expected.toSorted());
});

test('the references mark every setting that users should leave alone', () => {
  const marked = rows.filter((row) => row.includes('**Leave it alone.**'));
  expect(marked.map(pathOf).toSorted()).toEqual(LEFT_ALONE.toSorted());
});
