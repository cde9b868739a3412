import { expect, test } from '@jest/globals';
import { qualityIn } from '../../../../../src/proxy/media/engines/media-quality.ts';
import fc from '../../../../fast-check.ts';

const stream = (packets: number, ...flags: string[]): object => ({ flags, stats: { packets } });
const endpoint = (...streams: object[]): object => ({ medias: [{ streams }] });

test('the packets of both endpoints and the score of the worse direction are read from a reply', () => {
  const reply = {
    tags: {
      caller: endpoint(stream(270, 'RTP', 'filled'), stream(3, 'RTCP')),
      callee: endpoint(stream(300, 'RTP')),
    },
    SSRC: { '1': { 'average MOS': { MOS: 43 } }, '2': { 'average MOS': { MOS: 31 } }, '3': {} },
  };
  expect(qualityIn(reply)).toEqual({
    callerPackets: 270,
    calleePackets: 300,
    mos: 3.1,
    streams: [
      { packets: 270, bytes: 0 },
      { packets: 300, bytes: 0 },
    ],
  });
});

test('streams without packets are measured as silent', () => {
  const tags = { caller: endpoint(stream(0, 'RTP')), callee: endpoint(stream(0, 'RTP')) };
  expect(qualityIn({ tags })).toMatchObject({ callerPackets: 0, calleePackets: 0, mos: 0 });
});

test.each([
  { result: 'ok', SSRC: {}, tags: {} },
  { result: 'ok', tags: { caller: { medias: [] }, callee: endpoint({ flags: ['RTP'] }) } },
  { result: 'error', 'error-reason': 'Unknown call-id' },
])('the reply %j has no counts, so nothing is known', (reply) => {
  expect(qualityIn(reply)).toBeUndefined();
});

test('any other reply has no measurements', () => {
  fc.assert(
    fc.property(fc.jsonValue(), (reply) => {
      expect(qualityIn(reply)).toBeUndefined();
    }),
  );
});
