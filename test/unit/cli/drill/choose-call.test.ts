import { expect, test } from '@jest/globals';
import { chooseCall } from '../../../../src/cli/drill/choose-call.ts';

/** Chooses a call of 100, while only 1001 has one. */
function choose(...options: string[]) {
  const dialog = { id: 'one', owner: 'A', legs: [{ party: '1001@pbx' }] };
  const report = { pod: 'A', total: 1, dialogs: [dialog], partial: ['one'] };
  const line = { has: (name) => ['from', ...options].includes(name), text: () => '100' };
  const context = { interrupted: new AbortController().signal };
  return chooseCall([{ name: 'A', read: async () => JSON.stringify(report) }], line, context);
}

test('a drill with --yes takes a partial match only with --partial', async () => {
  await expect(choose('yes')).rejects.toThrow('no answered call matches');
  expect(await choose('yes', 'partial')).toMatchObject({ id: 'one' });
});
