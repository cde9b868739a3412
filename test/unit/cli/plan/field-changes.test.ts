import { expect, test } from '@jest/globals';
import { fieldChanges } from '../../../../src/cli/plan/field-changes.ts';
import { route } from '../../../../src/schema/routing/route-settings.ts';

test('a plan leaves out the query in the URL of a hook, which may have a secret', () => {
  const [before, after] = ['http://a/?key=1', 'http://b/?key=2'].map((url) => ({ hook: { url } }));
  expect(fieldChanges(route, before, after)).toEqual([
    { field: 'hook.url', change: 'http://a/?... -> http://b/?...' },
  ]);
});
