import { expect, test } from '@jest/globals';
import { PodTable } from '../../../../../src/proxy/routing/numbers/pod-table.ts';
import { HEADER, tableOf } from '../../../numbers/tables.ts';

const ignore = (): void => undefined;
const RUNTIME = { log: { error: ignore }, metrics: { numberTableChanges: { inc: ignore } } };
const ROUTING = { routes: [], targets: [] };

test('a refused table that is too large to keep is asked for again only when it has room', async () => {
  const { digest, table } = await tableOf(`${HEADER}1,pbx`);
  const kept = new PodTable('n', RUNTIME);
  kept.offer({ digest, table });
  kept.settle(ROUTING, 10, 10);
  kept.settle(ROUTING, 10, 10);
  expect([kept.refusedBytes, kept.has(digest), kept.status.problem]).toEqual([
    0,
    true,
    expect.stringContaining('more memory'),
  ]);
  kept.settle(ROUTING, 1_000, 10);
  expect(kept.has(digest)).toBe(false);
});
