import { NO_BYTES } from '../../common/codec-reader.ts';
import { encode } from '../../common/codec.ts';
import type { StreamMessage } from './message.ts';
import { meshMessage } from './message-codec.ts';

/** Bytes before the message of a frame: length of what follows it (4) and sequence (4). */
const HEAD_LENGTH = 8;
const MAX_SEQUENCE = 0xffff_ffff;
/** A longer frame is malformed. */
export const MAX_FRAME_LENGTH: number = 4 * 1024 * 1024;

/** Why a message or a whole stream was rejected. */
export type BrokenCode = 'too-long' | 'gap' | 'stranger' | 'version' | 'malformed';

/** Encodes a message as a frame of a stream. */
export function encodeFrame(message: StreamMessage, sequence: number): Uint8Array {
  const frame = encode(meshMessage, message, HEAD_LENGTH);
  const view = new DataView(frame.buffer, frame.byteOffset);
  view.setUint32(0, frame.length - HEAD_LENGTH);
  view.setUint32(4, sequence);
  return frame;
}

/** Copies a frame for another stream. */
export function copyFrame(frame: Uint8Array, sequence: number): Uint8Array {
  const copy = frame.slice();
  new DataView(copy.buffer).setUint32(4, sequence);
  return copy;
}

/** The sequence of the next frame; the first frame of a stream has 1. */
export function nextSequence(sequence: number): number {
  return sequence === MAX_SEQUENCE ? 0 : sequence + 1;
}

/** Splits a stream into messages, and checks that none is missing. */
export class FrameDecoder {
  /** Begins with the `#pendingLength` bytes of an incomplete frame. */
  #pending: Uint8Array = NO_BYTES;
  #pendingLength = 0;
  #sequence = 0;
  #broken: BrokenCode | undefined;

  /** The sequence of the last complete frame. */
  get sequence(): number {
    return this.#sequence;
  }

  /**
   * Passes each complete message to `deliver`, as a view of `chunk` or of a copy. Returns a code once the stream is broken; `deliver` can
   * return one, too.
   */
  feed(chunk: Uint8Array, deliver: (message: Uint8Array) => BrokenCode | undefined): BrokenCode | undefined {
    if (this.#broken !== undefined) return this.#broken;
    const bytes = this.#pendingLength === 0 ? chunk : this.#append(chunk);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let at = 0;
    while (this.#broken === undefined && bytes.length - at >= HEAD_LENGTH) {
      const length = view.getUint32(at);
      const end = at + HEAD_LENGTH + length;
      if (length > MAX_FRAME_LENGTH) this.#broken = 'too-long';
      else if (view.getUint32(at + 4) !== nextSequence(this.#sequence)) this.#broken = 'gap';
      else if (end > bytes.length) break;
      else {
        this.#sequence = nextSequence(this.#sequence);
        this.#broken = deliver(bytes.subarray(at + HEAD_LENGTH, end));
      }
      at = end;
    }
    if (at > 0) {
      // The buffer is not reused, since delivered messages may still refer to it.
      this.#pending = NO_BYTES;
      this.#pendingLength = 0;
    }
    if (this.#broken === undefined && this.#pendingLength === 0 && at < bytes.length)
      this.#append(bytes.subarray(at));
    return this.#broken;
  }

  /** Returns all pending bytes. The buffer grows by a factor, so that a frame that arrives in many chunks is not copied for each. */
  #append(chunk: Uint8Array): Uint8Array {
    const length = this.#pendingLength + chunk.length;
    if (length > this.#pending.length) {
      const grown = Buffer.allocUnsafe(2 * length);
      grown.set(this.#pending.subarray(0, this.#pendingLength));
      this.#pending = grown;
    }
    this.#pending.set(chunk, this.#pendingLength);
    this.#pendingLength = length;
    return this.#pending.subarray(0, length);
  }
}
