import { describe, expect, it, jest } from '@jest/globals';
import { decode } from '../../../../src/common/codec.ts';
import {
  copyFrame,
  encodeFrame,
  FrameDecoder,
  MAX_FRAME_LENGTH,
} from '../../../../src/mesh/protocol/frame.ts';
import type { Message } from '../../../../src/mesh/protocol/message.ts';
import { meshMessage } from '../../../../src/mesh/protocol/message-codec.ts';
import fc from '../../../fast-check.ts';

const resync = (shard: string): Message => ({ kind: 'resync', shard, epoch: 1 });

function frame(sequence: number, shard: string): Uint8Array {
  return encodeFrame({ kind: 'resync', shard, epoch: 1 }, sequence);
}

/** Feeds chunks to a decoder; returns the messages, and the code if the stream is broken. */
function decodeChunks(
  decoder: FrameDecoder,
  chunks: readonly Uint8Array[],
): { messages: unknown[]; broken: string | undefined } {
  const messages: unknown[] = [];
  let broken: string | undefined;
  for (const chunk of chunks)
    broken = decoder.feed(chunk, (message) => {
      messages.push(decode(meshMessage, message));
      return undefined;
    });
  return { messages, broken };
}

describe('FrameDecoder', () => {
  const shards = ['one', '', 'x'.repeat(300)];
  const stream = Buffer.concat(shards.map((shard, index) => frame(index + 1, shard)));
  const messages = shards.map(resync);

  it('finds the messages however the stream is split into chunks', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(stream.length), { maxLength: 8 }), (cuts) => {
        const ends = [...cuts, stream.length].sort((a, b) => a - b);
        const chunks = ends.map((end, index) => stream.subarray(ends[index - 1] ?? 0, end));
        expect(decodeChunks(new FrameDecoder(), chunks)).toEqual({ messages, broken: undefined });
      }),
    );
    const singleBytes = Array.from(stream, (byte) => Uint8Array.of(byte));
    expect(decodeChunks(new FrameDecoder(), singleBytes)).toEqual({ messages, broken: undefined });
  });

  it('does not overwrite a message that it has delivered', () => {
    const decoder = new FrameDecoder();
    const kept: Uint8Array[] = [];
    for (let at = 0; at < stream.length; at += 5)
      decoder.feed(stream.subarray(at, at + 5), (message) => void kept.push(message));
    expect(kept.map((message) => decode(meshMessage, message))).toEqual(messages);
  });

  it('does not copy all of a long frame again for each chunk', () => {
    const long = frame(1, 'x'.repeat(100_000));
    const chunks = Array.from({ length: 1_001 }, (_, at) => long.subarray(at * 100, (at + 1) * 100));
    const set = jest.spyOn(Uint8Array.prototype, 'set');
    const decoded = decodeChunks(new FrameDecoder(), chunks);
    const copied = set.mock.calls.reduce((sum, [bytes]) => sum + bytes.length, 0);
    set.mockRestore();
    expect(decoded.messages).toHaveLength(1);
    expect(copied).toBeGreaterThanOrEqual(long.length);
    expect(copied).toBeLessThan(4 * long.length);
  });

  it('breaks the stream for good if a frame is missing', () => {
    const decoder = new FrameDecoder();
    expect(decodeChunks(decoder, [frame(1, 'a'), frame(3, 'b')])).toEqual({
      messages: [resync('a')],
      broken: 'gap',
    });
    expect(decodeChunks(decoder, [frame(2, 'c')])).toEqual({ messages: [], broken: 'gap' });
  });

  it('breaks the stream at a frame that is too long', () => {
    const head = new Uint8Array(8);
    new DataView(head.buffer).setUint32(0, MAX_FRAME_LENGTH + 1);
    expect(decodeChunks(new FrameDecoder(), [head]).broken).toBe('too-long');
  });

  it('breaks the stream when the receiver rejects a message', () => {
    const decoder = new FrameDecoder();
    expect(decoder.feed(frame(1, 'a'), () => 'malformed')).toBe('malformed');
    expect(decodeChunks(decoder, [frame(2, 'b')])).toEqual({ messages: [], broken: 'malformed' });
  });
});

describe('copyFrame', () => {
  it('changes only the sequence of the copy', () => {
    const original = frame(1, 'a');
    expect(copyFrame(original, 7)).toEqual(Uint8Array.from(frame(7, 'a')));
    expect(Uint8Array.from(original)).toEqual(Uint8Array.from(frame(1, 'a')));
  });
});
