import { describe, expect, it } from '@jest/globals';
import { ReplayGuard } from '../../../../src/mesh/node/replay-guard.ts';
import fc from '../../../fast-check.ts';

describe('ReplayGuard', () => {
  it('accepts each counter once, in any order within the window', () => {
    fc.assert(
      fc.property(fc.shuffledSubarray([...Array(60).keys()], { minLength: 1 }), (counters) => {
        const guard = new ReplayGuard();
        for (const counter of counters) expect(guard.accept('a', 'b1', counter)).toBe(true);
        for (const counter of counters) expect(guard.accept('a', 'b1', counter)).toBe(false);
      }),
    );
  });

  it('accepts a counter that is 63 behind the highest one, and rejects older ones', () => {
    const guard = new ReplayGuard();
    guard.accept('a', 'b1', 1000);
    expect(guard.accept('a', 'b1', 936)).toBe(false);
    expect(guard.accept('a', 'b1', 937)).toBe(true);
    expect(guard.accept('a', 'b1', 5000)).toBe(true);
    expect(guard.accept('a', 'b1', 1000)).toBe(false);
  });

  it('accepts a new boot id only with higher counters, so that recordings of a former process are rejected', () => {
    const guard = new ReplayGuard();
    guard.accept('a', 'old', 10);
    expect(guard.accept('a', 'new', 500)).toBe(true);
    expect(guard.accept('a', 'old', 11)).toBe(false);
    expect(guard.accept('a', 'other', 500)).toBe(false);
  });

  it('accepts lower counters of a boot id that a stream has confirmed', () => {
    const guard = new ReplayGuard();
    guard.accept('a', 'old', 10_000);
    expect(guard.accept('a', 'new', 500)).toBe(false);
    guard.trustBoot('a', 'new');
    expect(guard.accept('a', 'new', 500)).toBe(true);
    expect(guard.accept('a', 'new', 500)).toBe(false);
    guard.trustBoot('a', 'new');
    expect(guard.accept('a', 'new', 500)).toBe(false);
  });

  it('refuses a counter that is older than any window can be', () => {
    const guard = new ReplayGuard();
    guard.accept('a', 'x', 2 ** 40);
    expect(guard.accept('a', 'x', 1)).toBe(false);
  });

  it('counts separately for each sender', () => {
    const guard = new ReplayGuard();
    expect(guard.accept('a', 'x', 1)).toBe(true);
    expect(guard.accept('b', 'x', 1)).toBe(true);
  });
});
