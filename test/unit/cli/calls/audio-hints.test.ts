import { expect, test } from '@jest/globals';
import { audioHints } from '../../../../src/cli/calls/call-judgement.ts';

test.each([
  ['10.9.0.22', '192.168.1.50', '10.9.0.3', ['not its own (10.9.0.22)']],
  ['198.51.100.9', '10.0.0.5', '192.0.2.1', ['not its own']],
  ['10.9.0.22', '10.9.0.22', '192.0.2.1', ['192.0.2.1 may not reach']],
  ['10.9.0.22', '10.9.0.23', '10.9.0.3', []],
  ['10.9.0.22', '0.0.0.0', '192.0.2.1', []],
  ['198.51.100.9', '203.0.113.9', '192.0.2.1', []],
])('a callee at %s with audio at %s, called from %s, gets the hints %j', (own, media, caller, hints) => {
  expect(
    audioHints(
      { address: `${caller}:5060`, media: `${caller}:4000` },
      { address: `${own}:5060`, media: `${media}:4000` },
    ).map(({ text }) => text),
  ).toEqual(hints.map((hint) => expect.stringContaining(hint)));
});
