import { describe, expect, it } from '@jest/globals';
import { encodeIntroduction, readIntroduction } from '../../../../src/mesh/node/introduction.ts';
import fc from '../../../fast-check.ts';

const self = { cluster: 'edge', pod: 'edge-0', bootId: 'f00d' };

describe('readIntroduction', () => {
  it('waits for the whole introduction, and returns the bytes after it', () => {
    const bytes = Buffer.concat([encodeIntroduction(self, 'edge-1'), Buffer.from('frames')]);
    const length = bytes.length - 'frames'.length;
    for (let cut = 0; cut < length; cut++)
      expect(readIntroduction(bytes.subarray(0, cut))).toBe('incomplete');
    const read = readIntroduction(bytes);
    expect(read).toEqual({ introduction: { ...self, receiver: 'edge-1' }, rest: Buffer.from('frames') });
  });

  it('ignores names that a newer version appends', () => {
    const bytes = encodeIntroduction(self, 'edge-1');
    bytes.writeUInt16BE(bytes.readUInt16BE(4) + 3, 4);
    const read = readIntroduction(Buffer.concat([bytes, Buffer.from('\x02hi')]));
    expect(read).toMatchObject({ introduction: { pod: 'edge-0' }, rest: Buffer.alloc(0) });
  });

  it('rejects foreign first bytes and excessive lengths at once', () => {
    expect(readIntroduction(Buffer.from('G'))).toBe('malformed');
    expect(readIntroduction(Buffer.from('RHM\x02'))).toBe('malformed');
    expect(readIntroduction(Buffer.from('RHM\x01\xff\xff', 'latin1'))).toBe('malformed');
  });

  it('rejects an introduction with missing or truncated names', () => {
    expect(readIntroduction(Buffer.from('RHM\x01\x00\x03\x02ab', 'latin1'))).toBe('malformed');
    expect(readIntroduction(Buffer.from('RHM\x01\x00\x03\x09ab', 'latin1'))).toBe('malformed');
  });

  it('never throws on random bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        const framed = Buffer.concat([Buffer.from('RHM\x01\x00', 'latin1'), bytes]);
        expect(readIntroduction(framed)).toBeDefined();
      }),
    );
  });
});
