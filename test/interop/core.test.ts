import { describe, expect, test } from '@jest/globals';
import { KINDS } from './kinds.ts';
import { canPlay, deviationsIn } from './play.ts';

const runs = canPlay() ? describe : describe.skip;

runs('behind one address', () => {
  test('phones and trunks on Sofia-SIP keep their calls through a kill, and each BYE arrives', async () => {
    const kinds = Object.keys(KINDS).filter((kind) => KINDS[kind].stack === 'sofia');
    expect(await deviationsIn('core', { kinds, failure: 'kill', quietMs: 5_000, hangsUp: 'callee' })).toEqual(
      [],
    );
  });
});
