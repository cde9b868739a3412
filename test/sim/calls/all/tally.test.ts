import { describe, expect, it } from '@jest/globals';
import { EXCUSES } from './excuses.ts';
import { KNOWN_FAULTS } from './known-faults.ts';
import { Tally } from './tally.ts';

function problemsAfter(runs: number, verdict: object = {}): string {
  const tally = new Tally();
  for (let run = 0; run < runs; run++)
    tally.add({ calls: 15, refused: 0, excused: [], known: [], failures: [], ...verdict }, run);
  return tally.problems.join('\n');
}

describe('the tally of many runs', () => {
  it('misses no known fault in a few runs, and each in very many', () => {
    expect(problemsAfter(20)).toBe('');
    const problems = problemsAfter(100_000);
    expect(Object.keys(KNOWN_FAULTS).filter((name) => !problems.includes(name))).toEqual([]);
  });

  it.each(Object.keys(EXCUSES))('objects if in every run %s', (name) => {
    expect(problemsAfter(20, { excused: [{ name, call: 'call0' }] })).toContain(`are allowed: ${name}`);
  });

  it('objects if a fifth of all calls get a 503', () => {
    expect(problemsAfter(50, { refused: 3 })).toContain('are allowed: calls got a 503');
  });
});
