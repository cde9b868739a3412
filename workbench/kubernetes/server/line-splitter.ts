import { StringDecoder } from 'node:string_decoder';

/** Splits a stream of UTF-8 text into lines. */
export class LineSplitter {
  private readonly decoder = new StringDecoder('utf8');
  private rest = '';

  /** Returns the lines completed by `chunk`, without line breaks and blank lines. */
  push(chunk: Buffer): string[] {
    const pieces = this.decoder.write(chunk).split('\n');
    // Only the new text is searched, or a long line would be copied again for each chunk.
    pieces[0] = this.rest + (pieces[0] ?? '');
    this.rest = pieces.pop() ?? '';
    return pieces.filter((line) => line.trim() !== '');
  }
}
