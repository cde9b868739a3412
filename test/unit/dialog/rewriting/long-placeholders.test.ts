import { expect, test } from '@jest/globals';
import { withPlaceholders } from '../../../../src/dialog/rewriting/placeholders.ts';

test.each(['é', '€', '📞'])(
  'the cut of a long value keeps each %s that fits, and splits none',
  (character) => {
    for (const front of ['', 'a', 'ab', 'abc']) {
      const header = () => Buffer.from(front + character.repeat(200)).toString('latin1');
      const fitting = Math.floor((256 - front.length) / Buffer.byteLength(character));
      expect(Buffer.from(withPlaceholders('{header:Subject}', { header }), 'latin1').toString()).toBe(
        front + character.repeat(fitting),
      );
    }
  },
);
