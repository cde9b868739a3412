import { expect, test } from '@jest/globals';
import { mediaDoubtOf } from '../../../../src/schema/reports/private-media.ts';

test.each([
  ['127.0.0.1', '192.168.1.5', '127.0.0.1', false],
  ['127.0.0.1', '192.168.1.5', '192.0.2.7', true],
  ['10.0.0.5', '192.168.1.5', '10.0.0.6', true],
  ['10.0.0.5', '127.0.0.1', '10.0.0.6', true],
])('an endpoint at %s that wants audio at %s from %s is doubtful: %s', (source, media, far, isDoubtful) => {
  const other = { address: `${far}:5060`, media: `${far}:4000` };
  expect(mediaDoubtOf({ address: `${source}:5060`, media: `${media}:4000` }, other) !== undefined).toBe(
    isDoubtful,
  );
});
