import { expect, test } from '@jest/globals';
import { fieldChanges } from '../../../../src/cli/plan/field-changes.ts';
import { proxySchema } from '../../../../src/schema/config/proxy-config-schema.ts';
import { route } from '../../../../src/schema/routing/route-settings.ts';

test('a plan leaves out the query in the URL of a hook, which may have a secret', () => {
  const [before, after] = ['http://a/?key=1', 'http://b/?key=2'].map((url) => ({ hook: { url } }));
  expect(fieldChanges(route, before, after)).toEqual([
    { field: 'hook.url', change: 'http://a/?... -> http://b/?...' },
  ]);
});

test.each(['token', 'adminToken'])('a plan does not show the value of http.%s', (name) => {
  const [before, after] = ['former-value', 'latter-value'].map((value) => ({ http: { [name]: value } }));
  expect(fieldChanges(proxySchema, before, after)).toMatchObject([
    { field: `http.${name}`, change: 'changed' },
  ]);
});
