import { describe, expect, test } from '@jest/globals';
import { runCommandsOf } from './page-commands.ts';
import { sippThere } from './sipp.ts';

const TIMEOUT_MS = 300_000;

const runs = sippThere() ? describe : describe.skip;

runs('docs/start/try-it.md', () => {
  test(
    'has commands under "A failover by hand" that work as written and lose no call',
    async () => {
      const output = await runCommandsOf('docs/start/try-it.md', 'A failover by hand');
      const counts = [...output.matchAll(/^edge-\d: (\d+) calls?$/gm)].map(([, count]) => Number(count));
      const [atFirst, ...later] = counts;
      expect(output).toContain('all 10 calls ended well');
      expect([atFirst, later.reduce((sum, count) => sum + count, 0)]).toEqual([10, 10]);
    },
    TIMEOUT_MS,
  );
});
