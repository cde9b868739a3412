import { describe, expect, it } from '@jest/globals';
import { StreamWatch } from '../../../../src/mesh/protocol/stream-watch.ts';

const end = (sent, received) => ({ sent, received, stuckStreams: 0 });

/** `endsAt` gives both ends of the stream at each datagram. */
function watched(endsAt, timesMs = [0, 1000, 2000, 3000]) {
  const watch = new StreamWatch();
  for (const [step, atMs] of timesMs.entries()) watch.compare(...endsAt(step), atMs);
  return watch;
}

describe('a stream', () => {
  it.each([
    ['its frames do not leave', (step) => [end(6 + step, step), end(step, 5)]],
    ['the frames of the peer do not arrive', () => [end(5, 5), end(6, 5)]],
    ['it cannot be opened', () => [end(0, 0), end(0, 0)]],
    ['only the peer has closed it', () => [end(5, 5), end(0, 0)]],
  ])('is stuck if %s, until frames arrive', (_title, endsAt) => {
    const watch = watched(endsAt);
    expect(watch.isStuck).toBe(true);
    watch.compare(end(20, 9), end(20, 9), 3100);
    expect(watch.isStuck).toBe(false);
  });

  it.each([
    ['it is idle', () => [end(5, 5), end(5, 5)]],
    ['it is slow', (step) => [end(900, 5), end(5, 1 + step)]],
    ['the peer takes this pod for a stranger, and sends no counts', () => [end(5, 5), undefined]],
  ])('is not stuck if %s', (_title, endsAt) => {
    expect(watched(endsAt).isStuck).toBe(false);
  });

  it('is not stuck after a stall in which no datagrams arrived either', () => {
    expect(watched(() => [end(6, 5), end(5, 5)], [0, 60_000, 60_001, 60_002]).isStuck).toBe(false);
  });
});
