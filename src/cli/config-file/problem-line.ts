import type { Problem } from '../../schema/base/problem.ts';
import { printable } from '../../common/printable.ts';

/** A problem as `path: message (FILE:LINE) [CODE]`; without a line, it is one of the file as a whole. */
export function problemLine(
  { path, message, code }: Problem,
  file: string,
  line: number | undefined,
): string {
  const place = line === undefined ? '' : ` (${file}:${line})`;
  return printable(`${path === '' ? '' : `${path}: `}${message}${place} [${code}]`);
}
