import { expect, test } from '@jest/globals';
import { lossBetween, lossInSeries } from '../../../../src/proxy/media/stream-loss.ts';
import fc from '../../../fast-check.ts';

/** The readings of a relay every 100 ms. `fate` says of each packet whether it is sent, and whether it arrives. */
function readingsOf(packetMs: number, fate: (ms: number, index: number) => 'arrives' | 'lost' | 'pause') {
  const fates = Array.from({ length: 2_600 / packetMs }, (_, index) => fate(index * packetMs, index));
  return Array.from({ length: 26 }, (_, step) => {
    const past = fates.slice(0, Math.ceil((100 * step) / packetMs));
    const packets = past.filter((each) => each === 'arrives').length;
    const sent = past.slice(0, past.lastIndexOf('arrives') + 1).filter((each) => each !== 'pause').length;
    const source = { ssrc: 1, packets, sequence: (65_500 + sent) & 0xffff };
    return { atMs: 100 * step, packets, bytes: packets * (12 + 8 * packetMs), source };
  });
}

function shareIn(all, hasSequence: boolean, others = readingsOf(20, () => 'arrives')): number | undefined {
  const readings = all.map((each) => (hasSequence ? each : { ...each, source: undefined }));
  const first = lossBetween(readings[0], readings.at(-1), true);
  const loss = first === 'unclear' ? lossInSeries(readings, others) : first;
  return loss && loss.lost / loss.sent;
}

const stream = { packetMs: fc.constantFrom(10, 20, 40), hasSequence: fc.boolean() };

test('pauses in the speech are no loss', () => {
  const speech = {
    talkMs: fc.integer({ min: 100, max: 2_000 }),
    pauseMs: fc.integer({ min: 400, max: 2_000 }),
  };
  fc.assert(
    fc.property(fc.record({ ...stream, ...speech, offsetMs: fc.nat(2_000) }), (drawn) => {
      const { hasSequence, offsetMs, packetMs, pauseMs, talkMs } = drawn;
      const readings = readingsOf(packetMs, (ms) =>
        (ms + offsetMs) % (talkMs + pauseMs) < talkMs ? 'arrives' : 'pause',
      );
      expect(shareIn(readings, hasSequence) ?? 0).toBe(0);
    }),
    { numRuns: 1_000 },
  );
});

test('the loss of one packet in so many is found', () => {
  fc.assert(
    fc.property(
      fc.record({ ...stream, every: fc.integer({ min: 3, max: 12 }) }),
      ({ every, hasSequence, packetMs }) => {
        const readings = readingsOf(packetMs, (_ms, index) => (index % every === 1 ? 'lost' : 'arrives'));
        expect(Math.abs(shareIn(readings, hasSequence) - 1 / every)).toBeLessThan(0.03);
      },
    ),
  );
});

test('without sequence numbers, a delay of both endpoints is no loss, but loss that hits both is found', () => {
  const losing = (rest: number) =>
    readingsOf(20, (_ms, index) => (index % 10 === rest || index % 10 === rest + 1 ? 'lost' : 'arrives'));
  expect(shareIn(losing(1), false, losing(1))).toBe(0);
  expect(shareIn(losing(1), false, losing(6))).toBeCloseTo(0.2, 1);
  expect(
    shareIn(
      losing(1),
      false,
      readingsOf(20, () => 'pause'),
    ),
  ).toBeUndefined();
});

test('nothing is said of a stream without packets, of another source, or of a codec that may pause by itself', () => {
  const [silent, sound] = [readingsOf(20, () => 'pause'), readingsOf(20, () => 'arrives')];
  const [first, last] = [sound[0], sound.at(-1)];
  expect([shareIn(silent, true), shareIn(silent, false)]).toEqual([undefined, undefined]);
  expect(lossBetween(first, { ...last, source: { ssrc: 2, packets: 3, sequence: 9 } }, true)).toBeUndefined();
  expect(lossBetween({ ...first, source: undefined }, { ...last, source: undefined }, false)).toBeUndefined();
});
