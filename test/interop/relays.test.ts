import { describe, expect, test } from '@jest/globals';
import { relaysThere } from '../sipp/media-relay.ts';
import { canPlay, playAlone, SCENE_MS } from './play.ts';

(canPlay() && relaysThere() ? describe : describe.skip)(
  'With the relays of "rehome init" behind a 1:1 NAT,',
  () => {
    test(
      'calls in both directions have audio, also after the loss of a machine with its pod and relay',
      async () => {
        expect(await playAlone('relays behind NAT', 'relays-scene.ts', '')).toEqual({
          before: [true, true, true, true],
          after: [true, true, true, true],
          networks: ['203.0.113', '10.0.0', '10.0.0', '203.0.113'],
        });
      },
      SCENE_MS,
    );
  },
);
