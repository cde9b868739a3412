import { describe, expect, test } from '@jest/globals';
import { runCommandsOf } from './page-commands.ts';
import { sippThere } from './sipp.ts';

(sippThere() ? describe : describe.skip)('docs/configure/sites.md', () => {
  test('has commands that run examples/sites as it is, and lose no call with a site', async () => {
    const output = await runCommandsOf('docs/configure/sites.md', 'Try it');
    const callsIn = (site: string): number =>
      [...output.matchAll(new RegExp(`^${site}-\\d: (\\d+) calls?$`, 'gm'))].reduce(
        (sum, [, count]) => sum + Number(count),
        0,
      );
    expect(output).toContain('all 10 calls ended well');
    expect([callsIn('fra'), callsIn('ams')]).toEqual([10, 10]);
  });
});
