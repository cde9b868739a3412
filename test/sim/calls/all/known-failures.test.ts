import { describe, expect, it } from '@jest/globals';
import { compareFailures, type KnownFailure, type SeedFailure } from './known-failures.ts';

const FAILURE: SeedFailure = { seed: 7, call: 'call1', rule: 'a rule', text: '' };
const KNOWN: KnownFailure = { ...FAILURE, faults: 'one', limit: '' };
const SERIES = { faults: 'one', seeds: [7, 8] } as const;

describe('the list of known failures', () => {
  it('covers a failure that it names', () => {
    expect(compareFailures([FAILURE], SERIES, [KNOWN])).toEqual({
      unlisted: [],
      shown: [KNOWN],
      missing: [],
    });
  });

  it.each([{ rule: 'another rule' }, { call: 'call2' }, { seed: 8 }])(
    'does not cover one with %j',
    (change) => {
      const other = { ...FAILURE, ...change };
      expect(compareFailures([FAILURE, other], SERIES, [KNOWN]).unlisted).toEqual([other]);
    },
  );

  it('does not cover the same seed with other faults', () => {
    expect(compareFailures([FAILURE], { ...SERIES, faults: 'storm' }, [KNOWN]).unlisted).toEqual([FAILURE]);
  });

  it('misses a failure that its seed no longer shows', () => {
    expect(compareFailures([], SERIES, [KNOWN]).missing).toEqual([KNOWN]);
  });

  it('expects nothing of a seed that was not played', () => {
    expect(compareFailures([], { ...SERIES, seeds: [8] }, [KNOWN]).missing).toEqual([]);
  });
});
