import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Dialler } from '../../../../src/mesh/node/dialler.ts';
import type { Link } from '../../../../src/mesh/node/link.ts';

describe('Dialler', () => {
  beforeEach(() => {
    jest.useFakeTimers();
  });

  afterEach(() => {
    jest.useRealTimers();
  });

  /** How often a peer is dialled in a minute if it closes each stream after this time. */
  function dials(lastsMs: number): number {
    let count = 0;
    const dial = (): Link => {
      const link = {} as Link;
      count++;
      setTimeout(() => {
        dialler.connected(link);
      }, 1);
      setTimeout(() => {
        dialler.lost(true, lastsMs);
      }, 1 + lastsMs);
      return link;
    };
    const dialler = new Dialler(dial, true, () => 0.5);
    dialler.start();
    jest.advanceTimersByTime(60_000);
    return count;
  }

  it('dials at once when the peer has closed a stream', () => {
    expect(dials(5_999)).toBe(11);
  });

  it.each([
    ['several times a second while a peer has not started yet', false, 16],
    ['twice a second after the process of a peer has ended', true, 4],
  ])('dials %s', (_name, hadStream, expected) => {
    let count = 0;
    const dial = (): Link => {
      const link = {} as Link;
      count++;
      setTimeout(() => {
        dialler.failed(link, 'refused');
      }, 1);
      return link;
    };
    const dialler = new Dialler(dial, true, () => 0.5);
    if (hadStream) {
      dialler.connected({} as Link);
      dialler.lost(true, 60_000);
    } else {
      dialler.start();
    }
    jest.advanceTimersByTime(1_900);
    expect(count).toBe(expected);
  });

  it('dials every 2 s at most if the peer closes each stream at once, as when two processes have the name of this pod', () => {
    expect(dials(1)).toBeLessThan(50);
  });
});
