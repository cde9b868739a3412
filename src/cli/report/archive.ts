import { gzipSync } from 'node:zlib';

const BLOCK = 512;
const CHECKSUM_AT = 148;

/** A gzipped tar archive (POSIX ustar) of text files, by their paths. A folder may have 155 bytes, and a name 100. */
export function archiveOf(files: ReadonlyMap<string, string>, nowMs: number): Buffer {
  const blocks = [...files].flatMap(([path, text]) => {
    const content = Buffer.from(text);
    const padding = Buffer.alloc((BLOCK - (content.length % BLOCK)) % BLOCK);
    return [headerOf(path, content.length, nowMs), content, padding];
  });
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)]));
}

function headerOf(path: string, size: number, nowMs: number): Buffer {
  const header = Buffer.alloc(BLOCK);
  const octal = (value: number, at: number, digits: number): number =>
    header.write(value.toString(8).padStart(digits, '0'), at);
  const slash = path.lastIndexOf('/');
  header.write(path.slice(slash + 1), 0, 100);
  octal(0o600, 100, 7);
  octal(0, 108, 7);
  octal(0, 116, 7);
  octal(size, 124, 11);
  octal(Math.floor(nowMs / 1000), 136, 11);
  // The checksum counts its own field as blanks. The type 0 of a plain file follows it.
  header.write('        0', CHECKSUM_AT);
  header.write('ustar\x0000', 257);
  header.write(path.slice(0, slash), 345, 155);
  octal(
    header.reduce((sum, byte) => sum + byte, 0),
    CHECKSUM_AT,
    7,
  );
  return header;
}
