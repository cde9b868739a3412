import { describe, expect, it } from '@jest/globals';
import { KeyRing } from '../../../../src/mesh/node/key-ring.ts';

describe('KeyRing', () => {
  it('rejects an empty list of keys', () => {
    expect(() => new KeyRing([])).toThrow(RangeError);
  });

  it('uses the first key for sending, and finds all by id', () => {
    const ring = KeyRing.of(['old', 'new'].map((id) => ({ id, secret: `secret ${id}` })));
    expect(ring.first.id).toBe('old');
    expect(ring.ids).toEqual(['old', 'new']);
    expect(ring.find('new')?.id).toBe('new');
    expect(ring.find('other')).toBeUndefined();
  });

  it('takes over the keys of another ring', () => {
    const ring = KeyRing.of([{ id: 'old', secret: 'a' }]);
    ring.replaceBy(KeyRing.of([{ id: 'new', secret: 'b' }]));
    expect(ring.ids).toEqual(['new']);
  });
});
